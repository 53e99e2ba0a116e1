import { signal } from '@preact/signals';
import { useEffect, useState } from 'preact/hooks';
import { ApiError, api, fetchFromServer } from '../api/api.ts';
import { isRefused, lastEnding, signIn, token } from '../api/session.ts';
import { pastedToken } from './pasted-token.ts';
import { currentUrl, navigate } from './routing.tsx';

const usedLinkText =
  'This link has been used or has expired. For a new one, run “flotilla sign-in”, or restart “flotilla dashboard”.';
const refusedTokenText =
  'The cluster does not accept this token. It may be incomplete, expired, revoked or from another cluster.';

/** Whether a browser that is signed in has just opened a link that no longer works. */
const hasOpenedUsedLink = signal(false);

function isUnauthorized(failure: Error): boolean {
  return failure instanceof ApiError && failure.code === 401;
}

/** @throws ApiError 401 unless the API accepts the token */
async function signInWith(bearer: string): Promise<void> {
  if (!/^[!-~]+$/.test(bearer)) throw new ApiError(401, 'not a token');
  await api('/api', { bearer });
  if (currentUrl.value.pathname.startsWith('/login/')) navigate('/', 'replace');
  await signIn(bearer);
}

/** Signs in with the link that `flotilla up` printed, or with a bearer token. */
export function SignIn() {
  const code = /^\/login\/([\w-]+)$/.exec(currentUrl.value.pathname)?.[1];
  const [error, setError] = useState<string>();
  const [text, setText] = useState('');

  const explain = (failure: Error, refusal: string) =>
    setError(isUnauthorized(failure) ? refusal : `Cannot sign in: ${failure.message}. Check “flotilla status”, then try again.`);
  useEffect(() => {
    if (code === undefined) return;
    fetchFromServer<{ token: string }>('/sign-in', { method: 'POST', body: { code }, bearer: null })
      .then((session) => signInWith(session.token))
      .catch((failure: Error) => {
        if (token.value === undefined || !isUnauthorized(failure)) return explain(failure, usedLinkText);
        hasOpenedUsedLink.value = true;
        navigate('/', 'replace');
      });
  }, [code]);

  if (code !== undefined && error === undefined) return <p class="quiet">Signing in…</p>;
  const submit = (event: Event) => {
    event.preventDefault();
    signInWith(pastedToken(text)).catch((failure: Error) => explain(failure, refusedTokenText));
  };

  const problem = error ?? (lastEnding() === 'refused' ? 'Your session has expired or was revoked. Sign in again.' : undefined);
  return (
    <main class="sign-in">
      <h1>Flotilla</h1>
      {problem !== undefined && (
        <p class="problem" role="alert">
          {problem}
        </p>
      )}
      {lastEnding() === 'unconfirmed' && (
        <p class="problem" role="alert">
          This browser has forgotten its token, but the server did not confirm that the session has ended. If “flotilla dashboard”
          printed your link, stop that command. To end all of the administrator’s sessions, run “flotilla delete secrets -n
          flotilla-dashboard -l flotilla.local/sign-in”.
        </p>
      )}
      <form onSubmit={submit}>
        <label>
          Token
          <input
            type="password"
            autocomplete="off"
            required
            value={text}
            onInput={(event) => setText(event.currentTarget.value)}
          />
        </label>
        <button type="submit">Sign in</button>
      </form>
      <p class="quiet">
        “flotilla sign-in” and “flotilla dashboard” print a link that needs no token; “kubectl create token NAME” creates one with
        the permissions of a ServiceAccount.
      </p>
    </main>
  );
}

/** What a user who is past the sign-in must know about their session. */
export function SessionNotice() {
  if (isRefused.value) {
    return (
      <p class="banner" role="alert">
        Your session has expired or was revoked. Copy any unsaved edit, then reload this page to sign in again.
      </p>
    );
  }
  if (!hasOpenedUsedLink.value || currentUrl.value.pathname !== '/') return null;
  return <p class="notice">That link has been used or has expired. You are still signed in as before.</p>;
}
