import { useRef } from 'preact/hooks';
import { ApiError, api, type KubeObject } from '../api/api.ts';
import { apiPath, isPods, type Resource } from '../api/resources.ts';
import { useLoad } from '../api/use-poll.ts';
import { MissingObject } from '../history/missing-object.tsx';
import { drafts } from '../shell/drafts.ts';
import { namespaceQuery } from '../shell/namespace-picker.tsx';
import { currentUrl, Link, listPath, objectPath } from '../shell/routing.tsx';
import { useLiveTable } from '../tables/use-live-table.ts';
import { YamlTab } from '../yaml/yaml-tab.tsx';
import { ActionBar } from './action-bar.tsx';
import { JourneyTab } from './journey-tab.tsx';
import { LogsTab } from './logs-tab.tsx';
import { PodStatus } from './pod-status.tsx';
import { RevisionsTab } from './revisions-tab.tsx';
import { SecretTab } from './secret-tab.tsx';
import { SummaryTab } from './summary-tab.tsx';
import { TerminalTab } from './terminal-tab.tsx';

interface ObjectViewProps {
  readonly resource: Resource;
  readonly namespace: string | undefined;
  readonly name: string;
}

/** Resources that get a Logs tab with the combined logs of their pods. */
const withPods: readonly string[] = ['deployments', 'statefulsets', 'daemonsets', 'replicasets', 'jobs', 'services'];

/** The tabs that keep their state, and the cursor, when their object is replaced. */
const editors: readonly string[] = ['yaml', 'values'];

const unwatchedEveryMs = 15_000;

function tabsOf({ group, plural }: Resource): readonly (readonly [id: string, label: string])[] {
  const tabs: [id: string, label: string][] = [['', 'Summary']];
  if (group === '' && plural === 'secrets') tabs.push(['values', 'Values']);
  tabs.push(['yaml', 'YAML']);
  if (plural === 'pods' || withPods.includes(plural)) tabs.push(['logs', 'Logs']);
  if (group === 'apps' && plural === 'deployments') tabs.push(['revisions', 'Revisions']);
  if (plural === 'pods') tabs.push(['terminal', 'Terminal'], ['journey', 'Journey']);
  return tabs;
}

export function ObjectView({ resource, namespace, name }: ObjectViewProps) {
  const { object: found, error, reload } = useObject({ resource, namespace, name });
  const [tab = ''] = tabsOf(resource).find(([id]) => id === currentUrl.value.searchParams.get('tab')) ?? [];
  // The cast is safe, because the editors of this view store their object there.
  const object = found ?? (drafts.value.get(objectPath(resource, namespace, name, tab))?.base as KubeObject | undefined);
  const isTerminating = object?.metadata.deletionTimestamp !== undefined;
  const isMissing = error instanceof ApiError && error.code === 404;
  // A terminal stays, hidden, behind the other tabs of its pod, because its shell ends with it.
  const terminalUid = useRef<string>(undefined);
  if (tab === 'terminal') terminalUid.current = found?.metadata.uid;

  return (
    <section class="object">
      <header class="bar">
        <h1>
          <Link to={listPath(resource, namespaceQuery())}>{resource.kind}</Link> {name}
        </h1>
        {namespace !== undefined && <Link to={listPath(resource, `?ns=${encodeURIComponent(namespace)}`)}>{namespace}</Link>}
        {isTerminating && <span class="problem">Terminating</span>}
        {!isTerminating && isPods(resource) && <PodStatus pods={resource} namespace={namespace} name={name} />}
        {found !== undefined && <ActionBar resource={resource} object={found} reload={reload} />}
      </header>
      <nav class="tabs" aria-label="Views of this object">
        {tabsOf(resource).map(([id, label]) => (
          <Link key={id} to={objectPath(resource, namespace, name, id)} current={id === tab}>
            {label}
          </Link>
        ))}
      </nav>
      {isMissing && <MissingObject resource={resource} namespace={namespace} name={name} />}
      {error !== undefined && !isMissing && <p class="problem">{error.message}</p>}
      {object === undefined && error === undefined && <p class="quiet">Loading…</p>}
      {found !== undefined && found.metadata.uid === terminalUid.current && (
        <TerminalTab key={found.metadata.uid} pod={found} isShown={tab === 'terminal'} />
      )}
      {object !== undefined && tab !== 'terminal' && (
        <Tab
          key={editors.includes(tab) ? tab : `${object.metadata.uid} ${tab}`}
          tab={tab}
          resource={resource}
          object={object}
          reload={reload}
        />
      )}
    </section>
  );
}

interface TabProps {
  readonly tab: string;
  readonly resource: Resource;
  readonly object: KubeObject;
  readonly reload: () => void;
}

function Tab({ tab, resource, object, reload }: TabProps) {
  switch (tab) {
    case 'yaml':
      return <YamlTab resource={resource} object={object} reload={reload} />;
    case 'logs':
      return <LogsTab resource={resource} object={object} />;
    case 'revisions':
      return <RevisionsTab resource={resource} object={object} />;
    case 'values':
      return <SecretTab resource={resource} object={object} reload={reload} />;
    case 'journey':
      return <JourneyTab pod={object} />;
    default:
      return <SummaryTab resource={resource} object={object} />;
  }
}

/** The object as it is now: it is read again whenever its row in the kind's table changes. */
function useObject({ resource, namespace, name }: ObjectViewProps) {
  const table = useLiveTable(resource, namespace);
  const row = [...table.rows.values()].find(({ object: { metadata } }) => metadata.name === name);
  const revision = row?.object.metadata.resourceVersion;
  const path = apiPath(resource, namespace, name);
  const everyMs = table.error.value === undefined ? Infinity : unwatchedEveryMs;
  // The row of a deleted object has no revision, and neither has one that is not loaded yet.
  const seen = `${revision} ${table.loaded.value} ${everyMs}`;
  const { value: object, error, refresh: reload } = useLoad(path, (signal) => api(path, { signal }), everyMs, seen);
  return { object, error, reload };
}
