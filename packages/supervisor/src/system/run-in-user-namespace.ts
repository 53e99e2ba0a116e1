import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { flotillaCommand } from '@flotilla/cluster';
import { hasSubordinateIds, isRoot } from './unshare-flags.js';

/** Whether files of containers can only be made and deleted by the root of a user namespace of this user's own. */
export function needsOwnRoot(): boolean {
  return !isRoot() && hasSubordinateIds();
}

/** Runs a command as root of a user namespace with all the users that this one may give out. @returns its exit code */
export function asOwnRoot([file = '', ...args]: readonly string[]): Promise<number> {
  return new Promise((resolve, reject) => {
    const flags = ['--user', '--map-root-user', '--map-auto', '--'];
    const child = spawn('unshare', [...flags, file, ...args], { stdio: 'inherit' });
    child.once('error', reject);
    child.once('exit', (code, signal) => resolve(code ?? 128 + (signal === null ? 0 : constants.signals[signal])));
  });
}

/** This very command line again, as that root. */
export function rerunAsOwnRoot(): Promise<number> {
  return asOwnRoot([...flotillaCommand, ...process.argv.slice(2)]);
}
