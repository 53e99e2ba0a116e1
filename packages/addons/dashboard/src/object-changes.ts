import { jsonText, type KubernetesObject, revisionAnnotation } from '@flotilla/api';

/** What happened to one object in a period. `before` and `after` are the two versions that are worth comparing. */
export interface ObjectChange {
  readonly kind: 'new' | 'changed' | 'changed back' | 'gone' | 'came and went';
  /** For an object that is gone, its last content. */
  readonly before?: KubernetesObject;
  /** For an object that was changed back, its last content that differed. */
  readonly after?: KubernetesObject;
  /** The store revision of the last change. It may be unknown if the writes were not replayed. */
  readonly revision?: number;
  /** The time of that change, if the object records it. */
  readonly atMs?: number;
}

interface Trace {
  readonly last: KubernetesObject;
  /** The last version whose desired state differed from that of `last`. */
  readonly previous: KubernetesObject | undefined;
  /** The version that deleted the object, or else the first one with the desired state of `last`. Undefined if it was not seen. */
  readonly decisive: KubernetesObject | undefined;
  readonly isGone: boolean;
}

/** Sums up the writes to the objects of one kind. Changes of a status alone are ignored. */
export class ChangeLog {
  readonly #traces = new Map<string | undefined, Trace>();
  #hasWrites = true;

  /** The log of a period whose single writes are unknown. */
  static between(atStart: readonly KubernetesObject[], atEnd: readonly KubernetesObject[]): ChangeLog {
    const log = new ChangeLog();
    log.#hasWrites = false;
    for (const last of atStart)
      log.#traces.set(last.metadata.uid, { last, previous: undefined, decisive: undefined, isGone: true });
    for (const object of atEnd) log.record(object, false);
    return log;
  }

  get isEmpty(): boolean {
    return this.#traces.size === 0;
  }

  record(object: KubernetesObject, isDeletion: boolean): void {
    const { last, previous, decisive = object } = this.#traces.get(object.metadata.uid) ?? {};
    const isDifferent = last !== undefined && wanted(last) !== wanted(object);
    this.#traces.set(object.metadata.uid, {
      last: object,
      previous: isDifferent ? last : previous,
      decisive: isDifferent || isDeletion ? object : decisive,
      isGone: isDeletion,
    });
  }

  changesSince(atStart: readonly KubernetesObject[]): readonly ObjectChange[] {
    const firsts = new Map(atStart.map((object) => [object.metadata.uid, object]));
    return [...this.#traces].flatMap(([uid, trace]) => {
      const first = firsts.get(uid);
      const change = changeOf(first, trace);
      return change === undefined ? [] : { ...change, ...whenOf(first, trace, this.#hasWrites) };
    });
  }
}

function changeOf(first: KubernetesObject | undefined, { last, previous, isGone }: Trace): ObjectChange | undefined {
  if (isGone) return { kind: first === undefined ? 'came and went' : 'gone', before: last };
  if (first === undefined) return { kind: 'new', after: last };
  if (wanted(first) !== wanted(last)) return { kind: 'changed', before: first, after: last };
  return previous && { kind: 'changed back', before: first, after: previous };
}

function whenOf(
  first: KubernetesObject | undefined,
  { previous, decisive, isGone }: Trace,
  hasWrites: boolean,
): Pick<ObjectChange, 'revision' | 'atMs'> {
  if (decisive === undefined) return {};
  // At the end of the period, an object with a status may have the revision of a later write of that.
  const isOwnRevision = hasWrites || !('status' in decisive);
  const known = isOwnRevision ? { revision: Number(decisive.metadata.resourceVersion) } : {};
  // Not every write leaves its time, and the time that the object then holds is that of an earlier one.
  const atMs = lastWriteMs(decisive);
  return !isGone && atMs > lastWriteMs(previous ?? first) ? { ...known, atMs } : known;
}

/** The latest time that an object's metadata records for a write other than of its status, or 0. */
export function lastWriteMs(object: KubernetesObject | undefined): number {
  const { creationTimestamp, managedFields = [] } = object?.metadata ?? {};
  const times = managedFields.filter(({ subresource }) => subresource !== 'status').map(({ time }) => time);
  return Math.max(...[creationTimestamp, ...times].map((time) => Date.parse(time ?? '') || 0));
}

/** An object's desired state as comparable text: without its status and the metadata that the server and the Deployment controller manage. */
function wanted({ metadata, ...content }: KubernetesObject): string {
  const { labels, deletionTimestamp, finalizers, ownerReferences } = metadata;
  const annotations = { ...metadata.annotations, [revisionAnnotation]: undefined };
  const rest = { ...content, apiVersion: undefined, kind: undefined, status: undefined };
  return jsonText([labels, annotations, deletionTimestamp, finalizers, ownerReferences, rest]);
}
