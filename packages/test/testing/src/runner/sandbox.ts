import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';

/** A command prefix that runs a command in new Linux namespaces. Empty if the kernel allows none. */
export type Sandbox = readonly string[];

/**
 * The unshare flags for a PID namespace, so that a test leaves nothing behind: when its first process exits,
 * the kernel kills the others, and their mounts disappear.
 */
const pidNamespace = ['--pid', '--fork', '--kill-child', '--mount-proc'];

/**
 * Makes PIDs in the sandbox count up from its PID on the host, so that concurrent tests derive different
 * names from `process.pid`.
 */
const distinctPids = '{ echo "$outer_pid" >/proc/sys/kernel/ns_last_pid; } 2>/dev/null';

/**
 * Runs the test command as a child of the shell, which stays to reap orphans and to hold the machine's
 * network namespace open for `onHostNetwork`.
 */
const runCommand = 'FLOTILLA_TEST_HOST_NETWORK=/proc/$$/fd/3; export FLOTILLA_TEST_HOST_NETWORK; (exec "$@" 3<&-); code=$?';

const cpuTimesFile = '.cpu-times';
const exit = `[ -z "$FLOTILLA_TEST_CPU_TIMES" ] || times >"$FLOTILLA_TEST_CPU_TIMES/${cpuTimesFile}"; exit $code`;

/** @returns the CPU time that a sandbox recorded in the directory that `FLOTILLA_TEST_CPU_TIMES` named */
export function readCpuSeconds(directory: string): number | undefined {
  const file = join(directory, cpuTimesFile);
  if (!existsSync(file)) return undefined;
  const times = [...readFileSync(file, 'utf8').matchAll(/(\d+)m([\d.]+)s/g)];
  return times.reduce((sum, [, minutes, seconds]) => sum + Number(minutes) * 60 + Number(seconds), 0);
}

function sandbox(flags: readonly string[], dropPrivileges: readonly string[]): Sandbox {
  const outer = 'exec env outer_pid=$$ "$@" 3</proc/self/ns/net';
  const inner = ['ip link set lo up || exit', ...(flags.includes('--pid') ? [distinctPids] : []), runCommand, exit].join('\n');
  return ['sh', '-c', outer, 'sh', 'unshare', '--net', ...flags, 'sh', '-c', inner, 'sh', ...dropPrivileges];
}

/** @returns the flag that maps the user's first range in /etc/subuid or /etc/subgid to itself, if there is a range */
function mapSubordinateIds(flag: string, file: string): string[] {
  if (!existsSync(file)) return [];
  const owners = [String(process.getuid?.()), userName()];
  const ranges = readFileSync(file, 'utf8')
    .split('\n')
    .map((line) => line.split(':'));
  const [, first, size] = ranges.find(([owner = '']) => owners.includes(owner)) ?? [];
  return first === undefined ? [] : [`${flag}=${first},${first},${size}`];
}

function userName(): string | undefined {
  try {
    return userInfo().username;
  } catch {
    return undefined; // the user has no entry in /etc/passwd, as with "docker run --user"
  }
}

/** A non-root user keeps their own ID in a user namespace, so that tests exercise the rootless code paths. */
function rootlessSandboxes(flags: readonly string[]): Sandbox[] {
  const user = ['--map-current-user', '--keep-caps', ...flags];
  const keep = (capabilities: string): string[] => ['setpriv', `--inh-caps=${capabilities}`, `--ambient-caps=${capabilities}`];
  const ranges = [...mapSubordinateIds('--map-users', '/etc/subuid'), ...mapSubordinateIds('--map-groups', '/etc/subgid')];
  // Keep CAP_SETUID and CAP_SETGID for newuidmap to inherit, because its setuid bit has no effect in a user
  // namespace that does not map root.
  const withRanges = ranges.length === 2 ? [sandbox([...user, ...ranges], keep('-all,+setuid,+setgid'))] : [];
  return [...withRanges, sandbox(user, keep('-all'))];
}

/** @returns the strongest sandbox that works: a network namespace with only a loopback interface, and a PID namespace if possible */
export function findSandbox(env: NodeJS.ProcessEnv): Sandbox {
  const candidates = [pidNamespace, []].flatMap((flags) =>
    process.getuid?.() === 0 ? [sandbox(flags, [])] : rootlessSandboxes(flags),
  );
  const works = ([command = '', ...args]: Sandbox): boolean =>
    spawnSync(command, [...args, 'true'], { env, stdio: 'ignore' }).status === 0;
  return candidates.find(works) ?? [];
}
