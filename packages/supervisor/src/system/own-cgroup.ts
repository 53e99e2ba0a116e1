import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { isRoot } from './unshare-flags.js';

const scope = ['systemd-run', '--user', '--scope', '--quiet', '--property=Delegate=yes', '--'] as const;
const timeoutMs = 2_000;

/**
 * The words before a command that give it a control group in which an ordinary user may set limits: his session's systemd lends him one.
 * @returns none where that is not to be had, or where nobody has to be asked
 */
export function ownCgroup(): readonly string[] {
  const session = process.env['XDG_RUNTIME_DIR'];
  if (
    isRoot() ||
    session === undefined ||
    !existsSync(join(session, 'systemd')) ||
    !existsSync('/sys/fs/cgroup/cgroup.controllers')
  )
    return [];
  return spawnSync(scope[0], [...scope.slice(1), 'true'], { stdio: 'ignore', timeout: timeoutMs }).status === 0 ? scope : [];
}

/**
 * What the session's systemd has lent goes when its user has logged out, unless he lingers.
 * @param env of a shell: only somebody who came over the network is likely to log out
 * @param isLent whether the cluster has a control group of the session's
 * @returns the advice; undefined where nothing ends
 */
export function endsAtLogout(
  env: NodeJS.ProcessEnv = process.env,
  lingering = '/var/lib/systemd/linger',
  isLent: () => boolean = () => ownCgroup().length > 0,
): string | undefined {
  const { username } = userInfo();
  if (env['SSH_CONNECTION'] === undefined || existsSync(join(lingering, username)) || !isLent()) return undefined;
  return `The cluster stops when you log out; to keep it running, run "sudo loginctl enable-linger ${username}".`;
}
