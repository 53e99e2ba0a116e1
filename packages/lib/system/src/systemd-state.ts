import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { hostCommandLimit } from './host-command.js';

export function hasSystemd(): boolean {
  return existsSync('/run/systemd/system');
}

/** Whether systemd is stopping this machine, as opposed to only a unit. */
export function isShuttingDown(): boolean {
  return (
    hasSystemd() &&
    spawnSync('systemctl', ['is-system-running'], { ...hostCommandLimit, encoding: 'utf8' }).stdout?.trim() === 'stopping'
  );
}
