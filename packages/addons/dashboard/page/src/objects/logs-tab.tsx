import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { KubeObject } from '../api/api.ts';
import { countText, isPods, type Resource, resourceOf } from '../api/resources.ts';
import { useLoad } from '../api/use-poll.ts';
import { linesMax, tailLines } from './log-follower.ts';
import { containing, type LogLine, mergeLines } from './log-lines.ts';
import { goneLinesMax, goneLogs, type LogQuery, wholeLogs } from './read-logs.ts';
import { podsMax, useLines, usePods } from './use-log-lines.ts';

/** The debounce delay of the search box. */
const typedMs = 300;
/** A search reads the pods that failed again after this time. */
const failedEveryMs = 15_000;
const timeFormat = new Intl.DateTimeFormat(undefined, { timeStyle: 'medium', hourCycle: 'h23' });

interface LogsProps {
  readonly resource: Resource;
  readonly object: KubeObject;
}

/** The lines that were read once, in addition to those that are followed. */
interface Reading {
  readonly lines: readonly LogLine[];
  readonly isCut?: boolean;
  /** Names the pods that could not be read. */
  readonly failure: string | undefined;
}

/** Follows, searches and downloads the logs of a pod or of all pods of a workload. */
export function LogsTab({ resource, object }: LogsProps) {
  const pods = resourceOf('', 'pods');
  return pods === undefined ? null : <Logs pods={pods} resource={resource} object={object} />;
}

function Logs({ pods, resource, object }: LogsProps & { readonly pods: Resource }) {
  const [search, setSearch] = useState('');
  const [previous, setPrevious] = useState(false);
  const [asksGone, setAsksGone] = useState(false);
  const [saving, setSaving] = useState<string>();
  const { chosen, listError } = usePods(pods, resource, object);
  const { lines, errors } = useLines(pods, chosen, previous);

  const read = async (isWhole: boolean, query: LogQuery, done?: Map<string, readonly LogLine[]>): Promise<Reading> => {
    const [gone, whole] = await Promise.all([
      asksGone ? goneLogs(resource, object, query) : [],
      isWhole ? wholeLogs(chosen, previous, query, done) : undefined,
    ]);
    return { lines: mergeLines(gone, whole?.lines ?? []), isCut: gone.length >= goneLinesMax, failure: whole?.failure };
  };

  // Only the end of a log is followed, so a search reads all of it again.
  const needsReading = asksGone || search !== '';
  const asked = JSON.stringify([search, previous, asksGone, search !== '' && chosen.map(({ uid }) => uid)]);
  const done = useMemo(() => new Map<string, readonly LogLine[]>(), [asked]);
  const load = async (signal: AbortSignal) => {
    if (search !== '') await new Promise((resolve) => setTimeout(resolve, typedMs));
    signal.throwIfAborted();
    return read(search !== '', { pods, search, signal }, done);
  };
  const everyMs = ({ failure }: Reading) => (failure === undefined ? Infinity : failedEveryMs);
  const { value: reading, error } = useLoad(needsReading ? asked : undefined, load, everyMs);
  const found = useMemo(() => mergeLines(reading?.lines ?? [], containing(lines, search)), [lines, reading, search]);
  const shown = useMemo(() => found.slice(-linesMax), [found]);

  const save = async () => {
    setSaving('');
    try {
      const whole = await read(true, { pods, search });
      const all = mergeLines(whole.lines, containing(lines, search));
      const { sourceOf, names } = sourcesOf(resource, all);
      download(
        `${object.metadata.name}.log`,
        all.map((line) => `${names.length > 1 ? `${sourceOf(line)} ` : ''}${line.text}\n`),
      );
      setSaving(whole.failure && `The saved file is incomplete. ${whole.failure}`);
    } catch (error) {
      setSaving(`Not saved: ${(error as Error).message}`);
    }
  };

  const status = () => {
    if (needsReading && (reading ?? error) === undefined) return 'Reading…';
    if (found.length > shown.length) return `The newest ${shown.length} of ${found.length} lines`;
    if (reading?.failure !== undefined) return `${countText(found.length, 'line')} in what could be read`;
    if (search !== '')
      return `${countText(found.length, 'line')} in ${error === undefined ? 'the whole log' : 'the end of the log'}`;
    return lines.length < tailLines
      ? countText(found.length, 'line')
      : `The newest ${found.length} lines. Search and Save cover the whole log.`;
  };
  const problems = [error?.message, reading?.failure, listError, saving, ...errors].filter((problem) => problem);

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
        <label title="Nodes keep these logs for a limited time">
          <input type="checkbox" checked={asksGone} onChange={() => setAsksGone(!asksGone)} /> Deleted pods
        </label>
        <button type="button" disabled={saving === ''} onClick={save}>
          Save
        </button>
        <span class="quiet" role="status">
          {status()}
        </span>
      </div>
      {problems.map((problem) => (
        <p key={problem} class="problem">
          {problem}
        </p>
      ))}
      {reading?.isCut && <p class="quiet">{`Of deleted pods, each node returns only its newest ${goneLinesMax} lines.`}</p>}
      {chosen.length > podsMax && <p class="quiet">{`Following the newest ${podsMax} of ${chosen.length} pods.`}</p>}
      <Output key={asked} resource={resource} lines={shown} />
    </section>
  );
}

