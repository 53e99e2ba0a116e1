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
  readonly last: KubernetesObject;
  /** The last version whose desired state differed from that of `last`. */
  readonly previous: KubernetesObject | undefined;
  readonly isGone: boolean;
}

/** Sums up the writes to the objects of one kind. Changes of a status alone are ignored. */
export class ChangeLog {
  readonly #traces = new Map<string | undefined, Trace>();

  /** The log of a period whose single writes are unknown. */
  static between(atStart: readonly KubernetesObject[], atEnd: readonly KubernetesObject[]): ChangeLog {
    const log = new ChangeLog();
    for (const object of atStart) log.record(object, true);
    for (const object of atEnd) log.record(object, false);
    return log;
  }

  get isEmpty(): boolean {
    return this.#traces.size === 0;
  }

  record(object: KubernetesObject, isDeletion: boolean): void {
    const { last, previous } = this.#traces.get(object.metadata.uid) ?? {};
    const isDifferent = last !== undefined && wanted(last) !== wanted(object);
    this.#traces.set(object.metadata.uid, { last: object, previous: isDifferent ? last : previous, isGone: isDeletion });
  }

  changesSince(atStart: readonly KubernetesObject[]): readonly ObjectChange[] {
    const firsts = new Map(atStart.map((object) => [object.metadata.uid, object]));
    return [...this.#traces].flatMap(([uid, { last, previous, isGone }]): ObjectChange[] => {
      const first = firsts.get(uid);
      if (isGone) return [{ kind: first === undefined ? 'came and went' : 'gone', before: last }];
      if (first === undefined) return [{ kind: 'new', after: last }];
      if (wanted(first) !== wanted(last)) return [{ kind: 'changed', before: first, after: last }];
      return previous === undefined ? [] : [{ kind: 'changed back', before: first, after: previous }];
    });
  }
}

/** An object's desired state as comparable text: without its status and the metadata that the server manages. */
function wanted({ metadata, ...content }: KubernetesObject): string {
  const { labels, annotations, deletionTimestamp, finalizers, ownerReferences } = metadata;
  const rest = { ...content, apiVersion: undefined, kind: undefined, status: undefined };
  return jsonText([labels, annotations, deletionTimestamp, finalizers, ownerReferences, rest]);
}
