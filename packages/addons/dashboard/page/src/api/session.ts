import { signal } from '@preact/signals';

const key = 'flotilla-token';
/** The localStorage key of the user's cached discovery results. */
export const resourcesKey = 'flotilla-resources';
const unconfirmedKey = 'flotilla-unconfirmed-sign-out';
const signOutTimeoutMs = 5_000;

/**
 * The user's bearer token. It stays in localStorage until it expires or the user signs out, and
 * never appears in a URL.
 */
export const token = signal<string | undefined>(localStorage.getItem(key) ?? undefined);

export function signIn(value: string): void {
  localStorage.setItem(key, value);
  token.value = value;
}

/** The browser forgets the token first, so that it is gone even if the server does not respond. */
export async function signOut(): Promise<void> {
  const headers = { authorization: `Bearer ${token.value}` };
  localStorage.removeItem(key);
  localStorage.removeItem(resourcesKey);
  sessionStorage.setItem(unconfirmedKey, 'true');

  const request = { method: 'POST', headers, keepalive: true, signal: AbortSignal.timeout(signOutTimeoutMs) };
  const response = await fetch('/sign-out', request).catch(() => undefined);
  // 401 means that the token has already stopped working.
  if (response?.ok || response?.status === 401) sessionStorage.removeItem(unconfirmedKey);
  forget();
}

/** Whether this tab has signed out without the server's confirmation that the session has ended. */
export function isSignOutUnconfirmed(): boolean {
  return sessionStorage.getItem(unconfirmedKey) !== null;
}

/** Reloads the dashboard, so that the next user sees none of this user's data. */
function forget(): void {
  location.replace('/');
}

/** Reloads when another tab signs in or out. */
addEventListener('storage', (event) => {
  if (event.key === key) forget();
});
