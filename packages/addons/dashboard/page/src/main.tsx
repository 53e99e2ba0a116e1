import { render } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { loadResources, resourceOf, resources } from './api/resources.ts';
import { loadScope, scope } from './api/scope.ts';
import { signOut, token } from './api/session.ts';
import { isDenied, useLoad, usePoll } from './api/use-poll.ts';
import { Applications } from './applications/application-list.tsx';
import { LabView } from './cluster/lab-view.tsx';
import { Overview } from './cluster/overview.tsx';
import { RaftView } from './cluster/raft-view.tsx';
import { ChangesView } from './history/changes-view.tsx';
import { selectedTime } from './history/moment.tsx';
import { PastObject } from './history/past-object.tsx';
import { ObjectView } from './objects/object-view.tsx';
import { OpenPort } from './objects/pod-ports.tsx';
import { ignoreSecondClick } from './shell/double-click.ts';
import { useReloadForCode } from './shell/lost-code.ts';
import { namespaceQuery } from './shell/namespace-picker.tsx';
import { Navigation } from './shell/navigation.tsx';
import { currentUrl, Link, pathParts } from './shell/routing.tsx';
import { Search } from './shell/search.tsx';
import { SessionNotice, SignIn } from './shell/sign-in.tsx';
import { StaleBanner } from './shell/stale-banner.tsx';
import { theme, themes } from './shell/theme.ts';
import { UnsavedEdits } from './shell/unsaved-edits.tsx';
import { ListView } from './tables/list-view.tsx';
import { CreateView } from './yaml/create-view.tsx';

const connectionEveryMs = 5_000;

function App() {
  const isSignedIn = token.value !== undefined && !currentUrl.value.pathname.startsWith('/login/');
  const heartbeat = usePoll(isSignedIn ? '/k8s/version' : undefined, connectionEveryMs);
  const isConnected = heartbeat.error === undefined || isDenied(heartbeat.error);

  useReloadForCode(isConnected);

  const session = isSignedIn ? 'session' : undefined;
  const discovery = useLoad(session, loadResources, Infinity, isConnected);
  const scoping = useLoad(session, loadScope, Infinity, isConnected);

  const [isMenuOpen, setMenuOpen] = useState(false);
  useEffect(() => setMenuOpen(false), [currentUrl.value.pathname]);

  if (!isSignedIn) return <SignIn />;
  return (
    <>
      <header class="top">
        <button type="button" class="menu" aria-expanded={isMenuOpen} onClick={() => setMenuOpen(!isMenuOpen)}>
          Menu
        </button>
        <Search />
        <Link to={`/create${namespaceQuery()}`} class="create">
          Create
        </Link>
        <ThemeChoice />
        <button type="button" onClick={signOut}>
          Sign out
        </button>
      </header>
      <Navigation isOpen={isMenuOpen} />
      <main id="main">
        <SessionNotice />
        <StaleBanner isConnected={isConnected} />
        <UnsavedEdits />
        <View error={discovery.error ?? scoping.error} />
      </main>
    </>
  );
}

function ThemeChoice() {
  return (
    <select
      aria-label="Theme"
      onChange={(event) => {
        theme.value = themes[event.currentTarget.selectedIndex] ?? 'system';
      }}
    >
      {themes.map((name) => (
        <option key={name} selected={name === theme.value}>
          {{ system: 'Auto theme', light: 'Light theme', dark: 'Dark theme' }[name]}
        </option>
      ))}
    </select>
  );
}

/** @param error why the kinds or the user's namespaces are not loaded. Those of an earlier visit do as well. */
function View({ error }: { readonly error: Error | undefined }) {
  const parts = pathParts();
  if (parts === undefined) return <p class="problem">Page not found.</p>;
  const [view, group = '', , plural = '', namespace, name = ''] = parts;
  if (resources.value.length === 0 || scope.value === undefined)
    return error === undefined ? (
      <p class="quiet">Loading…</p>
    ) : (
      <p class="problem">{`Cannot load the cluster, retrying: ${error.message}`}</p>
    );
  if (view === '') return <Overview />;
  if (view === 'create') return <CreateView />;
  if (view === 'applications') return <Applications />;
  if (view === 'raft') return <RaftView />;
  if (view === 'changes') return <ChangesView />;
  if (view === 'lab') return <LabView />;
  if (view === 'open') return <OpenPort />;
  const resource = resourceOf(group === 'core' ? '' : group, plural);
  if (resource === undefined)
    return <p class="problem">{plural === '' ? 'Page not found.' : `The API has no resource type "${plural}".`}</p>;
  if (view === 'list') return <ListView key={`${group}/${plural}`} resource={resource} />;
  const object = { resource, name, namespace: namespace === '-' ? undefined : namespace };
  const key = `${group}/${plural}/${namespace}/${name}`;
  const atMs = selectedTime();
  return atMs === undefined ? <ObjectView key={key} {...object} /> : <PastObject key={key} {...object} atMs={atMs} />;
}

addEventListener('click', ignoreSecondClick, { capture: true });
const root = document.getElementById('app');
if (root !== null) render(<App />, root);
