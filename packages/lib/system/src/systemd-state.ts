import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';

export function hasSystemd(): boolean {
  return existsSync('/run/systemd/system');
}

/** Whether systemd is stopping this machine, as opposed to only a unit. */
export function isShuttingDown(): boolean {
  return hasSystemd() && spawnSync('systemctl', ['is-system-running'], { encoding: 'utf8' }).stdout?.trim() === 'stopping';
}
