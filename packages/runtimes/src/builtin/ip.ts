import { feedProgram } from './feed-program.js';

/**
 * Hands commands to `ip -batch`, all at once.
 * @param prefix what runs `ip` elsewhere, such as nsenter(1) with its flags
 * @throws RuntimeError with what `ip` says
 */
export function ipBatch(commands: readonly string[], prefix: readonly string[] = []): Promise<void> {
  return feedProgram([...prefix, 'ip', '-batch', '-'], 'ip', `${commands.join('\n')}\n`);
}
