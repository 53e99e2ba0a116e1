import { useEffect } from 'preact/hooks';
import { type Resource, resourceOf, resources, titleOf } from '../api/resources.ts';
import { isConfined } from '../api/scope.ts';
import { usePoll } from '../api/use-poll.ts';
import { withSelectedTime } from '../history/moment.tsx';
import { namespaceQuery } from './namespace-picker.tsx';
import { currentUrl, Link, listPath } from './routing.tsx';

const clusterNameEveryMs = 30_000;

/** The most used kinds. All others are listed below them, by API group. */
const sections: Readonly<Record<string, readonly (readonly [group: string, plural: string])[]>> = {
  Workloads: [
    ['', 'pods'],
    ['apps', 'deployments'],
    ['apps', 'statefulsets'],
    ['apps', 'daemonsets'],
    ['batch', 'jobs'],
    ['batch', 'cronjobs'],
  ],
  Network: [
    ['', 'services'],
    ['networking.k8s.io', 'ingresses'],
    ['networking.k8s.io', 'networkpolicies'],
  ],
  'Configuration and storage': [
    ['', 'configmaps'],
    ['', 'secrets'],
    ['', 'persistentvolumeclaims'],
    ['', 'persistentvolumes'],
  ],
  Cluster: [
    ['', 'nodes'],
    ['', 'namespaces'],
    ['', 'events'],
  ],
};

/**
 * The navigation sidebar.
 * @param isOpen whether it is expanded on narrow screens, where it collapses into a menu
 */
export function Navigation({ isOpen }: { readonly isOpen: boolean }) {
  // A user of some namespaces finds the kinds of the whole cluster only under "All resources".
  const isDaily = ([group, plural]: readonly [string, string]) => !isConfined() || resourceOf(group, plural)?.namespaced;
  const daily = Object.values(sections).flat().filter(isDaily);
  const rest = resources.value.filter(({ group, plural }) => !daily.some(([g, p]) => g === group && p === plural));
  const groups = [...new Set(rest.map(({ group }) => group))].sort();
  const isOnChanges = currentUrl.value.pathname === '/changes';

  return (
    <nav class={isOpen ? 'side open' : 'side'} aria-label="Main">
      <Link to="/" class="brand">
        Flotilla
      </Link>
      <ClusterName />
      <Link to="/" current={currentUrl.value.pathname === '/'}>
        Overview
      </Link>
      <Link to={`/applications${namespaceQuery()}`} current={currentUrl.value.pathname.startsWith('/applications')}>
        Applications
      </Link>
      <Link to={`/changes${isOnChanges ? currentUrl.value.search : ''}`} current={isOnChanges}>
        Changes
      </Link>
      {Object.entries(sections).map(([title, kinds]) => (
        <section key={title}>
          <h2>{title}</h2>
          <Kinds resources={kinds.filter(isDaily).flatMap(([group, plural]) => resourceOf(group, plural) ?? [])} />
        </section>
      ))}
      <section hidden={isConfined()}>
        <h2>Internals</h2>
        <ul>
          <li>
            <Link to="/raft" current={currentUrl.value.pathname === '/raft'}>
              Raft
            </Link>
          </li>
          <li>
            <Link to="/lab" current={currentUrl.value.pathname === '/lab'}>
              Fault lab
            </Link>
          </li>
        </ul>
      </section>
      <details>
        <summary>All resources</summary>
        {groups.map((group) => (
          <section key={group}>
            <h2>{group || 'core'}</h2>
            <Kinds resources={rest.filter((one) => one.group === group)} />
          </section>
        ))}
      </details>
    </nav>
  );
}

/** Also puts the name into the tab's title, so that the tabs of several clusters differ. */
function ClusterName() {
  const name = usePoll<{ readonly name: string }>('/cluster', clusterNameEveryMs).value?.name;
  useEffect(() => {
    if (name !== undefined) document.title = `${name} · Flotilla`;
  }, [name]);
  return <p class="cluster-name quiet">{name !== undefined && `Cluster ${name}`}</p>;
}

function Kinds({ resources: shown }: { readonly resources: readonly Resource[] }) {
  return (
    <ul>
      {shown.map((resource) => (
        <li key={resource.plural}>
          <Link
            to={withSelectedTime(listPath(resource, namespaceQuery()))}
            current={currentUrl.value.pathname === listPath(resource)}
          >
            {titleOf(resource)
              .split(/(?<=[a-z])(?=[A-Z])/)
              .map((word) => [word, <wbr key={word} />])}
          </Link>
        </li>
      ))}
    </ul>
  );
}
