import type { HeaderList } from '@flotilla/http';

export interface HeaderStep {
  readonly verb: 'set' | 'add' | 'remove';
  /** In lower case. */
  readonly name: string;
  readonly value: string;
}

/** A whole path, or another beginning for it; neither prefix has a slash at its end. */
export type PathChange = { readonly full: string } | { readonly prefix: string; readonly replacement: string };

/** What becomes of a request on its way to a pod, and of the answer on its way back. */
export interface Change {
  readonly host?: string;
  readonly path?: PathChange;
  readonly request: readonly HeaderStep[];
  readonly response: readonly HeaderStep[];
}

/** First the one, then the other. */
export function joinChanges(one: Change | undefined, other: Change | undefined): Change | undefined {
  if (one === undefined || other === undefined) return one ?? other;
  const steps = { request: [...one.request, ...other.request], response: [...one.response, ...other.response] };
  return { ...one, ...other, ...steps };
}

/** @param path normalized */
export function changedPath(change: PathChange, path: string): string {
  if ('full' in change) return change.full;
  const changed = `${change.replacement}${path.slice(change.prefix.length)}`;
  return changed.startsWith('/') ? changed : `/${changed}`;
}

/** With its question mark; '' without one. */
export function queryOf(url = ''): string {
  const mark = url.indexOf('?');
  return mark < 0 ? '' : url.slice(mark);
}

/** Writes to the list, which it returns. */
export function changeHeaders(list: HeaderList, steps: readonly HeaderStep[] = []): HeaderList {
  for (const { verb, name, value } of steps) {
    let at = 0;
    while (at < list.length && String(list[at]).toLowerCase() !== name) at += 2;
    const old = list[at + 1];
    if (verb === 'remove') list.splice(at, 2);
    else if (old === undefined) list.push(name, value);
    else if (verb === 'set') list[at + 1] = value;
    else list[at + 1] = name === 'set-cookie' ? [old, value].flat() : `${String(old)},${value}`;
  }
  return list;
}
