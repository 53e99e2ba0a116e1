// Import rules, checked by `scripts/pnpm lint`.

// `allowed` has the packages that each package may import, and `shared` those that all may import.
const { allowed, shared } = require('./packages/docs/package-imports.json');

const packageRules = Object.entries(allowed).map(([name, others]) => ({
  name: `layers-${name}`,
  severity: 'error',
  comment: `${name} may import ${others.join(', ') || 'no other package'}`,
  from: {
    path: `^packages/(?:[^/]+/|)${name}/src/`,
    ...(['raft', 'mvcc'].includes(name) ? { pathNot: '\\.test\\.ts$|/testing/' } : {}),
    ...(name === 'store' ? { pathNot: '^packages/control-plane/store/src/testing/simulation/' } : {}),
  },
  to: {
    path: '^packages/',
    // Any test may use the test CA; no-testing-imports keeps it out of production code.
    pathNot: `^packages/(?:[^/]+/|)(${[name, ...shared, ...others].join('|')})/|^packages/lib/process/src/testing/`,
  },
}));

/**
 * The directories below each package's src/, lowest layer first. A directory may import only those of lower layers, so one that is
 * not listed imports no other and is imported by none. Tests, testing/ and generated/ are exempt.
 * A key of the form `package/directory` has the layers inside that directory.
 */
const directoryLayers = {
  api: [
    ['values'],
    ['errors', 'schema'],
    ['apply', 'patch', 'validation'],
    ['selectors', 'structural'],
    ['columns', 'openapi', 'pods'],
    ['pod-security', 'warnings'],
    ['kinds'],
    ['conventions', 'custom', 'quota'],
    ['namespace-boundary', 'strategy'],
  ],

  apiserver: [
    ['catalogue', 'health', 'storage'],
    ['requests'],
    ['field-validation', 'http', 'services', 'webhooks'],
    ['protobuf', 'request-limits', 'tracing'],
    ['encoding', 'forwarding'],
    ['kubelet-client', 'request-options'],
    ['auth'],
    ['admission', 'aggregation', 'audit', 'bootstrap', 'crd'],
    ['discovery', 'flow-control', 'listener', 'metrics', 'migrations', 'registry'],
    ['component-statuses', 'subresources', 'watch'],
    ['serving'],
    ['wiring'],
  ],

  backup: [['archive'], ['access'], ['locations'], ['room', 'schedule-state'], ['create', 'restore'], ['schedule']],

  bench: [['support'], ['fuzz', 'servers'], ['comparisons'], ['benchmarks', 'conformance']],

  cel: [['libraries'], ['estimate']],

  cli: [['commands']],

  cluster: [['topology'], ['addons', 'pki'], ['apply', 'manifests']],

  'cluster-sim': [['faults'], ['checks'], ['workload']],

  compose: [['translate'], ['project']],

  deploy: [['input', 'record', 'wait'], ['plan'], ['files', 'site'], ['run', 'summary'], ['set']],

  'release-images': [['load'], ['choice']],

  machine: [
    ['config', 'distribution', 'waiting'],
    ['local'],
    ['preflight'],
    ['cluster'],
    ['credentials'],
    ['settings'],
    ['follow', 'remote'],
    ['commands'],
    ['secure'],
  ],

  'machine/commands': [
    ['shared'],
    ['init', 'join', 'reset', 'restore', 'retire', 'start', 'store-repair', 'upgrade', 'users'],
    ['change'],
    ['cancel'],
  ],

  'machine/credentials': [['certificates'], ['keys']],

  operations: [['retire'], ['replace']],

  supervisor: [['system'], ['sandbox'], ['processes'], ['hosts'], ['checks'], ['control'], ['compose']],

  client: [['transport'], ['pod-commands', 'watch'], ['informers'], ['access', 'conventions']],

  'controller-manager': [['accounts', 'shared'], ['controllers']],

  dns: [['wire'], ['cluster', 'forward', 'server'], ['custom']],

  e2e: [['harness'], ['observability', 'repetition', 'systemd', 'workloads'], ['soak']],

  gateway: [
    ['forward'],
    ['access'],
    ['connections', 'routing'],
    ['tls'],
    ['gateway-api', 'ingress'],
    ['l4', 'ownership', 'traffic'],
    ['wiring'],
  ],

  images: [['blobs', 'credentials', 'garbage-collection', 'layers'], ['files', 'registry'], ['store'], ['own', 'transfer']],

  kubelet: [
    ['configuration', 'credentials', 'logs', 'tracing'],
    ['certificates', 'pod-model'],
    ['images', 'metrics', 'network', 'status', 'volumes'],
    ['backup', 'devices', 'node', 'probes', 'static-pods'],
    ['pods'],
    ['eviction', 'hollow', 'server', 'shutdown'],
    ['wiring'],
  ],

  loadbalancer: [['haproxy', 'virtual-ip'], ['keepalived']],

  mvcc: [['codec'], ['auth']],

  process: [['logging', 'metrics', 'native', 'reloading'], ['memory', 'version'], ['flags'], ['tls'], ['serving']],

  proxy: [
    ['kernel-table', 'plan'],
    ['policies', 'probes', 'routes', 'service-health'],
    ['gateway-source'],
    ['dataplane', 'wireguard'],
    ['host'],
    ['avoidance'],
    ['wiring'],
  ],

  runtimes: [['pinned'], ['local'], ['volume-access'], ['builtin', 'cri', 'process']],

  scheduler: [['config'], ['extenders']],

  scheduling: [['cache', 'devices', 'storage'], ['framework'], ['plugins']],

  sim: [['checkers'], ['raft']],

  store: [
    ['database', 'disk'],
    ['wal'],
    ['membership'],
    ['transport'],
    ['storage'],
    ['admission'],
    ['corruption', 'node'],
    ['bootstrap'],
    ['snapshot'],
    ['server'],
  ],

  'store-client': [['failover', 'local'], ['etcd', 'native'], ['detect']],

  why: [['infrastructure', 'logs'], ['pods'], ['kinds'], ['sites']],
};

