import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

/** Directories that kubelets, runtimes and plugins write to regardless of their configuration. */
const writtenFolders = ['run', 'var/lib', 'var/log'];
/**
 * Sysctls that the stock kubelet sets kernel-wide. It sees them as already set, so the host's
 * values stay unchanged.
 */
const kernelSettings = {
  'vm/overcommit_memory': 1,
  'vm/panic_on_oom': 0,
  'kernel/panic': 10,
  'kernel/panic_on_oops': 1,
  'kernel/keys/root_maxkeys': 1_000_000,
  'kernel/keys/root_maxbytes': 25_000_000,
};
const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
const exitMsMax = 60_000;
/**
 * The sandbox cgroup gets the CPU weight of eight processes, because by default a whole cgroup weighs only as
 * much as one.
 */
const cpuShares = 8 * 1024;
const hostInterface = 'host0';

/** The temporary directory and cgroup of a sandbox made of Linux namespaces, as passed to the program that runs in it. */
export interface OwnMachine {
  readonly address: string;
  /** A directory for temporary files. */
  readonly folder: string;
  /** The cgroup of all sandbox processes, as a path relative to its parent cgroup in each hierarchy. */
  readonly cgroup: string;
}

/**
 * Runs a module in its own PID, network and mount namespaces, so that it leaves nothing behind
 * however it exits. Requires root.
 * @param args the arguments after the first, which is the `OwnMachine` as JSON
 * @param parentCgroup `own` keeps the machine within this process's limits on cgroup v1. On v2, a
 *   cgroup with processes cannot delegate controllers, so the parent is always the root.
 * @returns its exit code
 */
export async function runInOwnMachine(
  module: string,
  args: readonly string[],
  parentCgroup: 'root' | 'own' = 'root',
): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), 'flotilla-machine-'));
  const machine: OwnMachine = { address: '172.31.250.1', folder, cgroup: `/flotilla-machine-${process.pid}` };
  const groups = hierarchies().map((root) => (parentCgroup === 'own' ? ownCgroup(root) : root));
  for (const group of groups) makeGroup(group, machine.cgroup);
  const prepared = preparation(machine, groups);
  const command = [process.execPath, module, JSON.stringify(machine), ...args];
  const namespaces = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];
  // The shell stays as PID 1 to reap orphans.
  const child = spawn('unshare', [...namespaces, 'sh', '-ec', `${prepared}\n"$@" || exit $?`, 'sh', ...command], {
    stdio: 'inherit',
  });
  const end = () => void child.kill('SIGKILL');
  for (const signal of signals) process.on(signal, end);
  const [code] = await once(child, 'exit');
  await removeCgroups(groups.map((group) => group + machine.cgroup));
  detachLoopDevices(folder);
  rmSync(folder, { recursive: true, force: true });
  for (const signal of signals) process.off(signal, end);
  return typeof code === 'number' ? code : 1;
}

/** Removes cgroups, retrying until their processes have exited, which takes a moment after SIGKILL. */
async function removeCgroups(paths: readonly string[]): Promise<void> {
  const deadlineMs = performance.now() + exitMsMax;
  for (;;) {
    const left = paths.filter((path) => existsSync(path));
    if (left.length === 0) return;
    if (performance.now() > deadlineMs) return console.error(`Warning: failed to remove ${left.join(', ')}: processes remain`);
    if (spawnSync('find', [...left, '-depth', '-type', 'd', '-delete']).status !== 0) await sleep(100);
  }
}

/**
 * Detaches the loop devices backed by the sandbox's files. They belong to no Linux namespace, so they would
 * outlive the sandbox.
 */
function detachLoopDevices(folder: string): void {
  const lines = (program: string, ...args: string[]) => spawnSync(program, args, { encoding: 'utf8' }).stdout?.match(/.+/g) ?? [];
  const losetup = (column: string, ...args: string[]) =>
    lines('losetup', '--list', '--raw', '--noheadings', `--output=${column}`, ...args);
  const files = losetup('BACK-INO').flatMap((inode) => lines('find', folder, '-xdev', '-type', 'f', '-inum', inode));
  for (const device of files.flatMap((file) => losetup('NAME', '--associated', file))) lines('losetup', '--detach', device);
}

/** This process's cgroup in a v1 hierarchy; otherwise the hierarchy's root. */
function ownCgroup(root: string): string {
  const controller = basename(root).split(',')[0] ?? '';
  for (const line of readFileSync('/proc/self/cgroup', 'utf8').split('\n')) {
    const [, controllers = '', path = ''] = /^\d+:(?:name=)?([^:]*):(.*?)\/?$/.exec(line) ?? [];
    if (controllers.split(',').includes(controller) && existsSync(root + path)) return root + path;
  }
  return root;
}

/** The cgroup roots: each hierarchy of cgroup v1, or the single one of v2. */
function hierarchies(root = '/sys/fs/cgroup'): readonly string[] {
  if (existsSync(join(root, 'cgroup.procs'))) return [root];
  return [...new Set(readdirSync(root).map((name) => realpathSync(join(root, name))))];
}

function makeGroup(controller: string, name: string): void {
  mkdirSync(controller + name);
  if (existsSync(join(controller, 'cpu.shares'))) writeFileSync(join(controller + name, 'cpu.shares'), String(cpuShares));
  for (const file of ['cpuset.cpus', 'cpuset.mems'])
    if (existsSync(join(controller, file))) writeFileSync(join(controller + name, file), readFileSync(join(controller, file)));
}

function preparation({ address, folder, cgroup }: OwnMachine, groups: readonly string[]): string {
  const lines = groups.map((group) => `echo 0 > ${group}${cgroup}/cgroup.procs`);
  // On a hybrid host, pods are at the top of the v2 hierarchy, so make the sandbox's cgroup its top.
  for (const group of groups) if (basename(group) === 'unified') lines.push(`mount --bind ${group}${cgroup} ${group}`);

  const bind = (name: string, over: string) => lines.push(`mount --bind ${join(folder, name)} ${over}`);
  for (const [name, value] of Object.entries(kernelSettings)) {
    const file = join('kernel', name.replaceAll('/', '.'));
    mkdirSync(join(folder, 'kernel'), { recursive: true });
    writeFileSync(join(folder, file), `${value}\n`);
    bind(file, `/proc/sys/${name}`);
  }

  for (const name of writtenFolders) {
    mkdirSync(join(folder, name), { recursive: true });
    bind(name, `/${name}`);
  }

  mkdirSync(join(folder, 'tmp'));
  // Use tmpfs for the cluster's data, since a busy disk would only slow the comparison down.
  lines.push(`export TMPDIR=${join(folder, 'tmp')}`, 'mount -t tmpfs tmpfs "$TMPDIR"');

  writeFileSync(join(folder, 'resolv.conf'), 'nameserver 127.0.0.1\n');
  bind('resolv.conf', '/etc/resolv.conf');

  lines.push(
    'mount --make-rshared /',
    'ip link set lo up',
    `ip link add ${hostInterface} type veth peer name far0`,
    `ip addr add ${address}/24 dev ${hostInterface}`,
    `ip link set ${hostInterface} up`,
    'ip link set far0 up',
    `ip route add default dev ${hostInterface}`, // a dummy route without external connectivity
  );
  return lines.join('\n');
}
