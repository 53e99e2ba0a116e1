import { jsonText, type KubernetesObject } from '@flotilla/api';

/** What happened to one object in a period. `before` and `after` are the two versions that are worth comparing. */
export interface ObjectChange {
  readonly kind: 'new' | 'changed' | 'changed back' | 'gone' | 'came and went';
  /** For an object that is gone, its last content. */
  readonly before?: KubernetesObject;
  /** For an object that was changed back, its last content that differed. */
  readonly after?: KubernetesObject;
}

interface Trace {
  readonly first: KubernetesObject | undefined;
  last: KubernetesObject;
  /** The last version whose desired state differed from the first. */
  lastDifferent?: KubernetesObject;
  isGone: boolean;
}

/** Sums up the writes to the objects of one kind. Changes of a status alone are ignored. */
export class ChangeLog {
  readonly #atStart: ReadonlyMap<string | undefined, KubernetesObject>;
  readonly #traces = new Map<string | undefined, Trace>();

  constructor(atStart: readonly KubernetesObject[]) {
    this.#atStart = new Map(atStart.map((object) => [object.metadata.uid, object]));
  }

  record(object: KubernetesObject, isDeletion: boolean): void {
    const { uid } = object.metadata;
    const trace = this.#traces.get(uid) ?? { first: this.#atStart.get(uid), last: object, isGone: false };
    this.#traces.set(uid, trace);
    trace.last = object;
    trace.isGone = isDeletion;
    if (trace.first !== undefined && wanted(trace.first) !== wanted(object)) trace.lastDifferent = object;
  }

  /** Records the final state, for a period whose single writes are unknown. */
  recordEnd(atEnd: readonly KubernetesObject[]): void {
    for (const object of this.#atStart.values()) this.record(object, true);
    for (const object of atEnd) this.record(object, false);
  }

  changes(): readonly ObjectChange[] {
    return [...this.#traces.values()].flatMap(({ first, last, lastDifferent, isGone }): ObjectChange[] => {
      if (isGone) return [{ kind: first === undefined ? 'came and went' : 'gone', before: last }];
      if (first === undefined) return [{ kind: 'new', after: last }];
      if (lastDifferent === undefined) return [];
      return [{ kind: lastDifferent === last ? 'changed' : 'changed back', before: first, after: lastDifferent }];
    });
  }
}

/** An object's desired state as comparable text: without its status and the metadata that the server manages. */
function wanted({ metadata, ...content }: KubernetesObject): string {
  const { labels, annotations, deletionTimestamp, finalizers, ownerReferences } = metadata;
  const rest = { ...content, apiVersion: undefined, kind: undefined, status: undefined };
  return jsonText([labels, annotations, deletionTimestamp, finalizers, ownerReferences, rest]);
}
