import { mountsName, scratchName } from '@flotilla/system';

/** A directory of the state that its owner may put on a disk of its own. */
export interface Layout {
  /** What Flotilla creates in it. On the owner's disk, nothing else is deleted, so add each new file here. */
  readonly names: RegExp | 'volumes';
  readonly directories?: readonly (readonly [name: RegExp, layout: Layout])[];
  /**
   * Whether its name is so common that the owner may have a directory of that name. It is then treated as shared even if
   * only a parent, not the directory itself, is the owner's disk.
   */
  readonly isCommon?: boolean;
}

/**
 * Builds a pattern for file names. It also matches the temporary file that an interrupted write leaves.
 * @param lines of names, in which `*` stands for any text, `?` for a letter or digit, and `#` for a number
 */
function names(...lines: readonly string[]): RegExp {
  const patterns = [scratchName, ...lines.flatMap((line) => line.split(' '))].map((name) =>
    name.replaceAll('.', '\\.').replaceAll('*', '.*').replaceAll('?', '\\w').replaceAll('#', '\\d+'),
  );
  return new RegExp(`^(${patterns.join('|')})(\\.\\d+(-\\w+)?\\.new|\\.part|\\.partial)?$`);
}

/** What a member of the store has in its data directory, and what a repair leaves there if it cannot rename that directory. */
const store = names('member disk-alarm store*.before-# store*.restored store*.restored.restoring');

const kubelet: Layout = {
  names: names(
    'pods pods-limited pod-cidr pod-addresses pod-resources plugins plugins_registry device-plugins host images pki',
    'logs ended-logs evicted-images console-room runtime runtimes cri.json devices.json resource-claims.json terminating.json',
    'compose-files volume-bases volume-copies volume-restores volume-sizes.json',
    // Releases up to 0.9 created these files.
    'check-mount-options enforce-allocatable reserve-memory reserve-pod-memory strict-validation verify-image-credentials',
  ),
  directories: [[/^volumes$/, { names: 'volumes', isCommon: true }]],
};

const images = names('blobs images in-use index.lock layer-records layers loads locks names oci-runtime pulls uploads work');

const data: Layout = {
  names: names(
    'api-servers.cfg checkpoints kubelet-config.json proxy-config.json wireguard.key recovering transit_#_#_* moving-volume.tar',
    'dns*.on dns*.off gateway*.on gateway*.off metrics*.on metrics*.off',
    'store*.before-# store*.restored store*.restored.restoring',
  ),
  directories: [
    [/^kubelet(-\d+)?$/, kubelet],
    [/^store(-\d+)?$/, { names: store, isCommon: true }],
    [/^images$/, { names: images, isCommon: true }],
    [/^snapshots$/, { names: names('*-#T#Z-*.snapshot'), isCommon: true }],
  ],
  isCommon: true,
};

const daemons = [
  ...['supervisor', 'store', 'apiserver', 'controller-manager', 'cloud-controller-manager', 'scheduler', 'loadbalancer'],
  ...['kubelet', 'proxy', 'dns', 'gateway', 'metrics', 'dashboard', 'port-forwarder', 'doors', 'registry'],
];
const logs = names(...daemons.map((name) => `${name}.log ${name}.log.1 ${name}-#.log ${name}-#.log.1`));

/** `manifests` is missing on purpose: its files are the owner's. */
export const stateLayout: Layout = {
  names: names(
    `cluster.json cluster.json.before-upgrade ${mountsName} kubeconfig pki pids supervisor.pid hosts external-etcd store*-members`,
    'alerts.json encryption-config.yaml.spare enforce-limits hosts-entry interface.json machine-address manifest-errors.json',
    'merged-contexts.json operation-*.json proxy.env prune-since resolv.conf tracing.json kubelet-tracing.json',
    'retry-settings settings-files settings-record.json before-upgrade-from-*.snapshot manifests.partial',
    'backup-next backup-prune-#.json backup-schedule.json',
    'before-restore.json restore restore-report.txt restore-volume-names.json restored-init.yaml',
    // Interrupted commands of earlier releases have left these.
    'restore-images restore-namespace restore-namespace-?????? restore-namespace.# restore-volumes restore-volumes.#',
  ),
  directories: [
    [/^data$/, data],
    [/^logs$/, { names: logs, isCommon: true }],
  ],
};