const directoryRules = Object.keys({ ...allowed, ...directoryLayers }).flatMap((name) => {
  const layers = directoryLayers[name] ?? [];
  const [packageName, directory] = name.split('/');
  const src = `^packages/(?:[^/]+/|)${packageName}/src/${directory ? `${directory}/` : ''}`;
  const rule = (from, lower) => ({
    name: `directory-layers-${name}`,
    severity: 'error',
    comment: 'a directory imports only lower layers; see directoryLayers',
    from: { path: `${src}${from}/`, pathNot: '\\.test\\.ts$|/testing/' },
    to: { path: `${src}[^/]+/`, pathNot: `${src}(${['$1', 'testing', ...lower].join('|')})/` },
  });
  return [
    ...layers.map((layer, index) => rule(`(${layer.join('|')})`, layers.slice(0, index).flat())),
    rule(`(?!(?:${layers.flat().join('|')})/)([^/]+)`, []),
  ];
});

/** The files of the kubelet's volume and backup code that may import node:fs. They keep to the node's own disks. */
const ownDiskUsers = [
  ...['agent-paths', 'atomic-writer', 'container-mounts', 'fingerprint', 'host-paths', 'mount-point', 'tmpfs'],
  ...['volume-manager', 'volume-usage', 'plugins/empty-dir', 'plugins/files'],
  ...['compose/mount-records', 'compose/mounted-files', 'compose/unpacked-archives', 'compose/writable-file'],
  ...['csi/csi-volumes', 'csi/device-users', 'csi/registrar', 'csi/standard-root-link', 'csi/volume-data'],
  ...['container-processes', 'file-pool', 'staged-volume', 'staging', 'volume-restores'],
];

/** The files of the product that may import node:child_process, below packages/GROUP/. */
const spawners = [
  // The one way to run a program, and helpers for the files below.
  ...['system/src/programs/[^/]+', 'system/src/require-stdio', 'supervisor/src/processes/socket-opener'],
  // Daemons, monitors, and processes that hold a namespace or must outlive their parent.
  ...['system/src/ruleset-watch', 'kubelet/src/backup/process-pause', 'proxy/src/probes/probe-pod'],
  'runtimes/src/builtin/(docker-dns|keeper-process|pod-dialer|sandbox-holder|user-namespace)',
  'runtimes/src/volume-access/volume-helper',
  'supervisor/src/(alerts-task|control/spawn-supervisor|hosts/(egress|etcd-relay|namespaces))',
  'supervisor/src/processes/(journal|managed-process|stop-pods)',
  // The processes of containers, and an administrator's scripts that run as another user.
  ...['runtimes/src/local/(exec|main-process|spawn-parent|terminal)', 'runtimes/src/builtin/oci/terminal-relay'],
  'loadbalancer/src/virtual-ip/tracked-script',
  // Programs that get the terminal, or may ask the user.
  ...['cli/src/commands/doctor/index', 'http/src/dial/exec-plugin', 'machine/src/distribution/archive'],
  'supervisor/src/system/run-in-user-namespace',
  // A session whose input is still open when it ends. The runner would wait for the end of that input.
  'machine/src/remote/ssh',
  // Backups, whose callers hold the pipes across requests, and measure progress themselves. Unlike the runner, they wait for a
  // program that they have stopped: restic must remove its lock, and tar must have stopped writing to the volume.
  ...['kubelet/src/backup/tar', 'backup/src/locations/restic'],
];

