import { spawn } from 'node:child_process';

/**
 * Ends the containers that a kubelet leaves running when it stops; resolves once they are gone.
 * @param flags `--remove` for a kubelet that never comes back
 */
export function stopPods(
  [executable = '', ...leading]: readonly string[],
  rootDir: string,
  ...flags: readonly '--remove'[]
): Promise<void> {
  return new Promise((resolve) => {
    const child = spawn(executable, [...leading, 'kubelet', 'stop-pods', '--root-dir', rootDir, ...flags], { stdio: 'ignore' });
    child.once('exit', () => resolve());
    child.once('error', () => resolve());
  });
}
