import { hasReason, type Pod, resourceTypes, StatusError } from '@flotilla/api';
import { compareText } from '@flotilla/base';
import { type ApiClient, resourcePath } from '@flotilla/client';

export interface LogSearch {
  readonly namespace: string;
  /** If undefined, searches every pod that matches the selector. */
  readonly pod: string | undefined;
  readonly selector: string;
  readonly container: string | undefined;
  readonly sinceMs: number | undefined;
  /** A substring that lines must contain, case-insensitive. */
  readonly text: string;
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
  const lines = [...(await linesOfGone(client, search)), ...(await linesOfPods(client, search))];
  return lines.sort((a, b) => compareText(a.time, b.time));
}

async function linesOfGone(client: ApiClient, { namespace, pod = '-', selector, container, sinceMs, text }: LogSearch) {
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

async function linesOfPods(client: ApiClient, search: LogSearch): Promise<readonly LogLine[]> {
  const { namespace, pod, selector, container, sinceMs, text } = search;
  const fields = pod === undefined ? {} : { fieldSelector: `metadata.name=${pod}` };
  const { items } = await client.resource(resourceTypes.pods).list({ namespace, labelSelector: selector, ...fields });
  const wanted = text.toLowerCase();
  const found: LogLine[] = [];
  for (const { metadata, spec } of items as readonly Pod[]) {
    const { name = '' } = metadata;
    for (const { name: containerName } of [...(spec.initContainers ?? []), ...spec.containers]) {
      if (container !== undefined && container !== containerName) continue;
      const path = resourcePath(resourceTypes.pods, namespace, name, 'log');
      const sinceTime = sinceMs === undefined ? undefined : new Date(sinceMs).toISOString();
      const log = await client
        .requestText({ method: 'GET', path, query: { container: containerName, timestamps: true, sinceTime } })
        .catch((error: unknown) => {
          // The container has no log if it has not started or its pod was deleted.
          if (error instanceof StatusError && [400, 404].includes(error.code)) return '';
          throw error;
        });

      for (const line of log.split('\n')) {
        const at = line.indexOf(' ');
        const written = line.slice(at + 1);
        if (at >= 0 && written.toLowerCase().includes(wanted))
          found.push({ time: line.slice(0, at), pod: name, container: containerName, text: written });
      }
    }
  }
  return found;
}
