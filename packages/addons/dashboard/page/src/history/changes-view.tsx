import { useEffect, useState } from 'preact/hooks';
import { ageText } from '../age.js';
import { resourceOf } from '../api/resources.js';
import { Link, objectPath } from '../shell/routing.js';
import { type DiffLine, diffLines } from '../yaml/diff.js';
import { Difference } from '../yaml/difference.js';
import { comparableText } from '../yaml/object-text.js';
import { type Change, compare, listAt, newestRevision, revisionBefore } from './history.js';

const minuteMs = 60_000;
/** How far back a comparison can go. A cluster created by `flotilla up` retains old revisions for this long. */
const minutesMax = 60;
/** The resources that the Changes view checks for changes: mainly those that users edit. */
const compared: readonly (readonly [group: string, plural: string])[] = [
  ...([
    ['apps', 'deployments'],
    ['apps', 'statefulsets'],
    ['apps', 'daemonsets'],
    ['batch', 'cronjobs'],
    ['', 'services'],
  ] as const),
  ...([
    ['networking.k8s.io', 'ingresses'],
    ['networking.k8s.io', 'networkpolicies'],
    ['', 'configmaps'],
    ['', 'nodes'],
  ] as const),
  ...([
    ['', 'persistentvolumeclaims'],
    ['rbac.authorization.k8s.io', 'rolebindings'],
    ['', 'pods'],
  ] as const),
];

interface Found {
  readonly changes: readonly Change[];
  readonly atMs: number;
}

/** Compares the cluster at an earlier time with now, to show what changed before a failure. */
export function ChangesView() {
  const [minutes, setMinutes] = useState(10);
  const [found, setFound] = useState<Found>();
  const [error, setError] = useState<string>();

  useEffect(() => {
    setFound(undefined);
    setError(undefined);
    let isWanted = true;
    changesSince(Date.now() - minutes * minuteMs).then(
      (changes) => isWanted && setFound(changes),
      (failure: Error) => isWanted && setError(failure.message),
    );
    return () => {
      isWanted = false;
    };
  }, [minutes]);

  return (
    <section class="changes">
      <header class="bar">
        <h1>Changes</h1>
        <label>
          in the last <b>{minutes}</b> {minutes === 1 ? 'minute' : 'minutes'}{' '}
          <input
            type="range"
            min={1}
            max={minutesMax}
            value={minutes}
            aria-label="Minutes to look back"
            onChange={(event) => setMinutes(Number(event.currentTarget.value))}
          />
        </label>
      </header>
      {error !== undefined && <p class="problem">{error}</p>}
      {found === undefined && error === undefined && <p class="quiet">Loading…</p>}
      {found !== undefined && (
        <>
          <p class="quiet" role="status">
            {found.atMs === 0
              ? 'Compared with the cluster at its creation.'
              : `Compared with the cluster as it was ${ageText((Date.now() - found.atMs) / 1_000)} ago.`}
          </p>
          {found.changes.length === 0 && <p>No changes, apart from status updates.</p>}
          {found.changes.map((change) => (
            <ChangeLine key={`${change.kind} ${(change.after ?? change.before)?.metadata.uid}`} change={change} />
          ))}
        </>
      )}
    </section>
  );
}

async function changesSince(momentMs: number): Promise<Found> {
  const newest = await newestRevision();
  const { revision, atMs } = await revisionBefore(momentMs, newest);
  const resources = compared.flatMap(([group, plural]) => resourceOf(group, plural) ?? []);
  const changes = await Promise.all(
    resources.map(async (resource) => {
      const [before, after] = await Promise.all([listAt(resource, revision), listAt(resource, newest)]);
      return compare(resource, before, after);
    }),
  );
  return { changes: changes.flat(), atMs };
}

function ChangeLine({ change: { resource, kind, before, after } }: { readonly change: Change }) {
  const [lines, setLines] = useState<readonly DiffLine[]>();
  const object = after ?? before;
  if (object === undefined) return null;
  const { name, namespace } = object.metadata;
  const title = namespace === undefined ? name : `${namespace}/${name}`;
  const open = async () => {
    const [old, now] = await Promise.all(
      [before, after].map((one) => (one === undefined ? '' : comparableText({ ...one, status: undefined }))),
    );
    setLines(diffLines(old ?? '', now ?? ''));
  };
  return (
    <details class={kind} onToggle={(event) => event.currentTarget.open && void open()}>
      <summary>
        <b>{kind}</b> <span class="kind">{resource.kind}</span> {title}
      </summary>
      {after !== undefined && (
        <p>
          <Link to={objectPath(resource, namespace, name)}>{`Open ${resource.kind} ${name}`}</Link>
        </p>
      )}
      {lines !== undefined && <Difference lines={lines} />}
    </details>
  );
}
