import type { KubeObject } from '../api/api.ts';
import { countText, type Resource, resourceOf, resourceOfKind, titleOf } from '../api/resources.ts';
import { isConfined } from '../api/scope.ts';
import { usePoll } from '../api/use-poll.ts';
import { ApplicationsOverview } from '../applications/application-list.tsx';
import { timeOf } from '../objects/journey.ts';
import { Age } from '../shell/age-text.tsx';
import { NamespacePicker, selectedNamespace } from '../shell/namespace-picker.tsx';
import { Link, listPath, objectPath } from '../shell/routing.tsx';
import { useLiveTable } from '../tables/use-live-table.ts';
import { NodeUsage } from '../usage/usage.tsx';
import { ClusterMap } from './cluster-map.tsx';
import { ClusterProblems } from './why.tsx';

const counted: readonly (readonly [group: string, plural: string])[] = [
  ['', 'nodes'],
  ['', 'namespaces'],
  ['apps', 'deployments'],
  ['apps', 'statefulsets'],
  ['apps', 'daemonsets'],
  ['batch', 'jobs'],
  ['', 'pods'],
  ['', 'persistentvolumeclaims'],
];

/** Applications, problems with their causes, the map, resource usage and warnings. A user of some namespaces sees one of them. */
export function Overview() {
  const nodes = resourceOf('', 'nodes');
  const pods = resourceOf('', 'pods');
  const namespace = isConfined() ? selectedNamespace() : '';
  return (
    <section key={namespace} class="overview">
      <header class="bar">
        <h1>Overview</h1>
        {isConfined() && <NamespacePicker />}
        {counted
          .flatMap(([group, plural]) => resourceOf(group, plural) ?? [])
          .filter(({ namespaced }) => namespaced || !isConfined())
          .map((resource) => (
            <Count key={resource.plural} resource={resource} namespace={namespace} />
          ))}
      </header>
      <ApplicationsOverview namespace={namespace} />
      <div class="columns">
        <ClusterProblems namespace={namespace} />
        {nodes && pods && !isConfined() && <ClusterMap kinds={{ nodes, pods }} />}
      </div>
      <NodeUsage />
      <Warnings namespace={namespace} />
    </section>
  );
}

function Count({ resource, namespace }: { readonly resource: Resource; readonly namespace: string }) {
  const { loaded, rows } = useLiveTable(resource, namespace);
  if (!loaded.value || rows.size === 0) return null;
  return (
    <Link to={listPath(resource)} class="count">
      {countText(rows.size, resource.kind, titleOf(resource))}
    </Link>
  );
}

const warningsEveryMs = 15_000;
const warningsShown = 8;

/** Events are numerous and short-lived, so they are polled, not watched. */
function Warnings({ namespace }: { readonly namespace: string }) {
  const within = namespace && `/namespaces/${encodeURIComponent(namespace)}`;
  const path = `/k8s/api/v1${within}/events?fieldSelector=type=Warning&limit=500`;
  const { value } = usePoll<{ readonly items: readonly KubeObject[] }>(path, warningsEveryMs);
  const events = (value?.items ?? []).toSorted((a, b) => timeOf(b) - timeOf(a)).slice(0, warningsShown);
  if (events.length === 0) return null;
  return (
    <>
      <h2>Recent warnings</h2>
      <EventList events={events} />
    </>
  );
}

export function EventList({ events }: { readonly events: readonly KubeObject[] }) {
  return (
    <ul class="events">
      {events.map((event) => {
        const { kind = '', name = '', namespace, apiVersion = 'v1' } = event['involvedObject'] ?? {};
        const resource = resourceOfKind(apiVersion, kind);
        return (
          <li key={event.metadata.uid} class={event['type'] === 'Warning' ? 'wrong' : ''}>
            <time>
              <Age sinceMs={timeOf(event)} />
            </time>
            <b>{event['reason']}</b>
            <span>
              {resource === undefined ? (
                `${kind}/${name}`
              ) : (
                <Link to={objectPath(resource, namespace, name)}>{`${kind}/${name}`}</Link>
              )}{' '}
              {event['message']}
              {event['count'] > 1 && <span class="quiet">{` (${event['count']} times)`}</span>}
            </span>
          </li>
        );
      })}
    </ul>
  );
}
