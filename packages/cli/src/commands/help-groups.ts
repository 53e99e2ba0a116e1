/** What `flotilla --help` lists: by task, the commands with their summaries. A summary fits one line of 80 columns. */
export const helpGroups: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'Run a local cluster': {
    up: 'Start a cluster on this machine',
    down: 'Stop the local cluster, or all of this machine',
    'test-cluster': 'Run an in-memory cluster for tests',
    lab: 'Inject faults into a local or Compose cluster',
  },
  'Connect to a cluster': {
    clusters: 'List the clusters that this machine knows',
    env: 'Print shell exports for flotilla, kubectl and etcdctl',
    kubeconfig: 'Add the cluster to ~/.kube/config, or remove it',
    'sign-in': 'Print a link that signs in to the dashboard',
  },
  'Work with objects and images': {
    get: 'Show objects',
    deploy: 'Release an application, and wait until it serves',
    releases: "List an application's releases",
    apply: 'Create or update the objects of a manifest',
    delete: 'Delete objects',
    image: 'Load, list and remove container images',
  },
  'Find problems': {
    status: "Show the health of the cluster's processes and backups",
    why: 'Name the cause of a problem, and its fix',
    logs: 'Print or search the output of containers',
    doctor: 'Check that this machine can run a cluster',
    alerts: 'Send problems to Slack, ntfy or Alertmanager',
  },
  'Add and remove machines': {
    create: 'Create a cluster of machines over SSH',
    init: 'Make this machine the first control plane of a cluster',
    join: 'Add this machine to a cluster',
    'init-store': 'Make this machine a store host',
    token: 'Manage the tokens with which machines join',
    retire: 'Move pods and volumes off a machine, and remove it',
    reset: 'Remove this machine from its cluster, and clean it up',
  },
  'Maintain a cluster': {
    upgrade: 'Plan an upgrade, or upgrade this machine',
    settings: 'Print the settings of a cluster of machines',
    change: 'Change settings, the endpoint, addresses or the network',
    cancel: 'Call off unfinished operations',
    start: 'Start stopped processes, or this machine after "down"',
    stop: 'Stop processes, and keep them stopped',
    restart: 'Restart processes',
  },
  'Manage users and keys': {
    user: 'Create, list and revoke users',
    certs: 'Check and renew certificates, and rotate the CAs',
    'secrets-encrypt': 'Encrypt Secrets at rest, and rotate their keys',
  },
  'Back up and recover': {
    backup: 'Back up and restore the store, keys and volumes',
    restore: 'Restore only the store, from a snapshot',
    replace: 'Give up a lost machine, and restore its volumes elsewhere',
    recover: 'Start a new store after the loss of its quorum',
    rejoin: "Give a stopped store member the other members' data",
  },
  Other: {
    version: 'Print the version',
    completion: 'Print a completion script for bash or zsh',
  },
};