/** How the lines' containers are named: with no more than tells them apart. */
function sourcesOf(resource: Resource, lines: readonly LogLine[]) {
  const hasManyContainers = new Set(lines.map(({ container }) => container)).size > 1;
  const sourceOf = ({ pod, container }: LogLine) => {
    if (isPods(resource)) return container;
    return hasManyContainers ? `${pod}/${container}` : pod;
  };
  return { sourceOf, names: [...new Set(lines.map(sourceOf))].sort() };
}

/** Stays at the newest line, unless the user has scrolled up. */
function Output({ resource, lines }: { readonly resource: Resource; readonly lines: readonly LogLine[] }) {
  const output = useRef<HTMLDivElement>(null);
  const isAtEnd = useRef(true);
  useLayoutEffect(() => {
    const box = output.current;
    if (box && isAtEnd.current) box.scrollTop = box.scrollHeight;
  });
  const onScroll = ({ currentTarget: box }: { readonly currentTarget: HTMLElement }) => {
    isAtEnd.current = box.scrollHeight - box.scrollTop - box.clientHeight < 40;
  };

  const rows = useMemo(() => {
    const { sourceOf, names } = sourcesOf(resource, lines);
    const times = new Map([...new Set(lines.map(secondOf))].map((second) => [second, localTime(second)]));
    return lines.map((line, index) => {
      const source = sourceOf(line);
      const before = lines[index - 1];
      const isRepeated = before !== undefined && sourceOf(before) === source;
      return (
        // The index is the key, because lines have no ID.
        <div key={index}>
          {names.length > 1 && <b class={`source-${names.indexOf(source) % 6} ${isRepeated ? 'repeated' : ''}`}>{source}</b>}
          <time>{`${times.get(secondOf(line))} `}</time>
          {line.text}
        </div>
      );
    });
  }, [lines]);

  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a log that is longer than the page is scrolled by keys
    <div class="output" role="log" tabIndex={0} ref={output} onScroll={onScroll}>
      {rows}
    </div>
  );
}

function secondOf({ time }: LogLine): string {
  return time.slice(0, 'YYYY-MM-DDThh:mm:ss'.length);
}

/** With the date, unless that is today. */
function localTime(utcSecond: string): string {
  const date = new Date(`${utcSecond}Z`);
  if (Number.isNaN(date.getTime())) return '';
  const day = date.toDateString() === new Date().toDateString() ? '' : `${date.toLocaleDateString()} `;
  return `${day}${timeFormat.format(date)}`;
}

function download(name: string, parts: string[]): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([parts.join('')], { type: 'text/plain' }));
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 1_000);
}
