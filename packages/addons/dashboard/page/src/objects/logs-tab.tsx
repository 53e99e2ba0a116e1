import { labelSelectorText } from '@flotilla/api';
import { compareText } from '@flotilla/base';
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { apiText, type KubeObject } from '../api/api.js';
import { apiPath, isPods, type Resource, resourceOf } from '../api/resources.js';
import { type LogLine, sortableTime } from './log-follower.js';
import { podSelectorOf } from './relations.js';
import { linesMax, podsMax, useLines, usePods } from './use-log-lines.js';

/** The debounce delay of the search box. */
const typedMs = 300;

interface LogsProps {
  readonly resource: Resource;
  readonly object: KubeObject;
}

/** Follows, searches and downloads the logs of a pod or of all pods of a workload. */
export function LogsTab({ resource, object }: LogsProps) {
  const pods = resourceOf('', 'pods');
  return pods === undefined ? null : <Logs pods={pods} resource={resource} object={object} />;
}

function Logs({ pods, resource, object }: LogsProps & { readonly pods: Resource }) {
  const [search, setSearch] = useState('');
  const [previous, setPrevious] = useState(false);
  const [gone, setGone] = useState<readonly LogLine[]>();
  const [error, setError] = useState<string>();
  const { chosen, listError } = usePods(pods, resource, object);
  const lines = useLines(pods, chosen, previous);
  const output = useRef<HTMLDivElement>(null);
  const isAtEnd = useRef(true);
  const { uid } = object.metadata;

  // Request the logs of deleted pods and earlier runs again when the search text changes. The nodes do the
  // filtering, because they retain more lines than the browser can hold.
  const asksGone = gone !== undefined;
  useEffect(() => {
    if (!asksGone) return;
    const stop = new AbortController();
    const ask = () =>
      linesOfGone(resource, object, search, stop.signal).then(
        setGone,
        (failure: Error) => stop.signal.aborted || setError(failure.message),
      );
    const timer = setTimeout(ask, search === '' ? 0 : typedMs);
    return () => {
      clearTimeout(timer);
      stop.abort();
    };
  }, [uid, asksGone, search]);

  const found = useMemo(() => {
    const wanted = search.toLowerCase();
    const all = gone === undefined ? lines : [...withoutShown(gone, lines), ...lines];
    return wanted === '' ? all : all.filter(({ text }) => text.toLowerCase().includes(wanted));
  }, [lines, gone, search]);
  const hasManyContainers = useMemo(
    () => new Set([...(gone ?? []), ...lines].map((line) => line.container)).size > 1,
    [lines, gone],
  );
  const sourceOf = ({ pod, container }: LogLine) => {
    if (isPods(resource)) return container;
    return hasManyContainers && container !== '' ? `${pod}/${container}` : pod;
  };
  const names = useMemo(() => [...new Set([...(gone ?? []), ...lines].map(sourceOf))], [lines, gone]);

  // Scroll to the end when lines arrive, unless the user has scrolled up.
  useLayoutEffect(() => {
    const box = output.current;
    if (box && isAtEnd.current) box.scrollTop = box.scrollHeight;
  }, [found]);
  const onScroll = ({ currentTarget: box }: { readonly currentTarget: HTMLElement }) => {
    isAtEnd.current = box.scrollHeight - box.scrollTop - box.clientHeight < 40;
  };

  const save = () => {
    const text = found.map((line) => (names.length > 1 ? `${sourceOf(line)} ${line.text}` : line.text)).join('\n');
    const link = document.createElement('a');
    link.href = URL.createObjectURL(new Blob([text, '\n'], { type: 'text/plain' }));
    link.download = `${object.metadata.name}.log`;
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), 1_000);
  };

  return (
    <section class="logs">
      <div class="bar">
        <input
          type="search"
          placeholder="Search"
          aria-label="Search the log"
          value={search}
          onInput={(event) => setSearch(event.currentTarget.value)}
        />
        <label>
          <input type="checkbox" checked={previous} onChange={() => setPrevious(!previous)} /> Previous container
        </label>
        <label title="Nodes keep these logs for a day">
          <input type="checkbox" checked={asksGone} onChange={() => setGone(asksGone ? undefined : [])} /> Deleted pods
        </label>
        <button type="button" onClick={save}>
          Save
        </button>
        <span class="quiet" role="status">{`${found.length} lines`}</span>
      </div>
      {(error ?? listError) !== undefined && <p class="problem">{error ?? listError}</p>}
      {chosen.length > podsMax && <p class="quiet">{`Following the newest ${podsMax} of ${chosen.length} pods.`}</p>}
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a log that is longer than the page is scrolled by keys */}
      <div class="output" role="log" tabIndex={0} ref={output} onScroll={onScroll}>
        {found.map((line, index) => (
          // The index is the key, because lines have no ID.
          <div key={index}>
            {names.length > 1 && (
              <b class={`source-${names.indexOf(sourceOf(line)) % 6} ${isSameSource(found[index - 1], line) ? 'repeated' : ''}`}>
                {sourceOf(line)}
              </b>
            )}
            {line.text}
          </div>
        ))}
      </div>
    </section>
  );
}

/** Drops the lines that were followed live before their pod or container ended. */
function withoutShown(gone: readonly LogLine[], shown: readonly LogLine[]): readonly LogLine[] {
  const keyOf = ({ pod, container, time }: LogLine) => `${pod}/${container} ${time}`;
  const keys = new Set(shown.map(keyOf));
  return gone.filter((line) => !keys.has(keyOf(line)));
}

function isSameSource(before: LogLine | undefined, { pod, container }: LogLine): boolean {
  return before?.pod === pod && before.container === container;
}

/**
 * The retained logs of the object's deleted pods, or of the pod's earlier runs.
 * @throws ApiError
 */
async function linesOfGone(
  resource: Resource,
  object: KubeObject,
  search: string,
  signal: AbortSignal,
): Promise<readonly LogLine[]> {
  const pods = resourceOf('', 'pods');
  const isPod = resource.plural === 'pods';
  const selector = isPod ? {} : podSelectorOf(resource, object);
  if (pods === undefined || selector === undefined) return [];
  const query = new URLSearchParams({
    ended: 'true',
    grep: search,
    labelSelector: labelSelectorText(selector),
    tailLines: String(linesMax),
  });
  const path = `${apiPath(pods, object.metadata.namespace, isPod ? object.metadata.name : '-')}/log?${query}`;
  const lines = (await apiText(path, { signal })).split('\n').filter((line) => line !== '');
  type Line = { readonly time: string; readonly pod: string; readonly container: string; readonly text: string };
  return lines
    .map((line) => JSON.parse(line) as Line) // The cast is safe, because Flotilla's API server defines this format.
    .sort((a, b) => compareText(a.time, b.time))
    .map(({ pod, container, time, text }) => ({ pod, container, time: sortableTime(time), text }));
}
