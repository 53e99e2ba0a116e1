import { useEffect, useState } from 'preact/hooks';
import type { Resource } from '../api/resources.js';
import { Link, listPath } from '../shell/routing.js';
import { type DiffLine, diffLines } from '../yaml/diff.js';
import { Difference } from '../yaml/difference.js';
import { comparableText } from '../yaml/object-text.js';
import { newestRevision, objectAt, revisionBefore } from './history.js';
import { TimePicker } from './moment.js';

interface PastObjectProps {
  readonly resource: Resource;
  readonly namespace: string | undefined;
  readonly name: string;
  readonly atMs: number;
}

interface Found {
  /** Undefined if the object did not exist then. */
  readonly text: string | undefined;
  readonly sinceThen: readonly DiffLine[];
}

/** An object at an earlier time, and its diff to now. */
export function PastObject({ resource, namespace, name, atMs }: PastObjectProps) {
  const [found, setFound] = useState<Found>();
  const [error, setError] = useState<string>();

  useEffect(() => {
    let isWanted = true;
    setError(undefined);
    objectThen(resource, namespace, name, atMs).then(
      (then) => isWanted && setFound(then),
      (failure: Error) => isWanted && setError(failure.message),
    );
    return () => {
      isWanted = false;
    };
  }, [resource, namespace, name, atMs]);

  return (
    <section class="object">
      <header class="bar">
        <h1>
          <Link to={listPath(resource, `?at=${atMs}`)}>{resource.kind}</Link> {name}
        </h1>
        {namespace !== undefined && <span>{namespace}</span>}
        <TimePicker />
      </header>
      {error !== undefined && <p class="problem">{error}</p>}
      {found === undefined && error === undefined && <p class="quiet">Loading…</p>}
      {found !== undefined && found.text === undefined && <p>It did not exist at that time.</p>}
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

async function objectThen(resource: Resource, namespace: string | undefined, name: string, atMs: number): Promise<Found> {
  const newest = await newestRevision();
  const { revision } = await revisionBefore(atMs, newest);
  const [then, now] = await Promise.all([revision, newest].map((one) => objectAt(resource, namespace, name, one)));
  if (then === undefined) return { text: undefined, sinceThen: [] };
  const [text, textNow] = await Promise.all([comparableText(then), now === undefined ? '' : comparableText(now)]);
  return { text, sinceThen: diffLines(text, textNow) };
}
