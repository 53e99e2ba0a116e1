/** What a cluster can have, which decides whether a note or a legacy switch concerns it. */
export const features = {
  sites: 'Ingresses or Gateways',
  gateways: 'Gateways',
  networkPolicies: 'NetworkPolicies',
  crds: 'CRDs',
  webhooks: 'admission webhooks',
  policies: 'admission policies',
  resourceClaims: 'ResourceClaims or their templates',
  volumes: 'PersistentVolumes or claims',
  oidc: 'an OpenID provider',
  auditLog: 'an audit log',
  schedulerConfig: 'a scheduler configuration',
  wireguard: 'WireGuard',
  podReadingRole: 'the role flotilla:network-policies with a rule for pods',
} as const;
export type Feature = keyof typeof features;

/** By name, the features of which a cluster must have one to be concerned. An empty list concerns every cluster. */
export type Conditions = Readonly<Record<string, readonly Feature[]>>;

/** The index of a page in docs/releases. A test compares the two. */
export interface Release {
  /** The major and minor version, which also names the page. */
  readonly name: string;
  /** The sections of the page, by their headings. */
  readonly advisories: Conditions;
  readonly changes: Conditions;
  /** The files in a kubelet's root directory that opt in. */
  readonly nodeSwitches: readonly string[];
}

/** Newest first. */
export const releases: readonly Release[] = [
  { name: '0.10', advisories: {}, changes: { Packages: [] }, nodeSwitches: [] },
  {
    name: '0.9',
    advisories: {
      'An overwritten backup repository': [],
      'Backups deleted by a repeated schedule': [],
      'Restored objects reject their next apply': [],
      'Forged reports of settings': [],
      'Pods evicted for a substitute': [],
      'The reloaded firewall': [],
    },
    changes: {
      'Lost nodes': [],
      Deploying: [],
      'Gateway and dashboard': [],
      'Values of settings': [],
      'Automation and updates of the host': [],
      'VPNs and programs that hang': [],
      Backups: [],
      Volumes: [],
    },
    nodeSwitches: [],
  },
  {
    name: '0.8',
    advisories: {
      'Pods deleted after a short outage': [],
      'No backup found after a restore': ['volumes'],
      'Settings that a repeated command removes': [],
      'An open resolver': [],
      'Backups around a key rotation': [],
      "Volumes after a snapshot's restore": ['volumes'],
      'Empty scheduled snapshots': [],
      'Access that a restore gives back': [],
      "A front proxy's second user header": [],
    },
    changes: {
      'Outages and reboots': [],
      Settings: [],
      'Commands and advice': [],
      'Backups and the store': [],
      'Certificates and keys': [],
      'Recovering and removing machines': [],
      Alerts: [],
      'API server': [],
      Volumes: ['volumes'],
      'The gateway': ['sites'],
      'Rented VMs': [],
      Credits: [],
    },
    nodeSwitches: [],
  },
  {
    name: '0.7',
    advisories: { 'Backups that lack files': ['volumes'] },
    changes: {
      'Installing and upgrading': [],
      'Routing around faults': [],
      Ingresses: ['sites'],
      Diagnosis: [],
      'The store': [],
      'API server and credentials': [],
      'Nodes and runtimes': [],
      Images: [],
      'Docker Compose': [],
      'Backups and restores': [],
      'Moves and restores need room': ['volumes'],
      'Partial backups': [],
      'Replaced machines': [],
    },
    nodeSwitches: [],
  },
  {
    name: '0.6',
    advisories: {
      'Paths that skip a login': ['sites'],
      'Users of one namespace': [],
      'Revoked access': [],
      'Pods without their NetworkPolicies': ['networkPolicies'],
      'Unencrypted packets after a boot': ['wireguard'],
    },
    changes: { 'Commands and files': [], 'Backups and restores': [], Pods: [], 'Resource claims': ['resourceClaims'] },
    nodeSwitches: ['reserve-memory', 'strict-validation'],
  },
  {
    name: '0.5',
    advisories: { "Other namespaces' sites": ['sites'] },
    changes: {
      Ingresses: ['sites'],
      'Gateway API': ['gateways'],
      Networking: [],
      'Proxies and backups': [],
      'CEL expressions': ['crds', 'policies', 'webhooks'],
      'API server': [],
      'Nodes and workloads': [],
    },
    nodeSwitches: ['check-mount-options'],
  },
  {
    name: '0.4',
    advisories: { 'Exposed credentials': ['podReadingRole'] },
    changes: { 'Corrected input': [], 'Features that stay off': [] },
    nodeSwitches: ['verify-image-credentials'],
  },
];
