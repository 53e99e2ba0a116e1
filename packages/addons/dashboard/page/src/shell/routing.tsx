import { signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import type { Resource } from '../api/resources.ts';

/** The current URL. Routing uses the History API, so the back button and deep links work. */
export const currentUrl = signal(new URL(location.href));
/** Counts navigations, including those to the current URL. */
export const visits = signal(0);

addEventListener('popstate', () => {
  currentUrl.value = new URL(location.href);
});

/** The decoded segments of the current path, or undefined if it is malformed. */
export function pathParts(): readonly string[] | undefined {
  try {
    return currentUrl.value.pathname.split('/').slice(1).map(decodeURIComponent);
  } catch {
    return undefined;
  }
}

export function navigate(path: string, how: 'push' | 'replace' = 'push'): void {
  const url = new URL(path, location.href);
  if (how === 'push') history.pushState(null, '', url);
  else history.replaceState(null, '', url);
  currentUrl.value = url;
  visits.value += 1;
}

/** Updates the URL's query parameters. An empty value removes its parameter. */
export function setQuery(changes: Readonly<Record<string, string>>): void {
  const url = new URL(currentUrl.value);
  for (const [name, value] of Object.entries(changes)) {
    if (value === '') url.searchParams.delete(name);
    else url.searchParams.set(name, value);
  }
  navigate(url.href, 'replace');
}

export function listPath({ group, version, plural }: Resource, query = ''): string {
  return `/list/${group || 'core'}/${version}/${plural}${query}`;
}

export function objectPath({ group, version, plural }: Resource, namespace: string | undefined, name: string, tab = ''): string {
  const parts = [group || 'core', version, plural, namespace || '-', name].map(encodeURIComponent);
  return `/object/${parts.join('/')}${tab === '' ? '' : `?tab=${tab}`}`;
}

interface LinkProps {
  readonly to: string;
  readonly class?: string;
  readonly title?: string;
  readonly 'aria-label'?: string;
  readonly current?: boolean;
  readonly children?: ComponentChildren;
}

/** A client-side link. Only a plain click is intercepted, so that opening a new tab still works. */
export function Link({ to, children, current, ...rest }: LinkProps) {
  const follow = (event: MouseEvent) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey || event.button !== 0) return;
    event.preventDefault();
    navigate(to);
  };
  return (
    <a href={to} onClick={follow} {...rest} {...(current === true && { 'aria-current': 'page' as const })}>
      {children}
    </a>
  );
}
