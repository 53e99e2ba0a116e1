import { signal } from '@preact/signals';

const key = 'flotilla-token';
/** The localStorage key of the user's cached discovery results. */
export const resourcesKey = 'flotilla-resources';

/**
 * The user's bearer token. It stays in localStorage until it expires or the user signs out, and
 * never appears in a URL.
 */
export const token = signal<string | undefined>(localStorage.getItem(key) ?? undefined);

export function signIn(value: string): void {
  localStorage.setItem(key, value);
  token.value = value;
}

export function signOut(): void {
  // Also close the user's proxies to pod web pages. With an expired token this request fails, but so do the proxies.
  const headers = { authorization: `Bearer ${token.value}` };
  // Best effort: the page signs out even if the server is unreachable.
  void fetch('/pod-pages', { method: 'DELETE', headers, keepalive: true }).catch(() => {});
  localStorage.removeItem(key);
  localStorage.removeItem(resourcesKey);
  forget();
}

/** Reloads the dashboard, so that the next user sees none of this user's data. */
function forget(): void {
  location.replace('/');
}

/** Reloads when another tab signs in or out. */
addEventListener('storage', (event) => {
  if (event.key === key) forget();
});
