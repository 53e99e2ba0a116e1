import type { IncomingMessage } from 'node:http';
import type { HeaderList } from '@flotilla/http';

export interface HeaderStep {
  readonly verb: 'set' | 'add' | 'remove';
  /** The header name, in lower case. */
  readonly name: string;
  readonly value: string;
}

/** A rewrite of the whole request path, or of its prefix. `prefix` and `replacement` have no trailing slash. */
export type PathChange = { readonly full: string } | { readonly prefix: string; readonly replacement: string };

/** Host, path and header changes for a request, and header changes for its response. */
export interface HttpRewrite {
  readonly host?: string;
  readonly path?: PathChange;
  readonly request: readonly HeaderStep[];
  readonly response: readonly HeaderStep[];
}

/** Combines two changes, applying `one` first. */
export function joinRewrites(one: HttpRewrite | undefined, other: HttpRewrite | undefined): HttpRewrite | undefined {
  if (one === undefined || other === undefined) return one ?? other;
  const steps = { request: [...one.request, ...other.request], response: [...one.response, ...other.response] };
  return { ...one, ...other, ...steps };
}

/** Applies a path rewrite to a request path, which must already be normalized. */
export function changedPath(change: PathChange, path: string): string {
  if ('full' in change) return change.full;
  const changed = `${change.replacement}${path.slice(change.prefix.length)}`;
  return changed.startsWith('/') ? changed : `/${changed}`;
}

/** The URL's query including the `?`, or '' if it has none. */
export function queryOf(url = ''): string {
  const mark = url.indexOf('?');
  return mark < 0 ? '' : url.slice(mark);
}

/**
 * Sets or removes request headers that the backend trusts. The client's spellings with underscores are removed too, because CGI
 * and its successors do not distinguish them.
 */
export function replaceTrustedHeaders(
  { headers }: IncomingMessage,
  values: Readonly<Record<string, string | undefined>>,
): readonly HeaderStep[] {
  const lookalikes = Object.keys(headers).filter(
    (name) => name.includes('_') && Object.hasOwn(values, name.replaceAll('_', '-')),
  );
  return [...lookalikes, ...Object.keys(values)].map((name) => ({
    verb: values[name] ? 'set' : 'remove',
    name,
    value: values[name] ?? '',
  }));
}

/** Modifies the list in place and returns it. */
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
