import { signal } from '@preact/signals';
import { drafts } from '../shell/drafts.ts';

const key = 'flotilla-token';
/** The localStorage keys of the user's cached discovery results and namespaces. */
export const resourcesKey = 'flotilla-resources';
export const scopeKey = 'flotilla-scope';
/** The localStorage key of the tokens that a later sign-in has replaced, until the server confirms that they have ended. */
const replacedKey = 'flotilla-replaced-tokens';
/** The sessionStorage key of the `Ending` of this tab's last session. */
const endingKey = 'flotilla-session-ending';
const signOutTimeoutMs = 5_000;

/** `unconfirmed`: the server did not confirm a sign-out. `refused`: the API stopped accepting the token. */
type Ending = 'unconfirmed' | 'refused';

/**
 * The user's bearer token. It stays in localStorage until it expires or the user signs out, and
 * never appears in a URL.
 */
export const token = signal<string | undefined>(localStorage.getItem(key) ?? undefined);
/** Whether the API has refused the token. The page then stays only for the sake of an unsaved edit. */
export const isRefused = signal(false);
/** Whether this page still holds data of a user who has signed out, because it could not be reloaded. */
let holdsEarlierUser = false;

/** Ends the session that this one replaces, because the browser could no longer sign out of it. */
export async function signIn(value: string): Promise<void> {
  const earlier = [...replacedTokens(), localStorage.getItem(key) ?? value];
  storeReplaced(earlier.filter((one) => one !== value));
  localStorage.setItem(key, value);
  sessionStorage.removeItem(endingKey);
  if (holdsEarlierUser) return location.reload();
  token.value = value;
  await endReplaced();
}

/** The browser forgets the token first, so that it is gone even if the server does not respond. */
export async function signOut(): Promise<void> {
  if (drafts.peek().size > 0 && !confirm('Sign out, and discard your unsaved edits?')) return;
  drafts.value = new Map();
  const tokens = [token.peek(), ...replacedTokens()];
  forgetUser('unconfirmed');
  storeReplaced([]);

  const haveEnded = await Promise.all(tokens.map(endOnServer));
  if (haveEnded.every(Boolean)) sessionStorage.removeItem(endingKey);
  await leave(() => location.replace('/'));
}

/**
 * A reload ensures that the next user sees none of this user's data. Without a server it would end on the browser's error page,
 * so it then waits until the next sign-in.
 */
async function leave(reload: () => void): Promise<void> {
  const response = await fetch('/healthz', { signal: AbortSignal.timeout(signOutTimeoutMs) }).catch(() => undefined);
  if (response?.ok === true) return reload();
  holdsEarlierUser = true;
  token.value = undefined;
}

/** Asks for another token at the same URL. */
export function dropRefusedToken(): void {
  if (isRefused.peek()) return;
  isRefused.value = true;
  // The token is gone if the user is signing out, and another one if they have signed in again in another tab.
  const stored = localStorage.getItem(key);
  if (stored === null) return;
  if (stored === token.peek()) forgetUser('refused');
  void endOnServer(token.peek());
  if (drafts.peek().size === 0) location.reload();
}

/** How this tab's last session ended, unless it was by a confirmed sign-out. */
export function lastEnding(): Ending | null {
  return sessionStorage.getItem(endingKey) as Ending | null; // The cast is safe, because only `forgetUser` writes it.
}

function forgetUser(ending: Ending): void {
  for (const name of [key, resourcesKey, scopeKey]) localStorage.removeItem(name);
  sessionStorage.setItem(endingKey, ending);
}

function replacedTokens(): readonly string[] {
  return localStorage.getItem(replacedKey)?.split(' ') ?? [];
}

function storeReplaced(tokens: readonly string[]): void {
  if (tokens.length === 0) localStorage.removeItem(replacedKey);
  else localStorage.setItem(replacedKey, tokens.join(' '));
}

async function endReplaced(): Promise<void> {
  for (const replaced of replacedTokens())
    if (await endOnServer(replaced)) storeReplaced(replacedTokens().filter((one) => one !== replaced));
}

/**
 * Also closes the pods' web pages that the user has opened.
 * @returns whether the server has confirmed it
 */
async function endOnServer(bearer: string | undefined): Promise<boolean> {
  const headers = { authorization: `Bearer ${bearer}` };
  const request = { method: 'POST', headers, keepalive: true, signal: AbortSignal.timeout(signOutTimeoutMs) };
  const response = await fetch('/sign-out', request).catch(() => undefined);
  // 401 means that the token has already stopped working.
  return response?.ok === true || response?.status === 401;
}

/** Reloads when another tab signs in or out. */
addEventListener('storage', (event) => {
  if (event.key === key) void leave(() => location.reload());
});
