import type { SafeText } from '@flotilla/base';
import { runProgram } from './run-program.js';

/**
 * Hands commands to `ip -batch`, all at once.
 * @param prefix what runs `ip` elsewhere, such as nsenter(1) with its flags
 * @throws RuntimeError with what `ip` says
 */
export async function ipBatch(commands: readonly SafeText[], prefix: readonly string[] = []): Promise<void> {
  await runProgram([...prefix, 'ip', '-batch', '-'], { input: `${commands.join('\n')}\n` });
}
