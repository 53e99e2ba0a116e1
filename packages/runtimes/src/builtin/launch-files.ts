import type { ContainerSecurity, Mount } from '../runtime.js';
import { boundingSet } from './capabilities.js';
import { devices } from './host-tools.js';
import type { ContainerUser } from './image-user.js';
import { fstabLine, quote } from './shell-words.js';

/** What `launch/init.sh` needs to know of a container. */
export interface Launch {
  /** The container's folder. */
  readonly dir: string;
  /** Folders of the image's layers in `layersDir`, the lowest first. */
  readonly layers: readonly string[];
  readonly layersDir: string;
  /** A `/dev` for all containers. */
  readonly devDir: string;
  /** Where the container has a `/dev` of its own, because it mounts something into it, or sees all of the host's devices. */
  readonly ownDevDir: string | undefined;
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd: string;
  readonly user: ContainerUser;
  readonly security: ContainerSecurity;
  /** Where the container has the program that runs others under its seccomp filter; undefined: it has no filter. */
  readonly filter: string | undefined;
  readonly mounts: readonly LaunchMount[];
  /** Where the mount begins that the container's folder lies on; only looked up for mounts that are shared with the host. */
  readonly mountPoint: string;
  /** What this process may do: less as an ordinary user. */
  readonly userNamespace: UserNamespace;
}

interface LaunchMount extends Mount {
  readonly isFile: boolean;
  /** Options that the source's own mount has for good. */
  readonly locked: readonly string[];
}

export interface UserNamespace {
  /** Root here is somebody else outside. */
  readonly nested: boolean;
  /** More than one user and group exist. */
  readonly users: boolean;
}

/** The paths of /proc and /sys that containerd keeps from containers. */
const maskedFolders = ['proc/acpi', 'proc/asound', 'proc/scsi', 'sys/firmware', 'sys/devices/virtual/powercap'];
const maskedFiles = ['proc/kcore', 'proc/keys', 'proc/latency_stats', 'proc/timer_list', 'proc/timer_stats', 'proc/sched_debug'];
const readOnlyPaths = ['proc/bus', 'proc/fs', 'proc/irq', 'proc/sys', 'proc/sysrq-trigger'];

/** The mounts that make a root file system of layers. @param exists whether the host has a path, since not every kernel has all */
export function rootMounts(launch: Launch, exists: (path: string) => boolean): string {
  const { dir, layers, devDir, security, userNamespace } = launch;
  const root = `${dir}/root`;
  const { nested, users } = userNamespace;
  // Relative to `layersDir`: the kernel takes 4,096 bytes of options, and there may be 127 layers.
  const lower = [...layers].reverse().join(':');
  const overlay = [`lowerdir=${lower}`, `upperdir=${dir}/upper`, `workdir=${dir}/work`, ...(nested ? ['userxattr'] : [])];
  const safe = ['nosuid', 'nodev', 'noexec'];
  const lines = [
    fstabLine('overlay', root, 'overlay', overlay),
    fstabLine('proc', `${root}/proc`, 'proc', safe),
    ...deviceMounts(launch, `${root}/dev`),
    fstabLine('devpts', `${root}/dev/pts`, 'devpts', [
      'nosuid',
      'noexec',
      'newinstance',
      'ptmxmode=0666',
      'mode=0620',
      ...(users ? ['gid=5'] : []),
    ]),
    fstabLine('tmpfs', `${root}/dev/shm`, 'tmpfs', [...safe, 'mode=1777', 'size=64m']),
    fstabLine('mqueue', `${root}/dev/mqueue`, 'mqueue', safe),
    fstabLine('sysfs', `${root}/sys`, 'sysfs', [...safe, ...(security.privileged ? [] : ['ro'])]),
  ];
  if (security.privileged || security.unmaskedProc) return lines.join('');
  const there = (path: string) => exists(`/${path}`);
  return [
    ...lines,
    ...maskedFolders.filter(there).map((path) => fstabLine('tmpfs', `${root}/${path}`, 'tmpfs', [...safe, 'ro', 'size=0'])),
    ...maskedFiles.filter(there).map((path) => fstabLine(`${devDir}/null`, `${root}/${path}`, 'none', ['bind'])),
    ...readOnlyPaths
      .filter(there)
      .map((path) => fstabLine(`${root}/${path}`, `${root}/${path}`, 'none', ['bind', 'ro', ...safe])),
  ].join('');
}

function deviceMounts(launch: Launch, target: string): string[] {
  const { devDir, ownDevDir } = launch;
  const apart = tiedMounts(launch).length > 0 ? ['rprivate'] : [];
  if (ownDevDir === undefined) return [fstabLine(devDir, target, 'none', ['rbind', ...apart])];
  const shared = [...devices, '.init'].map((name) =>
    fstabLine(`${devDir}/${name}`, `${target}/${name}`, 'none', ['bind', ...apart]),
  );
  return [fstabLine(ownDevDir, target, 'none', ['bind']), ...shared];
}

