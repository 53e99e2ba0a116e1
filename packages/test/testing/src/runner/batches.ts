/** Test files that run one after another in one process, so that they load and warm up their modules once. */
export type Batch = readonly string[];

export interface TestFile {
  /** The test file's path, relative to the checkout. */
  readonly path: string;
  readonly source: string;
}

/**
 * The maximum number of test files per process. More would save little startup time, and leave cores idle at
 * the end of a run.
 */
const filesPerBatchMax = 48;

/**
 * Source patterns that give a test file its own process, because it changes process state, its network
 * namespace or the system.
 */
const needsOwnProcess = [
  /^import \{[^}]*\b(isolatedNetwork|systemChanges)\b/m,
  /\bprocess\.(chdir|umask|set[a-z]*[ug]id)\(|\bprocess\.env\[[^\]]+\] = /,
  /^\/\/ Needs its own process/m,
];

/** A file with top-level `await` cannot be loaded with `require`, so it runs alone. */
const topLevelAwait = /^(await |(const|let|for|if) [^\n]*(?<!=>.*)\bawait )/m;

/** A top-level statement by which all of a file's tests require a later tier than the default one. */
const requiresLaterTier = /^const [^=]+= (fileRequires|testEngine)\([^;]*\b(longRun|releaseRun|systemChanges)\b/m;

/** Whether the default run would skip every test of the file, and so need not load it. */
export function isSlow({ source }: TestFile): boolean {
  return requiresLaterTier.test(source);
}

/** Packages whose tests mostly wait for processes and sockets. They start early, so that other tests use the idle time. */
const mostlyWaiting = /\/(proxy|store|store-client|runtimes|images|gateway|dns|cli)\/src\//;

/**
 * The longest test files. Each gets its own process and starts first, because at the end of the run it
 * would leave the other cores idle.
 */
const longest =
  /\/(simulation|serving\/contract|builtin-runtime|crun|fallback|cri-runtime|cri-kubelet|e2e\/.*\/(systemd|soak|up|containers|machine-faults|images|machines|high-availability|why|dashboard))\.test\.ts$/;

/** Whether an end-to-end file runs several control planes or machines. */
export function hasLargeCluster(path: string): boolean {
  return (
    /\/(systemd|install|arm64|soak|compose(-settings)?|pod-behaviors|up|machine-faults|machines|high-availability|dashboard|create-cluster|store-repair|wireguard|tutorial-\w+)\.test\.ts$/.test(
      path,
    ) || runsOperations(path)
  );
}

/**
 * Whether an end-to-end file must run with nothing beside it. Linux shares the CPU by session, so a local cluster's twenty processes together
 * get as much as one unit test. Their leaders then miss short renew deadlines, and each restart slows the cluster down further.
 */
export function needsEveryCore(path: string): boolean {
  return path.endsWith('/e2e/src/faults.test.ts');
}

/** Whether an end-to-end file takes several machines through a long series of operations. */
export function runsOperations(path: string): boolean {
  return /\/e2e\/src\/(alerts-drill|backup-pgbench|operations|operations-drill|store-hosts-drill|key-rotation|replicated-database(-upkeep)?)\.test\.ts$/.test(
    path,
  );
}

/** Whether an end-to-end file builds a root file system or an image before it starts a cluster. These take longest of all. */
export function buildsSystem(path: string): boolean {
  return /\/e2e\/src\/(systemd\/|(compose(-settings)?|pod-behaviors)\.test\.ts$)/.test(path);
}

export function isEndToEnd(path: string): boolean {
  return /^packages\/test\/(e2e|bench\/src\/benchmarks)\//.test(path);
}

/** @returns the name of the group whose files may share a process, or undefined if the file runs alone */
function groupOf({ path, source }: TestFile): string | undefined {
  if (topLevelAwait.test(source)) return undefined;
  const packageName = path.split(/\/(?:page\/)?src\//)[0];
  if (/\buseComposeProject\b/.test(source) && isEndToEnd(path)) return 'compose';
  if (needsOwnProcess.some((sign) => sign.test(source))) return undefined;
  if (isEndToEnd(path)) return /\buseSharedCluster\(\s*'([^']+)'/.exec(source)?.[1];
  return longest.test(path) ? undefined : packageName;
}

/** Groups unit tests by package, and end-to-end tests by their shared cluster or Docker engine. Batches that probably take longest come first. */
export function formBatches(files: readonly TestFile[]): Batch[] {
  const groups = new Map<string, string[]>();
  for (const file of files) {
    const group = groupOf(file) ?? file.path;
    groups.set(group, [...(groups.get(group) ?? []), file.path]);
  }
  return [...groups.values()].flatMap(split).sort((a, b) => weight(b) - weight(a));
}

function weight(batch: Batch): number {
  const [first = ''] = batch;
  if (batch.length > 1 && buildsSystem(first)) return 4 * filesPerBatchMax;
  if (batch.length === 1) return longest.test(first) ? (buildsSystem(first) ? 4 : 3) * filesPerBatchMax : 1;
  return batch.length + (mostlyWaiting.test(first) ? filesPerBatchMax : 0);
}

function split(paths: readonly string[]): Batch[] {
  const count = Math.ceil(paths.length / filesPerBatchMax);
  const size = Math.ceil(paths.length / count);
  return Array.from({ length: count }, (_, index) => paths.slice(index * size, (index + 1) * size));
}
