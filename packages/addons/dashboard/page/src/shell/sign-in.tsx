import { useEffect, useState } from 'preact/hooks';
import { ApiError, fetchFromServer } from '../api/api.js';
import { isSignOutUnconfirmed, signIn } from '../api/session.js';
import { currentUrl, navigate } from './routing.js';

function explain(failure: Error): string {
  return failure instanceof ApiError && failure.code === 401
    ? 'This link has been used or has expired. “flotilla sign-in” prints a new one.'
    : `Cannot sign in: ${failure.message}. Check “flotilla status”, then reload this page.`;
}

/** Signs in with the link that `flotilla up` printed, or with a bearer token. */
export function SignIn() {
  const code = /^\/login\/([\w-]+)$/.exec(currentUrl.value.pathname)?.[1];
  const [error, setError] = useState<string>();
  const [text, setText] = useState('');

  useEffect(() => {
    if (code === undefined) return;
    fetchFromServer<{ token: string }>('/sign-in', { method: 'POST', body: { code } }).then(
      ({ token }) => {
        navigate('/', 'replace');
        signIn(token);
      },
      (failure: Error) => setError(explain(failure)),
    );
  }, [code]);

  if (code !== undefined && error === undefined) return <p class="quiet">Signing in…</p>;
  const submit = (event: Event) => {
    event.preventDefault();
    signIn(text.trim());
    if (code !== undefined) navigate('/', 'replace');
  };

  return (
    <main class="sign-in">
      <h1>Flotilla</h1>
      {error !== undefined && (
        <p class="problem" role="alert">
          {error}
        </p>
      )}
      {isSignOutUnconfirmed() && (
        <p class="problem" role="alert">
          This browser has forgotten its token, but the server did not confirm that the session has ended. To end all of the
          administrator’s sessions, run “flotilla delete secrets -n flotilla-dashboard -l flotilla.local/sign-in”.
        </p>
      )}
      <form onSubmit={submit}>
        <label>
          Token
          <input type="password" autocomplete="off" value={text} onInput={(event) => setText(event.currentTarget.value)} />
        </label>
        <button type="submit">Sign in</button>
      </form>
      <p class="quiet">
        “flotilla sign-in” prints a link that needs no token; “kubectl create token NAME” creates one with the permissions of a
        ServiceAccount.
      </p>
    </main>
  );
}
