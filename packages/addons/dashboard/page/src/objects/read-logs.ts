import { labelSelectorText, type PodStatus } from '@flotilla/api';
import { ApiError, api, apiText, type KubeObject, type ObjectMeta } from '../api/api.ts';
import { apiPath, isPods, type Resource } from '../api/resources.ts';
import { byTime, containing, type LogLine, parseLogLine, plainText, sortableTime } from './log-lines.ts';
import { podSelectorOf } from './relations.ts';

/** The most lines of deleted pods that a node returns. */
export const goneLinesMax = 10_000;

export interface LogQuery {
  readonly pods: Resource;
  /** Only lines with this text are kept. */
  readonly search: string;
  readonly signal?: AbortSignal;
}

/**
 * Reads the whole log of each container of these pods. It takes one at a time, so that a search holds only one in memory.
 * @param previous reads each container's previous run
 * @param done the lines of the pods that were read, by UID. A retry passes the same map, and reads only the others.
 * @returns the lines, and a message if some pods could not be read
 */
export async function wholeLogs(
  chosen: readonly ObjectMeta[],
  previous: boolean,
  query: LogQuery,
  done = new Map<string, readonly LogLine[]>(),
): Promise<{ readonly lines: readonly LogLine[]; readonly failure: string | undefined }> {
  const failed: { readonly name: string; readonly message: string }[] = [];
  for (const pod of chosen.filter(({ uid }) => !done.has(uid))) {
    try {
      done.set(pod.uid, await wholeLog(pod, previous, query));
    } catch (error) {
      query.signal?.throwIfAborted();
      // A pod that has just been deleted is among the deleted pods.
      if (!(error instanceof ApiError && error.code === 404)) failed.push({ name: pod.name, message: (error as Error).message });
    }
  }
  const failure = failed[0] && `Cannot read the whole log of ${failed.map(({ name }) => name).join(', ')}: ${failed[0].message}`;
  return { lines: byTime([...done.values()].flat()), failure };
}

async function wholeLog({ namespace, name: pod }: ObjectMeta, previous: boolean, query: LogQuery): Promise<readonly LogLine[]> {
  const { pods, search, ...call } = query;
  const path = apiPath(pods, namespace, pod);
  const { initContainerStatuses = [], containerStatuses = [] }: PodStatus = (await api(path, call))['status'] ?? {};
  const logs: (readonly LogLine[])[] = [];
  for (const { name, state, lastState } of [...initContainerStatuses, ...containerStatuses]) {
    const hasLog = lastState?.terminated !== undefined || (!previous && state?.waiting === undefined);
    if (!hasLog) continue;
    const asked = new URLSearchParams({ container: name, timestamps: 'true', previous: String(previous) });
    const lines = linesOf(await apiText(`${path}/log?${asked}`, call)).map((line) => parseLogLine(pod, name, line));
    logs.push(containing(lines, search));
  }
  return logs.flat();
}

/**
 * The retained logs of the object's deleted pods, or of the pod's earlier runs. The nodes do the search.
 * @throws ApiError
 */
export async function goneLogs(resource: Resource, object: KubeObject, query: LogQuery): Promise<readonly LogLine[]> {
  const { pods, search, ...call } = query;
  const selector = isPods(resource) ? {} : podSelectorOf(resource, object);
  if (selector === undefined) return [];

  const asked = { ended: 'true', grep: search, labelSelector: labelSelectorText(selector), tailLines: String(goneLinesMax) };
  const path = apiPath(pods, object.metadata.namespace, isPods(resource) ? object.metadata.name : '-');
  const lines = linesOf(await apiText(`${path}/log?${new URLSearchParams(asked)}`, call))
    .map((line) => JSON.parse(line) as LogLine) // The cast is safe, because Flotilla's API server defines this format.
    .map(({ pod, container, time, text }) => ({ pod, container, time: sortableTime(time), text: plainText(text) }));
  return byTime(lines);
}

function linesOf(text: string): readonly string[] {
  return text.split('\n').filter((line) => line !== '');
}