/** What the commands of releasing may import, below packages/. */
const forReleaseCommands = ['release/', 'lib/(base|process)/', 'setup/cluster/', 'cli/src/commands/(deploy/|releases/|[^/]+$)'];

module.exports = {
  forbidden: [
    ...packageRules,
    ...directoryRules,
    {
      name: 'layers-store-simulation',
      severity: 'error',
      comment: 'the simulation imports only the packages of the store, and sim',
      from: { path: '^packages/control-plane/store/src/testing/simulation/' },
      to: { path: '^packages/', pathNot: '^packages/[^/]+/(store|base|raft|mvcc|store-client|process|sim|system|testing)/' },
    },
    {
      name: 'one-yaml-module',
      severity: 'error',
      comment: "only @flotilla/yaml imports a YAML library, so that all YAML follows Kubernetes' rules; tests may cross-check",
      from: { path: '^packages/', pathNot: '^packages/[^/]+/(yaml|e2e|bench)/|\\.test\\.ts$|/testing/' },
      to: { path: '(^|/)node_modules/(js-)?yaml/' },
    },
    {
      name: 'volumes-through-volume-access',
      severity: 'error',
      comment:
        "a pod's volume can hang, so use volumeAccess; list a file in ownDiskUsers only if it touches just the node's disk",
      from: { path: '^packages/node/kubelet/src/(volumes|backup)/', pathNot: `\\.test\\.ts$|/(${ownDiskUsers.join('|')})\\.ts$` },
      to: { dependencyTypes: ['core'], path: '^(node:)?fs' },
    },
    {
      name: 'one-way-to-run-a-program',
      severity: 'error',
      comment: 'use runProgram, followProgram or streamProgram from @flotilla/system; list a daemon or a terminal in spawners',
      from: { path: '^packages/', pathNot: `\\.test\\.ts$|/testing/|^packages/test/|/(${spawners.join('|')})\\.ts$` },
      to: { dependencyTypes: ['core'], path: '^(node:)?child_process$' },
    },
    {
      name: 'release-commands-only-parse-and-print',
      severity: 'error',
      comment:
        'the commands deploy and releases parse flags and print; what reads files, programs or the API belongs in release/',
      from: { path: '^packages/cli/src/commands/(deploy|releases)/', pathNot: '\\.test\\.ts$' },
      to: { pathNot: `node_modules/commander/|^packages/(${forReleaseCommands.join('|')})` },
    },
    {
      name: 'no-cycles',
      severity: 'error',
      from: {},
      to: { circular: true },
    },
    {
      name: 'no-undeclared',
      severity: 'error',
      from: { path: '^packages/' },
      to: { dependencyTypes: ['npm-no-pkg', 'npm-unknown'] },
    },
    {
      name: 'no-unresolved',
      severity: 'error',
      from: { path: '^packages/', pathNot: '/generated/' },
      // The example operator imports the installed package, as a user's project does.
      to: { couldNotResolve: true, pathNot: '^flotilla/testing$' },
    },
    {
      name: 'pure-packages',
      severity: 'error',
      comment: 'pure packages import no Node.js module',
      from: {
        path: '^packages/[^/]+/(base|api|cel|raft|mvcc)/src/',
        pathNot: '\\.test\\.ts$|^packages/[^/]+/(raft|mvcc)/src/testing/',
      },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'no-test-imports',
      severity: 'error',
      comment: 'production code imports no test',
      from: { pathNot: '\\.test\\.ts$' },
      to: { path: '\\.test\\.ts$' },
    },
    {
      name: 'no-testing-imports',
      severity: 'error',
      comment: 'production code imports no test utilities, and no package in test/',
      from: {
        path: '^packages/',
        pathNot: '\\.test\\.ts$|/testing/|^packages/test/',
      },
      to: { path: '^packages/test/|^packages/.*/testing/' },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules|/(\\.types|dist|bundle)/' },
    exclude: { path: '^packages/.*/(scripts|generated)/' },
    tsPreCompilationDeps: true,
    skipAnalysisNotInRules: true,
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['types', 'import', 'default'],
      extensions: ['.ts', '.tsx', '.js', '.d.ts'],
    },
  },
};
