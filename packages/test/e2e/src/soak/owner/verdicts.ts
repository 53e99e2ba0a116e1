/** A span of wall-clock time. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

/** A request that stores a row. Without an error, the site has acknowledged the row. */
export interface Visit extends Period {
  readonly row: number;
  readonly error: string | undefined;
}

export interface FailedBackup {
  readonly host: string;
  readonly atMs: number;
  /** The supervisor's log line, which has the task's output. */
  readonly log: string;
}

/** Settings, roles and access, each under a name. */
export type Facts = Readonly<Record<string, string>>;

const alertedOutageMs = 180_000;
/** For the rounds of a sender that shares its cores. */
const alertSlackMs = 30_000;
/** A backup gives up on the cluster after two minutes, and on opening the repository after one. */
const backupGivesUpMs = 180_000;

export const overlaps = (one: Period, others: readonly Period[]): boolean =>
  others.some(({ fromMs, toMs }) => one.fromMs <= toMs && one.toMs >= fromMs);
const timeOf = (ms: number): string => new Date(ms).toISOString().slice(11, 19);

/**
 * @param acknowledged the visits whose rows existed after the last step, or were acknowledged since
 * @param rolledBack the periods whose writes this step may cost
 */
export function lostRows(acknowledged: readonly Visit[], stored: ReadonlySet<number>, rolledBack: readonly Period[]): string[] {
  if (acknowledged.length === 0) return ['no row was acknowledged'];
  const [first, ...others] = acknowledged.filter((visit) => !stored.has(visit.row) && !overlaps(visit, rolledBack));
  return first === undefined ? [] : [`row ${first.row} of ${timeOf(first.toMs)} is lost, and ${others.length} more`];
}

/** @param excused the periods in which the manual lets requests fail */
export function failedVisits(visits: readonly Visit[], excused: readonly Period[]): string[] {
  return visits
    .filter((visit) => visit.error !== undefined && !overlaps(visit, excused))
    .map(({ fromMs, error }) => `a visit at ${timeOf(fromMs)} failed: ${error}`);
}

/**
 * A task that fails before it has begun a backup does not count, because it is repeated within seconds.
 * @param journal in the format `short-unix`
 */
export function failedBackupsIn(journal: string, host: string, { fromMs, toMs }: Period): FailedBackup[] {
  return [...journal.matchAll(/^(\d+\.\d+) .*the scheduled backup failed: .*/gm)]
    .map(([log, seconds]) => ({ host, atMs: 1_000 * Number(seconds), log }))
    .filter(({ atMs }) => atMs > fromMs && atMs <= toMs);
}

export function unexplainedBackups(failures: readonly FailedBackup[], mishaps: readonly Period[]): string[] {
  return failures
    .filter(({ atMs }) => !overlaps({ fromMs: atMs - backupGivesUpMs, toMs: atMs }, mishaps))
    .map(({ host, atMs, log }) => `no mishap explains the backup that failed on ${host} at ${timeOf(atMs)}: ${log}`);
}

/** The periods in which every visit failed. */
function outagesOf(visits: readonly Visit[]): readonly Period[] {
  const outages: { fromMs: number; toMs: number }[] = [];
  let current: (typeof outages)[number] | undefined;
  for (const { fromMs, error } of visits.toSorted((a, b) => a.row - b.row)) {
    if (error === undefined) current = undefined;
    else if (current !== undefined) current.toMs = fromMs;
    else {
      current = { fromMs, toMs: fromMs };
      outages.push(current);
    }
  }
  return outages;
}

/** @param alertedMs when the receiver got alerts about problems */
export function silentOutages(visits: readonly Visit[], alertedMs: readonly number[]): string[] {
  return outagesOf(visits)
    .filter(
      ({ fromMs, toMs }) =>
        toMs - fromMs >= alertedOutageMs &&
        !alertedMs.some((ms) => ms >= fromMs && ms <= fromMs + alertedOutageMs + alertSlackMs),
    )
    .map(({ fromMs, toMs }) => `the outage from ${timeOf(fromMs)} to ${timeOf(toMs)} sent no alert in time`);
}

/** @param intended matches the names of the facts that the step is meant to change. Machines must still agree on them */
export function changedFacts(before: Facts, after: Facts, intended: readonly RegExp[]): string[] {
  const isIntended = (name: string) => intended.some((pattern) => pattern.test(name)) && !after[name]?.includes(' or ');
  return Object.keys({ ...before, ...after })
    .filter((name) => before[name] !== after[name] && !isIntended(name))
    .map((name) => `${name} changed from ${before[name] ?? 'nothing'} to ${after[name] ?? 'nothing'}`);
}
