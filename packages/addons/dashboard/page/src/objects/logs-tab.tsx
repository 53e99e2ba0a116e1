import { labelSelectorText, matchesLabelSelector } from '@flotilla/api';
import { compareText } from '@flotilla/base';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { api, apiText, type KubeObject, socket } from '../api/api.js';
import { apiPath, type Resource, resourceOf } from '../api/resources.js';
import { podSelectorOf } from './relations.js';

interface LogLine {
  readonly from: string;
  readonly text: string;
}

const linesMax = 5_000;
const streamsMax = 20;
const tailLines = 500;
/** The debounce delay of the search box. */
const typedMs = 300;

/** Follows, searches and downloads the logs of a pod or of all pods of a workload. */
export function LogsTab({ resource, object }: { readonly resource: Resource; readonly object: KubeObject }) {
  const [lines, setLines] = useState<readonly LogLine[]>([]);
  const [search, setSearch] = useState('');
  const [previous, setPrevious] = useState(false);
  const [gone, setGone] = useState<readonly LogLine[]>();
  const [error, setError] = useState<string>();
  const end = useRef<HTMLDivElement>(null);
  const { uid } = object.metadata;

  // Reconnect for a different object, but not when the same object is updated.
  useEffect(() => {
    setLines([]);
    setError(undefined);
    let waiting: LogLine[] = [];
    let isDrawing = false;
    const add = (line: LogLine) => {
      waiting.push(line);
      if (isDrawing) return;
      isDrawing = true;
      requestAnimationFrame(() => {
        const next = waiting;
        waiting = [];
        isDrawing = false;
        setLines((before) => [...before, ...next].slice(-linesMax));
      });
    };
    const stop = new AbortController();
    follow(resource, object, previous, add, stop.signal).catch(
      (failure: Error) => stop.signal.aborted || setError(failure.message),
    );
    return () => stop.abort();
  }, [uid, previous]);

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
    const all = gone === undefined ? lines : [...gone, ...lines];
    return wanted === '' ? all : all.filter(({ text }) => text.toLowerCase().includes(wanted));
  }, [lines, gone, search]);
  const names = useMemo(() => [...new Set([...(gone ?? []), ...lines].map(({ from }) => from))], [lines, gone]);
  // Scroll to the end when lines arrive, unless the user has scrolled up.
  useEffect(() => {
    const box = end.current?.parentElement;
    if (box && box.scrollHeight - box.scrollTop - box.clientHeight < 200) end.current?.scrollIntoView({ block: 'end' });
  }, [found]);
  const save = () => {
    const text = found.map((line) => (names.length > 1 ? `${line.from} ${line.text}` : line.text)).join('\n');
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
      {error !== undefined && <p class="problem">{error}</p>}
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a log that is longer than the page is scrolled by keys */}
      <div class="output" role="log" tabIndex={0}>
        {found.map(({ from, text }, index) => (
          // The index is the key, because lines have no ID.
          <div key={index}>
            {names.length > 1 && <b class={`source-${names.indexOf(from) % 6}`}>{from}</b>}
            {text}
          </div>
        ))}
        <div ref={end} />
      </div>
    </section>
  );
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
    .map(({ pod, container, text }) => ({ from: isPod ? container : pod, text }));
}

/** @throws ApiError when the pods cannot be read */
async function follow(
  resource: Resource,
  object: KubeObject,
  previous: boolean,
  add: (line: LogLine) => void,
  signal: AbortSignal,
): Promise<void> {
  const pods = resourceOf('', 'pods');
  if (pods === undefined) return;

  const selector = podSelectorOf(resource, object);
  const chosen =
    resource.plural === 'pods'
      ? [object]
      : (await api<{ items: readonly KubeObject[] }>(apiPath(pods, object.metadata.namespace), { signal })).items.filter(
          ({ metadata }) => matchesLabelSelector(selector, metadata.labels),
        );
  const sources = chosen.flatMap((pod) =>
    (pod['spec'].containers as { name: string }[]).map(({ name }) => ({ pod: pod.metadata, container: name })),
  );

  for (const { pod, container } of sources.slice(0, streamsMax)) {
    const query = new URLSearchParams({
      container,
      tailLines: String(tailLines),
      ...(previous ? { previous: 'true' } : { follow: 'true' }),
    });
    const path = `${apiPath(pods, pod.namespace, pod.name)}/log?${query}`;
    const opened = socket(`/k8s${path}`);

    const from = chosen.length > 1 ? pod.name : container;
    const decoder = new TextDecoder();
    let rest = '';
    opened.onmessage = ({ data }: MessageEvent<string | ArrayBuffer>) => {
      const parts = (rest + (typeof data === 'string' ? data : decoder.decode(data, { stream: true }))).split('\n');
      rest = parts.pop() ?? '';
      for (const text of parts) add({ from, text });
    };

    opened.onclose = () => rest !== '' && add({ from, text: rest });
    // Browsers hide why a WebSocket was rejected, so repeat the request over HTTP for the error.
    opened.onerror = () => api(path, { signal }).catch(({ message }: Error) => signal.aborted || add({ from, text: message }));
    signal.addEventListener('abort', () => opened.close());
  }
}
