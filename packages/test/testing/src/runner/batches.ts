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
const filesPerBatchMax = 16;

/**
 * Source patterns that give a test file its own process, because it changes process state or Linux
 * namespaces, or cannot be loaded with `require`.
 */
const needsOwnProcess = [
  /\b(isolatedNetwork|privileged|userNamespaces|systemChanges)\b/,
  /\bprocess\.(chdir|umask|set[a-z]*[ug]id)\(|\bprocess\.env\[[^\]]+\] = /,
  /^(await |(const|let|for|if) [^\n]*(?<!=>.*)\bawait )/m,
  /^\/\/ Needs its own process/m,
];

/**
 * Test files that take minutes. Each gets its own process and starts first, because at the end of the run it
 * would leave the other cores idle.
 */
const longest =
  /\/(simulation|systemd|soak|compose|up|containers|machine-faults|images|faults|machines|high-availability|why|dashboard)\.test\.ts$/;

/** Whether an end-to-end file runs several control planes or machines. */
export function hasLargeCluster(path: string): boolean {
  return /\/(systemd|install|soak|compose|up|machine-faults|faults|machines|high-availability|dashboard|create-cluster)\.test\.ts$/.test(
    path,
  );
}

export function isEndToEnd(path: string): boolean {
  return /^packages\/test\/(e2e|bench\/src\/benchmarks)\//.test(path);
}

/** @returns the name of the group whose files may share a process, or undefined if the file runs alone */
function groupOf({ path, source }: TestFile, skipsSlowTests: boolean): string | undefined {
  if (needsOwnProcess.some((sign) => sign.test(source))) return undefined;
  const packageName = path.split(/\/(?:page\/)?src\//)[0];
  if (skipsSlowTests && /\bfileRequires\(\s*longRun\b/.test(source)) return `skipped in ${packageName}`;
  if (isEndToEnd(path)) return /\buseSharedCluster\(\s*'([^']+)'/.exec(source)?.[1];
  return longest.test(path) ? undefined : packageName;
}

/** Groups unit tests by package, and end-to-end tests by their shared cluster. Batches that probably take longest come first. */
export function formBatches(files: readonly TestFile[], skipsSlowTests: boolean): Batch[] {
  const groups = new Map<string, string[]>();
  for (const file of files) {
    const group = groupOf(file, skipsSlowTests) ?? file.path;
    groups.set(group, [...(groups.get(group) ?? []), file.path]);
  }
  const weight = (batch: Batch): number =>
    batch.length === 1 && longest.test(batch[0] ?? '') ? filesPerBatchMax + 1 : batch.length;
  return [...groups.values()].flatMap(split).sort((a, b) => weight(b) - weight(a));
}

function split(paths: readonly string[]): Batch[] {
  const count = Math.ceil(paths.length / filesPerBatchMax);
  const size = Math.ceil(paths.length / count);
  return Array.from({ length: count }, (_, index) => paths.slice(index * size, (index + 1) * size));
}
