import { useState } from 'preact/hooks';
import type { KubeObject } from '../api/api.ts';
import { countText, type Resource, titleOf } from '../api/resources.ts';
import { useLoad } from '../api/use-poll.ts';
import { NamespacePicker, selectedNamespace } from '../shell/namespace-picker.tsx';
import { currentUrl, Link, objectPath, setQuery, visits } from '../shell/routing.tsx';
import { diffLines } from '../yaml/diff.ts';
import { Difference } from '../yaml/difference.tsx';
import { comparableText } from '../yaml/object-text.ts';
import { newestFirst } from './change-order.ts';
import { type Change, earlierContentPath, type FoundChanges, minutesMax, useChanges } from './changes.ts';
import { isSecrets, withHiddenValues } from './hidden-values.ts';
import type { Moment } from './history.ts';

const defaultMinutes = 10;

/** Lists what was written since an earlier time, to show what changed before a failure. */
export function ChangesView() {
  const asked = Number(currentUrl.value.searchParams.get('minutes'));
  const minutes = Number.isInteger(asked) && asked >= 1 && asked <= minutesMax ? asked : defaultMinutes;
  // The list does not follow the cluster: that would cost a watch of every kind, and move the lines while they are read.
  const { value: found, error } = useChanges({ minutes, namespace: selectedNamespace(), visit: visits.value });

  return (
    <section class="changes">
      <header class="bar">
        <h1>Changes</h1>
        <NamespacePicker withDeleted />
        <label>
          in the last <b>{minutes}</b> {minutes === 1 ? 'minute' : 'minutes'}{' '}
          <input
            type="range"
            min={1}
            max={minutesMax}
            value={minutes}
            aria-label="Minutes to look back"
            onChange={(event) => setQuery({ minutes: event.currentTarget.value })}
          />
        </label>
        <button type="button" disabled={found === undefined} onClick={() => setQuery({})}>
          Refresh
        </button>
      </header>
      {error !== undefined && <p class="problem">{error.message}</p>}
      {found === undefined && error === undefined && <p class="quiet">Loading…</p>}
      {found !== undefined && <Changes found={found} />}
    </section>
  );
}

function Changes({ found: { since, untilMs, kinds, unavailable } }: { readonly found: FoundChanges }) {
  const lines = newestFirst(
    kinds.flatMap(({ resource, changes }) =>
      changes.flatMap((change) => {
        const object = change.after ?? change.before;
        return object === undefined ? [] : [{ resource, change, object }];
      }),
    ),
  );
  const linesOf = (isOwned: boolean) =>
    lines
      .filter(({ object }) => (object.metadata.ownerReferences !== undefined) === isOwned)
      .map((line) => <ChangeLine key={line.object.metadata.uid} {...line} since={since} />);
  const owned = linesOf(true);

  const titlesWith = (wanted: string) => kinds.filter(({ gap }) => gap === wanted).map(({ resource }) => titleOf(resource));
  const [forbidden, ends] = [titlesWith('forbidden'), titlesWith('ends')];
  const errors = kinds.flatMap(({ resource, gap }) => (typeof gap === 'object' ? { resource, message: gap.message } : []));
  const failures = unavailable.map((group) => `The API ${group} was not compared, retrying: it is unavailable.`);
  if (errors.length > 0)
    failures.push(
      `${errors.map(({ resource }) => titleOf(resource)).join(', ')} were not compared, retrying: ${errors[0]?.message}`,
    );
  const isComplete = failures.length + forbidden.length + ends.length === 0;

  return (
    <>
      <p class="quiet" role="status">
        {`From ${new Date(since.atMs).toLocaleTimeString()}${since.isOldest ? ', the oldest time that the cluster keeps,' : ''} to ${new Date(untilMs).toLocaleTimeString()}. `}
        The newest come first. Status updates, Events and Leases are left out.
      </p>
      {failures.map((failure) => (
        <p key={failure} class="problem">
          {failure}
        </p>
      ))}
      {ends.length > 0 && <p class="notice">{`Of ${ends.join(', ')}, only the first and the last state were compared.`}</p>}
      {forbidden.length > 0 && (
        <details class="quiet">
          <summary>{`${countText(forbidden.length, 'kind')} that you may not read`}</summary>
          {forbidden.join(', ')}
        </details>
      )}
      {lines.length === 0 && <p>{isComplete ? 'No changes.' : 'No changes in what was compared.'}</p>}
      {linesOf(false)}
      {owned.length > 0 && <h2>Objects that belong to others, such as a workload’s pods</h2>}
      {owned}
    </>
  );
}

interface ChangeLineProps {
  readonly resource: Resource;
  readonly change: Change;
  readonly object: KubeObject;
  readonly since: Moment;
}

function ChangeLine({ resource, change, object, since }: ChangeLineProps) {
  const { kind, before, after, atMs } = change;
  const { name, namespace } = object.metadata;
  const [isOpen, setOpen] = useState(false);
  const { value: lines, error } = useLoad(isOpen ? 'diff' : undefined, async () => {
    const versions = isSecrets(resource) ? withHiddenValues([before, after]) : [before, after];
    const [old, now] = await Promise.all(
      versions.map((one) => (one === undefined ? '' : comparableText({ ...one, status: undefined }))),
    );
    return diffLines(old ?? '', now ?? '');
  });
  const earlier = earlierContentPath(resource, change, since);

  return (
    <details class={after === undefined ? 'gone' : kind} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <time>{atMs === undefined ? 'unknown' : new Date(atMs).toLocaleTimeString()}</time> <b>{kind}</b>{' '}
        <span class="kind">{resource.kind}</span> {namespace === undefined ? name : `${namespace}/${name}`}
      </summary>
      <p class="actions">
        {after !== undefined && <Link to={objectPath(resource, namespace, name)}>{`Open ${resource.kind} ${name}`}</Link>}
        {earlier !== undefined && <Link to={earlier}>Earlier content</Link>}
      </p>
      {error !== undefined && <p class="problem">{error.message}</p>}
      {lines !== undefined && (
        <Difference lines={lines} title={kind === 'changed back' ? 'The change that was undone' : 'Diff'} />
      )}
    </details>
  );
}
