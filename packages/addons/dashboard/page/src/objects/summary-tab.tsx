import { api, type KubeObject } from '../api/api.ts';
import { isPods, type Resource } from '../api/resources.ts';
import { useLoad } from '../api/use-poll.ts';
import { EventList } from '../cluster/overview.tsx';
import { Why } from '../cluster/why.tsx';
import { Age } from '../shell/age-text.tsx';
import { Link, objectPath } from '../shell/routing.tsx';
import { NodeUsage, PodUsage } from '../usage/usage.tsx';
import { WorkloadUsage } from '../usage/workload-usage.tsx';
import { ContentSummary } from './content-summary.tsx';
import { timeOf } from './journey.ts';
import { Containers } from './pod-containers.tsx';
import { Ports } from './pod-ports.tsx';
import { PodStatus } from './pod-status.tsx';
import type { Relation } from './relations.ts';
import { useRelations } from './use-relations.ts';
import { WorkloadImages } from './workload-images.tsx';

const eventsEveryMs = 15_000;

interface SummaryProps {
  readonly resource: Resource;
  readonly object: KubeObject;
}

/** The Summary tab: an object's diagnosed problems, related objects, conditions and events. */
export function SummaryTab({ resource, object }: SummaryProps) {
  const { name, labels = {}, annotations = {}, creationTimestamp } = object.metadata;
  return (
    <div class="summary">
      {(object['spec'] ?? object['webhooks'] ?? object.metadata.deletionTimestamp) !== undefined && (
        <Why resource={resource} object={object} />
      )}
      <WorkloadImages object={object} />
      <WorkloadUsage resource={resource} object={object} />
      <RelationMap resource={resource} object={object} />
      {resource.plural === 'pods' && (
        <>
          <PodUsage pod={object} />
          <Containers pod={object} />
        </>
      )}
      <ContentSummary resource={resource} object={object} />
      {resource.plural === 'nodes' && <NodeUsage name={name} />}
      {['pods', 'services'].includes(resource.plural) && <Ports resource={resource} object={object} />}
      <Conditions object={object} />
      <section>
        <h2>Metadata</h2>
        <dl>
          <dt>Created</dt>
          <dd title={creationTimestamp}>
            <Age sinceMs={Date.parse(creationTimestamp ?? '')} /> ago
          </dd>
          <Pairs title="Labels" pairs={labels} />
          <Pairs title="Annotations" pairs={annotations} />
        </dl>
      </section>
      <Events object={object} />
    </div>
  );
}

function Pairs({ title, pairs }: { readonly title: string; readonly pairs: Readonly<Record<string, string>> }) {
  const entries = Object.entries(pairs).filter(([key]) => key !== 'kubectl.kubernetes.io/last-applied-configuration');
  if (entries.length === 0) return null;
  return (
    <>
      <dt>{title}</dt>
      <dd>
        {entries.map(([key, value]) => (
          <code key={key} title={value}>{`${key}=${value}`}</code>
        ))}
      </dd>
    </>
  );
}

function RelationMap({ resource, object }: SummaryProps) {
  const relations = useRelations(resource, object);
  if (relations === undefined || relations.before.length + relations.after.length === 0) return null;
  return (
    <section aria-label="Relations">
      <h2>Relations</h2>
      <div class="relations">
        <RelationColumn relations={relations.before} />
        <div class="here">
          <span class="kind">{resource.kind}</span> {object.metadata.name}
        </div>
        <RelationColumn relations={relations.after} />
      </div>
    </section>
  );
}

function RelationColumn({ relations }: { readonly relations: readonly Relation[] }) {
  if (relations.length === 0) return null;
  return (
    <ul>
      {relations.map(({ resource, namespace, name, how }) => (
        <li key={`${resource.plural}/${name}/${how}`}>
          <div>
            <Link to={objectPath(resource, namespace, name)}>
              <span class="kind">{resource.kind}</span> {name}
            </Link>
            {isPods(resource) && how !== 'owner' ? (
              <PodStatus pods={resource} namespace={namespace} name={name} />
            ) : (
              <span class="quiet">{how}</span>
            )}
          </div>
        </li>
      ))}
    </ul>
  );
}

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
  readonly message?: string;
  readonly lastTransitionTime?: string;
}

function Conditions({ object }: { readonly object: KubeObject }) {
  const conditions = (object['status']?.conditions ?? []) as Condition[];
  if (!Array.isArray(conditions) || conditions.length === 0) return null;
  return (
    <section>
      <h2>Conditions</h2>
      <table class="conditions">
        <tbody>
          {conditions.map(({ type, status, reason, message, lastTransitionTime }) => (
            <tr key={type}>
              <th scope="row">{type}</th>
              <td>{status}</td>
              <td>
                <Age sinceMs={Date.parse(lastTransitionTime ?? '')} />
              </td>
              <td>{[reason, message].filter(Boolean).join(': ')}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

function Events({ object: { metadata } }: { readonly object: KubeObject }) {
  const events = useEvents(metadata.namespace ?? 'default', metadata.uid, metadata.resourceVersion);
  if (events.length === 0) return null;
  return (
    <section>
      <h2>Events</h2>
      <EventList events={events} />
    </section>
  );
}

/** The events of one object, newest first. */
export function useEvents(namespace: string, uid: string, revision: string | undefined): readonly KubeObject[] {
  const path = `/api/v1/namespaces/${namespace}/events?fieldSelector=involvedObject.uid=${uid}`;
  const load = async (signal: AbortSignal) =>
    (await api<{ items: readonly KubeObject[] }>(path, { signal })).items.toSorted((a, b) => timeOf(b) - timeOf(a));
  // A change of the object probably comes with new events. The user may be allowed to read the object, but not those.
  return useLoad(path, load, eventsEveryMs, revision).value ?? [];
}
