import { spawnSync } from 'node:child_process';
import { type Requirement, requires } from '@flotilla/testing';
import type { Command } from 'commander';

/**
 * Runs this program again, with `--isolated`, in new Linux network, PID and mount namespaces, so that it cannot
 * reach other hosts and leaves no processes or mounts behind.
 */
export function rerunIsolated(): never {
  // Ctrl-C also reaches the isolated program. This process and the shell wait while it cleans up.
  process.on('SIGINT', () => {});
  const script = 'trap : INT; ip link set lo up && "$@"; exit $?';
  const namespaces = ['--net', '--pid', '--kill-child', '--mount-proc', 'sh', '-c', script, 'sh'];
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(\w+_proxy|KUBECONFIG)$/i.test(name)));
  process.exit(spawnSync('unshare', [...namespaces, ...process.argv, '--isolated'], { env, stdio: 'inherit' }).status ?? 1);
}

export function exitUnlessMet(command: Command, requirements: readonly Requirement[]): void {
  const { skip } = requires(...requirements);
  if (skip !== false) command.error(`The soak test ${skip}; "scripts/test release" installs its tools.`, { exitCode: 2 });
}

export function log(line: string): void {
  console.log(`${new Date().toISOString()} ${line}`);
}
