import { equalJson, type KubernetesObject, type Persisted } from '@flotilla/api';

/**
 * Filters informer events, as controller-runtime's `predicate.Funcs` does. If an event type's function is
 * omitted, all events of that type pass.
 */
export interface Predicate<T extends KubernetesObject> {
  create?(object: Persisted<T>): boolean;
  update?(before: Persisted<T>, after: Persisted<T>): boolean;
  delete?(object: Persisted<T>): boolean;
}

/** Passes only these types of event. */
export function only<T extends KubernetesObject>(...events: readonly (keyof Predicate<T>)[]): Predicate<T> {
  const passes = (event: keyof Predicate<T>) => () => events.includes(event);
  return { create: passes('create'), update: passes('update'), delete: passes('delete') };
}

/** Passes the events of objects that satisfy `test`. An update is judged by the new object. */
export function matching<T extends KubernetesObject>(test: (object: Persisted<T>) => boolean): Predicate<T> {
  return { create: test, update: (_before, after) => test(after), delete: test };
}

/** Passes an update only if it changes the JSON value that `part` returns. Creates and deletes pass. */
export function changed<T extends KubernetesObject>(part: (object: Persisted<T>) => unknown): Predicate<T> {
  return { update: (before, after) => !equalJson(part(before), part(after)) };
}
