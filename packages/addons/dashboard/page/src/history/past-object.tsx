import { useState } from 'preact/hooks';
import type { Resource } from '../api/resources.ts';
import { useLoad } from '../api/use-poll.ts';
import { currentUrl, Link, listPath } from '../shell/routing.tsx';
import { type DiffLine, diffLines } from '../yaml/diff.ts';
import { Difference } from '../yaml/difference.tsx';
import { comparableText } from '../yaml/object-text.ts';
import { isSecrets, withHiddenValues } from './hidden-values.ts';
import { type Moment, momentAt, objectAt } from './history.ts';
import { TimePicker } from './moment.tsx';

interface PastObjectProps {
  readonly resource: Resource;
  readonly namespace: string | undefined;
  readonly name: string;
  readonly atMs: number;
}

interface Found {
  readonly moment: Moment;
  /** Undefined if the object did not exist then. */
  readonly text: string | undefined;
  readonly sinceThen: readonly DiffLine[];
}

/** An object at an earlier time, and its diff to now. */
export function PastObject({ resource, namespace, name, atMs }: PastObjectProps) {
  const [hidesValues, setHidesValues] = useState(isSecrets(resource));
  // A link from a change names the exact revision.
  const revision = Number(currentUrl.value.searchParams.get('revision'));
  const { value: found, error } = useLoad(`${atMs} ${revision} ${hidesValues}`, async () => {
    const moment = revision > 0 ? { revision, atMs, isOldest: false } : await momentAt(atMs);
    return objectThen({ resource, namespace, name }, moment, hidesValues);
  });

  return (
    <section class="object">
      <header class="bar">
        <h1>
          <Link to={listPath(resource, `?at=${atMs}`)}>{resource.kind}</Link> {name}
        </h1>
        {namespace !== undefined && <span>{namespace}</span>}
        <TimePicker moment={found?.moment} />
        {isSecrets(resource) && (
          <button type="button" onClick={() => setHidesValues(!hidesValues)}>
            {hidesValues ? 'Show values' : 'Hide values'}
          </button>
        )}
      </header>
      {error !== undefined && <p class="problem">{error.message}</p>}
      {found === undefined && error === undefined && <p class="quiet">Loading…</p>}
      {found !== undefined && found.text === undefined && (
        <p>{`It did not exist at ${new Date(found.moment.isOldest ? found.moment.atMs : atMs).toLocaleTimeString()}.`}</p>
      )}
      {found?.text !== undefined && (
        <>
          <section class="past" aria-label="Earlier version">
            <pre>{found.text}</pre>
          </section>
          <h2>Since then</h2>
          <Difference lines={found.sinceThen} title="Changes since then" />
        </>
      )}
    </section>
  );
}

async function objectThen(
  { resource, namespace, name }: Omit<PastObjectProps, 'atMs'>,
  moment: Moment,
  hidesValues: boolean,
): Promise<Found> {
  const versions = await Promise.all([objectAt(resource, namespace, name, moment.revision), objectAt(resource, namespace, name)]);
  const [then, now] = hidesValues ? withHiddenValues(versions) : versions;
  if (then === undefined) return { moment, text: undefined, sinceThen: [] };
  const [text, textNow] = await Promise.all([comparableText(then), now === undefined ? '' : comparableText(now)]);
  return { moment, text, sinceThen: diffLines(text, textNow) };
}