/** Folders whose mounts the container shares with the host, or hears of. */
export function tiedMounts({ mounts }: Pick<Launch, 'mounts'>): readonly LaunchMount[] {
  return mounts.filter(({ propagation, isFile }) => propagation !== undefined && !isFile);
}

/** The pod's volumes, mounted from inside the new root, so that the image's symbolic links lead where they do for its programs. */
export function volumeMounts(launch: Launch): string {
  const { mounts, devDir } = launch;
  const tied = tiedMounts(launch);
  const mustPart = tied.length > 0; // such a container begins with all of the host's mounts shared
  const sourceOf = (mount: LaunchMount) =>
    tied.includes(mount) ? `/dev/.host${devDir}/.host/${tied.indexOf(mount)}` : `/dev/.host${mount.hostPath}`;
  // An outer mount comes before what is mounted inside of it.
  const ordered = [...mounts].sort((a, b) => a.containerPath.split('/').length - b.containerPath.split('/').length);
  return ordered
    .map((mount) => {
      const { containerPath, readOnly, isFile, locked } = mount;
      return fstabLine(sourceOf(mount), containerPath, 'none', [
        isFile ? 'bind' : 'rbind',
        ...(readOnly ? ['ro', ...locked] : []),
        ...(mustPart && !tied.includes(mount) ? ['rprivate'] : []),
        ...(isFile ? [] : ['X-mount.mkdir']),
      ]);
    })
    .join('');
}

/** How one of the host's tools is run in a container, but for its name. */
const tools = '/dev/.init/ld.so --library-path /dev/.init /dev/.init';

/** Shell text that `launch/init.sh` and `launch/exec.sh` read. */
export function launchScript(launch: Launch): string {
  const { dir, layersDir, devDir, mountPoint, argv, env, cwd, mounts, security } = launch;
  const ties = tiedMounts(launch).map(
    ({ hostPath, propagation }, index) =>
      `  tie ${index} ${quote(hostPath)} ${propagation === 'Bidirectional' ? 'shared' : 'slave'}`,
  );
  const files = mounts.filter(({ isFile }) => isFile).map(({ containerPath }) => `  file ${quote(containerPath)}`);
  const { first, last } = filterCalls(launch);
  const variables = Object.entries(env).map(([name, value]) => quote(`${name}=${value}`));
  return `root=${quote(`${dir}/root`)}
layers=${quote(layersDir)}
cwd=${quote(cwd)}
path=${quote(env['PATH'] ?? '')}
command=${quote(argv[0] ?? '')}
readonly=${security.readOnlyRootFilesystem ? 'yes' : ''}
devices=${quote(devDir)}
mountpoint=${quote(mountPoint)}
ties() {
  :
${ties.map((line) => `${line}\n`).join('')}}
files() {
  :
${files.map((line) => `${line}\n`).join('')}}
inside() {
  enter=\${1%%/dev/.init/*} extra=$2
  shift 2
${last}  exec $enter${first}${tools}/setpriv ${privileges(launch).join(' ')} -- ${tools}/env --default-signal -i ${variables.join(' ')} \${extra:+"$extra"} "$@"
}
run() {
  inside "$1" '' ${argv.map(quote).join(' ')}
}
`;
}

/**
 * The program that installs the filter, either `first` or `last` of those that lead to the container's own. The kernel lets in a filter of who
 * is root, or of who has no privileges to gain any more. So it comes last where that is promised, and looks for the container's program itself,
 * which alone has to live with the filter then. Else it comes first, and has to allow what setpriv and env do.
 */
function filterCalls({ filter, security, env }: Launch): { readonly first: string; readonly last: string } {
  if (filter === undefined) return { first: '', last: '' };
  if (!security.noNewPrivileges) return { first: `${filter} /dev/.init/ld.so '' `, last: '' };
  const files = (env['PATH'] ?? '').split(':').map((folder) => `${quote(folder || '.')}/"$1"`);
  const last = `  case $1 in
  */*) set -- ${filter} "$1" '' "$@" ;;
  *) set -- ${filter} ${files.join(' ')} '' "$@" ;;
  esac
`;
  return { first: '', last };
}

function privileges({ user, security, userNamespace }: Launch): string[] {
  const { uid, gid, groups } = user;
  return [
    // Where there is one user, nobody else can be had, and groups cannot be set.
    ...(userNamespace.users ? ['--reuid', String(uid), '--regid', String(gid), '--groups', groups.join(',')] : []),
    '--inh-caps=-all',
    ...(security.privileged ? [] : [`--bounding-set=${boundingSet(security.addCapabilities, security.dropCapabilities)}`]),
    ...(security.noNewPrivileges ? ['--no-new-privs'] : []),
  ];
}
