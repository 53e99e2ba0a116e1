// The layer walls of the architecture, checked on every build: who may import whom, no cycles, nothing undeclared.
const allowed = {
  base: [],
  testing: [],
  api: ['base'],
  cel: ['base', 'api'],
  raft: ['base'],
  mvcc: ['base'],
  process: ['base', 'pki'],
  pki: ['base'],
  images: ['base'],
  grpc: ['base'],
  http: [],
  sim: ['base', 'raft', 'mvcc'],
  tracing: ['base', 'grpc'],
  client: ['base', 'api', 'http'],
  'store-client': ['base', 'mvcc'],
  'controller-kit': ['base', 'client', 'api'],
  store: ['base', 'raft', 'mvcc', 'store-client', 'process', 'tracing'],
  apiserver: ['base', 'api', 'cel', 'store-client', 'process', 'grpc', 'http', 'tracing'],
  scheduler: ['base', 'controller-kit', 'client', 'api', 'process', 'tracing'],
  'cloud-provider': ['base', 'controller-kit', 'client', 'api', 'process'],
  'cloud-controller-manager': ['base', 'cloud-provider', 'controller-kit', 'client', 'api', 'process'],
  'controller-manager': ['base', 'cloud-provider', 'controller-kit', 'client', 'api', 'process', 'pki'],
  runtimes: ['base', 'grpc', 'http', 'images', 'process'],
  kubelet: ['base', 'http', 'runtimes', 'controller-kit', 'client', 'api', 'process', 'images', 'grpc', 'tracing'],
  proxy: ['base', 'controller-kit', 'client', 'api', 'process'],
  loadbalancer: ['base', 'process', 'http'],
  gateway: ['base', 'client', 'api', 'controller-kit', 'process', 'http'],
  metrics: ['base', 'client', 'api', 'process', 'http'],
  dashboard: ['base', 'client', 'api', 'process', 'why'],
  doors: ['base', 'client', 'api', 'process'],
  dns: ['base', 'controller-kit', 'client', 'api', 'process'],
  why: ['base', 'client', 'api'],
  cli: ['base', 'client', 'api', 'process', 'pki', 'images', 'why', 'http'],
  e2e: ['base', 'api', 'client', 'images', 'kubelet', 'mvcc', 'process', 'scheduler', 'sim', 'store-client', 'tracing'],
};

const walls = Object.entries(allowed).map(([name, others]) => ({
  name: `layers-${name}`,
  severity: 'error',
  comment: `${name} may import ${others.join(', ') || 'nothing'} of ours`,
  from: {
    path: `^packages/${name}/src/`,
    ...(['raft', 'mvcc'].includes(name) ? { pathNot: '\\.test\\.ts$' } : {}),
    ...(name === 'store' ? { pathNot: '^packages/store/src/simulation/' } : {}),
  },
  to: {
    path: '^packages/',
    pathNot: `^packages/(${[name, 'testing', ...others].join('|')})/`,
  },
}));

// The API server's folders, lowest first: each knows those of the rows above it.
const apiserverRows = [
  ['catalogue', 'storage'],
  ['requests'],
  ['services', 'webhooks'],
  ['http'],
  ['auth'],
  ['admission', 'aggregation', 'audit', 'bootstrap', 'crd'],
  ['flow-control', 'registry'],
  ['component-statuses', 'serving', 'subresources'],
];

const apiserverWalls = apiserverRows.map((row, index) => ({
  name: `apiserver-${row.join('-')}`,
  severity: 'error',
  from: { path: `^packages/apiserver/src/(${row.join('|')})/`, pathNot: '\\.test\\.ts$' },
  to: {
    path: `^packages/apiserver/src/(${apiserverRows.slice(index).flat().join('|')})/`,
    pathNot: '^packages/apiserver/src/$1/',
  },
}));

module.exports = {
  forbidden: [
    ...walls,
    ...apiserverWalls,
    {
      name: 'layers-store-simulation',
      severity: 'error',
      comment: 'the simulation of the store is made of the store, and of the tools in sim',
      from: { path: '^packages/store/src/simulation/' },
      to: { path: '^packages/', pathNot: '^packages/(store|base|raft|mvcc|store-client|process|sim|testing)/' },
    },
    {
      name: 'no-simulation-imports',
      severity: 'error',
      comment: 'production code knows nothing of its simulation',
      from: { pathNot: '^packages/store/src/simulation/' },
      to: { path: '^packages/store/src/simulation/' },
    },
    {
      name: 'no-cycles',
      severity: 'error',
      from: {},
      to: { circular: true, viaOnly: { dependencyTypesNot: ['type-only'] } },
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
      to: { couldNotResolve: true },
    },
    {
      name: 'pure-packages',
      severity: 'error',
      comment: 'pure packages see no Node.js module',
      from: {
        path: '^packages/(base|api|cel|raft|mvcc)/src/',
        pathNot: '\\.test\\.ts$',
      },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'no-test-imports',
      severity: 'error',
      comment: 'production code imports no test',
      from: { pathNot: '\\.test\\.ts$|^packages/e2e/' },
      to: { path: '\\.test\\.ts$' },
    },
    {
      name: 'no-testing-imports',
      severity: 'error',
      comment: 'what tests are made with stays with them',
      from: {
        path: '^packages/',
        pathNot: '\\.test\\.ts$|/testing/|/simulation/|/contract/|^packages/e2e/|^packages/sim/|/trials/',
      },
      to: { path: '^packages/[^/]+/src/.*testing/|^packages/testing/' },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    exclude: { path: '/(dist|bundle|generated)/|^packages/[^/]+/(scripts|vite)' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.base.json' },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['types', 'import', 'default'],
      extensions: ['.ts', '.tsx', '.js', '.d.ts'],
    },
  },
};
