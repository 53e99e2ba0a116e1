/** Maps a program name or an absolute path to the Debian package that provides it. */
export type Packages = Readonly<Record<string, string>>;

/** Programs that work when their package is only unpacked. Every run obtains those that are missing. */
export const portableTools: Packages = {
  bridge: 'iproute2',
  busybox: 'busybox-static',
  conntrack: 'conntrack',
  curl: 'curl',
  dig: 'bind9-dnsutils',
  'docker-registry': 'docker-registry',
  etcd: 'etcd-server',
  etcdctl: 'etcd-client',
  ip: 'iproute2',
  kubectl: 'kubernetes-client',
  nft: 'nftables',
  openssl: 'openssl',
  pgrep: 'procps',
  runc: 'runc',
  skopeo: 'skopeo',
  tc: 'iproute2',
};

/** What `scripts/test all` installs. */
export const systemTools: Packages = {
  ...portableTools,
  age: 'age',
  bwrap: 'bubblewrap',
  chromium: 'chromium',
  containerd: 'containerd',
  crun: 'crun',
  dockerd: 'docker.io',
  faketime: 'faketime',
  getfattr: 'attr',
  git: 'git',
  h2load: 'nghttp2-client',
  iptables: 'iptables',
  'mkfs.ext4': 'e2fsprogs',
  mmdebstrap: 'mmdebstrap',
  newuidmap: 'uidmap',
  nginx: 'nginx',
  pebble: 'pebble',
  prometheus: 'prometheus',
  'qemu-system-x86_64': 'qemu-system-x86',
  readelf: 'binutils',
  restic: 'restic',
  'systemd-nspawn': 'systemd-container',
  slirp4netns: 'slirp4netns',
  ssh: 'openssh-client',
  sshd: 'openssh-server',
  tcpdump: 'tcpdump',
  wg: 'wireguard-tools',
  'wireguard-go': 'wireguard-go',
  '/usr/lib/cni/ptp': 'containernetworking-plugins',
  '/usr/lib/postgresql': 'postgresql',
  '/usr/lib/python3/dist-packages/grpc': 'python3-grpcio',
  '/usr/lib/python3/dist-packages/kubernetes': 'python3-kubernetes',
};

/** conda-forge packages by program, for what Debian lacks or has in too old a version. `scripts/test all` installs them into .tools/. */
export const condaTools: Packages = {
  'docker-buildx': 'docker-buildx=0.17',
  'docker-compose': 'docker-compose=2',
  flux: 'flux=2',
  helm: 'kubernetes-helm',
  kubectl: 'kubernetes-client=1.34',
  kustomize: 'kustomize',
  stern: 'stern',
};

/** What `scripts/test release` also installs, for the backup and alert drills, the tutorial's hosts, Redis, Caddy, the arm64 machine and the workflows' check. */
export const releaseTools: { readonly system: Packages; readonly conda: Packages } = {
  system: {
    'dpkg-scanpackages': 'dpkg-dev',
    'qemu-aarch64-static': 'qemu-user-static',
    'qemu-system-aarch64': 'qemu-system-arm',
    'prometheus-alertmanager': 'prometheus-alertmanager',
    'mkfs.btrfs': 'btrfs-progs',
    'mkfs.xfs': 'xfsprogs',
    'redis-cli': 'redis-tools',
  },
  conda: { actionlint: 'actionlint', caddy: 'caddy', ntfy: 'ntfy', weed: 'seaweedfs' },
};

/** The conda-forge packages of which `scripts/test release` installs further versions. Each is on PATH as PROGRAM-VERSION. */
export const condaVersions: Readonly<Record<string, readonly string[]>> = {
  'docker-compose': ['2.26', '2.40', '5.1', '5.5'],
  restic: ['0.18'],
};

/** A program of a given Debian release, which is on PATH as PROGRAM-SUITE. */
export interface SuiteTool {
  readonly program: string;
  readonly suite: string;
  /** These are unpacked without their dependencies, so they must work with this machine's libraries. */
  readonly packages: readonly string[];
}

/** What `scripts/test release` takes from newer Debian releases. */
export const suiteTools: readonly SuiteTool[] = [
  // Debian 12's engine has no containerd image store.
  { program: 'dockerd', suite: 'trixie', packages: ['docker.io', 'containerd'] },
  // Compose 5 requires Buildx 0.17. Debian 13's is older, and conda-forge's reports its version as 0.0.0.
  { program: 'docker-buildx', suite: 'forky', packages: ['docker-buildx'] },
];

/** The only skips that `scripts/test all` and `release` accept, because installing a package does not resolve them. */
export const expectedSkips: readonly string[] = [
  '"scripts/test release"',
  'cgroup v1',
  'cgroup v2',
  'hybrid cgroups',
  'br_netfilter',
  'a block device',
  'loop devices',
  'Linux 6.3',
].map((name) => `requires ${name}`);
