import { hasReason, resourceTypes, StatusError } from '@flotilla/api';
import { compareText, errorMessage, hasCode, inBatches, lineBatches } from '@flotilla/base';
import { type ApiClient, resourcePath, responseTimeoutCode } from '@flotilla/client';

export interface LogSearch {
  readonly namespace: string;
  /** If undefined, searches every pod that matches one of the selectors. */
  readonly pod: string | undefined;
  readonly selectors: readonly string[];
  readonly container: string | undefined;
  readonly sinceMs: number | undefined;
  /** A substring that lines must contain, case-insensitive. */
  readonly text: string;
  /** How many of each container's last matching lines are wanted; undefined for all. */
  readonly tail: number | undefined;
}

export interface LogLine {
  /** The log line's timestamp, in RFC 3339 format. */
  readonly time: string;
  readonly pod: string;
  readonly container: string;
  readonly text: string;
}

/**
 * Searches the logs of existing and deleted pods, and sorts the lines by time.
 * @throws StatusError if the user may not read logs
 */
export async function searchLogs(client: ApiClient, search: LogSearch): Promise<readonly LogLine[]> {
  const reads = search.selectors.flatMap((selector) => [
    linesOfGone(client, search, selector),
    linesOfPods(client, search, selector),
  ]);
  const lines = (await Promise.all(reads)).flat().sort(byTime);
  const { tail } = search;
  if (tail === undefined) return lines;

  // A container's earlier instances are among the deleted ones, so its lines may come from both sources.
  const byContainer = Map.groupBy(lines, ({ pod, container }) => `${pod}/${container}`);
  return [...byContainer.values()].flatMap((own) => own.slice(Math.max(0, own.length - tail))).sort(byTime);
}

function byTime(a: LogLine, b: LogLine): number {
  return compareText(a.time, b.time);
}

async function linesOfGone(client: ApiClient, { namespace, pod = '-', container, sinceMs, text }: LogSearch, selector: string) {
  const query = {
    ended: true,
    grep: text,
    labelSelector: selector,
    container,
    sinceTime: sinceMs === undefined ? undefined : new Date(sinceMs).toISOString(),
  };
  try {
    const answer = await client.requestText({
      method: 'GET',
      path: resourcePath(resourceTypes.pods, namespace, pod, 'log'),
      query,
    });
    const lines = answer.split('\n').filter((line) => line !== '');
    // The cast is safe, because Flotilla's API server defines this format.
    return lines.map((line) => JSON.parse(line) as LogLine);
  } catch (error) {
    if (hasReason(error, 'NotFound')) return []; // Only Flotilla's API server has this endpoint.
    throw error;
  }
}

async function linesOfPods(client: ApiClient, search: LogSearch, selector: string): Promise<readonly LogLine[]> {
  const { namespace, pod } = search;
  const fields = pod === undefined ? {} : { fieldSelector: `metadata.name=${pod}` };
  const { items } = await client.resource(resourceTypes.pods).list({ namespace, labelSelector: selector, ...fields });
  const containers = items
    .flatMap(({ metadata, spec }) =>
      [...(spec.initContainers ?? []), ...spec.containers].map(({ name }) => ({ pod: metadata.name, container: name })),
    )
    .filter(({ container }) => container === (search.container ?? container));
  const found = await inBatches(containers, (one) =>
    retryIfBroken(() => linesOfContainer(client, one.pod, one.container, search)),
  );
  return found.flat();
}

class BrokenLogError extends Error {}

/** A restart of the API server breaks a response off. If the log is gone by the second read, its lines are missing. */
async function retryIfBroken(read: () => Promise<LogLine[] | undefined>): Promise<LogLine[]> {
  try {
    return (await read()) ?? [];
  } catch (error) {
    if (!(error instanceof BrokenLogError) || hasCode(error.cause, responseTimeoutCode)) throw error;
    const lines = await read();
    if (lines === undefined) throw error;
    return lines;
  }
}

/**
 * Filters the log as it arrives, so that only the wanted lines stay in memory.
 * @returns undefined if the container has no log
 */
async function linesOfContainer(
  client: ApiClient,
  pod: string,
  container: string,
  search: LogSearch,
): Promise<LogLine[] | undefined> {
  const { namespace, sinceMs, tail } = search;
  const wanted = search.text.toLowerCase();
  const query = {
    container,
    timestamps: true,
    sinceTime: sinceMs === undefined ? undefined : new Date(sinceMs).toISOString(),
    // The node counts lines before they are filtered.
    tailLines: wanted === '' ? tail : undefined,
  };
  const response = await client
    .stream({ method: 'GET', path: resourcePath(resourceTypes.pods, namespace, pod, 'log'), query, streaming: false })
    .catch((error: unknown) => {
      // The container has no log if it has not started or its pod was deleted.
      if (error instanceof StatusError && [400, 404].includes(error.code)) return undefined;
      throw error;
    });
  if (response === undefined) return undefined;

  const found: LogLine[] = [];
  try {
    for await (const lines of lineBatches(response.body.setEncoding('utf8'))) {
      for (const line of lines) {
        const at = line.indexOf(' ');
        if (at < 0 || !line.toLowerCase().includes(wanted, at + 1)) continue;
        // A match is copied, because a slice would keep its whole chunk in memory.
        const kept = wanted === '' ? line : Buffer.from(line).toString();
        found.push({ time: kept.slice(0, at), pod, container, text: kept.slice(at + 1) });
      }
      if (tail !== undefined) found.splice(0, found.length - tail);
    }
  } catch (cause) {
    throw new BrokenLogError(`the log of ${pod}/${container} broke off: ${errorMessage(cause)}; try again`, { cause });
  }
  return found;
}
