import type { Report } from '@flotilla/why';
import type { ComponentChildren } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { countText, type Resource } from '../api/resources.ts';
import { polledElsewhere, usePoll } from '../api/use-poll.ts';
import { useLiveTable } from '../tables/use-live-table.ts';
import { type Lab, UndoButton, undoText, useLab } from './lab.tsx';
import { type Capacity, HostCard, NodeCard, Pods } from './map-cards.tsx';
import { type LabProcess, type MapNode, placePods, podStates, processesByHost } from './map-model.ts';
import type { Member } from './raft-changes.ts';

/** Above this many nodes, the map draws each node as a small tile, and only the selected node as a detailed card. */
const cardsMax = 12;
const capacityEveryMs = 5_000;
const membersEveryMs = 1_500;

/** A live map of the load balancer, control planes and nodes, with fault injection controls where they are available. */
export function ClusterMap({ kinds }: { readonly kinds: { readonly nodes: Resource; readonly pods: Resource } }) {
  const lab = useLab();
  const members = usePoll<readonly Member[]>(lab.isUnavailable ? '/raft/members' : undefined, membersEveryMs).value ?? [];
  const capacity = usePoll<Readonly<Record<string, Capacity>>>('/capacity', capacityEveryMs).value ?? {};
  const nodeTable = useLiveTable(kinds.nodes);
  const podTable = useLiveTable(kinds.pods);
  // The overview polls this for its Problems. A second diagnosis of the whole cluster would double that load.
  const findings = polledElsewhere<Report>('/findings')?.findings;
  const { nodes, unscheduled } = useMemo(
    () => placePods(nodeTable, podTable, findings),
    [nodeTable.version.value, podTable.version.value, findings],
  );
  const [selected, select] = useState<string>();
  const [filter, setFilter] = useState('');

  const byHost = processesByHost(lab.processes ?? []);
  const isCompact = nodes.length > cardsMax;
  const matching = nodes.filter(({ name, status }) => `${name} ${status}`.toLowerCase().includes(filter.toLowerCase()));
  const carded = isCompact ? nodes.filter(({ name }) => name === selected) : nodes;
  const errors = [...new Set([lab.error, nodeTable.error.value, podTable.error.value])].filter((error) => error !== undefined);
  // The role "view" does not include nodes.
  if (nodeTable.isForbidden) return null;

  return (
    <section class="cluster-map" aria-label="Cluster map">
      <header class="bar">
        <h2>Cluster map</h2>
        {lab.processes !== undefined && (
          <>
            <span class="kind">Select a process to kill, pause or stop it.</span>
            <UndoButton lab={lab} />
          </>
        )}
      </header>
      {lab.processes !== undefined && lab.error === undefined && <p class="kind">{undoText}</p>}
      {errors.map((error) => (
        <p key={error} class="problem">
          {error}
        </p>
      ))}
      <HostTiers lab={lab} />
      {members.length > 0 && <StoreTier lab={lab} members={members} />}
      <Tier title="Nodes">
        {nodes.length === 0 && errors.length === 0 && (
          <p class="quiet">{nodeTable.loaded.value ? 'No nodes have joined.' : 'Loading…'}</p>
        )}
        {isCompact && (
          <div class="tiles">
            <input
              type="search"
              aria-label="Filter nodes"
              placeholder="Filter: name, NotReady"
              value={filter}
              onInput={(event) => setFilter(event.currentTarget.value)}
            />
            <div>
              {matching.map((node) => (
                <Tile key={node.name} node={node} isSelected={node.name === selected} select={select} />
              ))}
            </div>
          </div>
        )}
        {carded.map((node) => (
          <NodeCard
            key={node.name}
            lab={lab}
            node={node}
            kinds={kinds}
            processes={byHost.get(node.name) ?? []}
            capacity={Object.hasOwn(capacity, node.name) ? capacity[node.name] : undefined}
          />
        ))}
      </Tier>
      {nodeTable.loaded.value && unscheduled.length > 0 && (
        <section class="unscheduled" aria-label="Unscheduled pods">
          <span class="kind">Unscheduled</span>
          <Pods pods={unscheduled} resource={kinds.pods} filter="Pending" />
        </section>
      )}
      <p class="legend kind">
        {podStates.map((state) => (
          <span key={state}>
            <i class={`pod ${state}`} /> {state}
          </span>
        ))}
      </p>
    </section>
  );
}

/** The hosts of load balancers and control planes, as far as the fault lab knows them. */
function HostTiers({ lab }: { readonly lab: Lab }) {
  const byHost = processesByHost(lab.processes ?? []);
  const runs = (processes: readonly LabProcess[], wanted: string) => processes.some(({ component }) => component === wanted);
  const hostCards = (belongs: (processes: readonly LabProcess[]) => boolean) =>
    [...byHost].flatMap(([name, processes]) =>
      belongs(processes) ? <HostCard key={name} lab={lab} name={name} processes={processes} /> : [],
    );
  const controlPlanes = hostCards((processes) => runs(processes, 'apiserver'));
  // Select only dedicated load balancer hosts. The host that forwards a local cluster's published ports is
  // not part of the cluster, so only the fault lab view lists it.
  const entry = hostCards(
    (processes) => runs(processes, 'loadbalancer') && !runs(processes, 'apiserver') && !runs(processes, 'kubelet'),
  );

  return (
    <>
      {lab.processes === undefined && !lab.isUnavailable && lab.error === undefined && (
        <Tier title="Control planes">
          <p class="quiet">Loading…</p>
        </Tier>
      )}
      {entry.length > 0 && <Tier title="Load balancer">{entry}</Tier>}
      {controlPlanes.length > 0 && <Tier title="Control planes">{controlPlanes}</Tier>}
    </>
  );
}

function StoreTier({ lab, members }: { readonly lab: Lab; readonly members: readonly Member[] }) {
  return (
    <Tier title="Store members">
      {members.map(({ address, name = address, state }) => (
        <HostCard key={address} lab={lab} name={name} processes={[]} status={state === undefined ? 'unreachable' : undefined}>
          {state?.role === 'leader' ? <span class="process raft-leader">Raft leader</span> : state?.role}
        </HostCard>
      ))}
    </Tier>
  );
}

function Tier({ title, children }: { readonly title: string; readonly children: ComponentChildren }) {
  return (
    <section class="tier" aria-label={title}>
      <span class="kind">{title}</span>
      <div>{children}</div>
    </section>
  );
}

function Tile({
  node,
  isSelected,
  select,
}: {
  readonly node: MapNode;
  readonly isSelected: boolean;
  readonly select: (name: string) => void;
}) {
  const { name, status, isReady, pods, failing } = node;
  const label = `${name}: ${status}, ${countText(pods.length, 'pod')}${failing > 0 ? `, ${failing} failing` : ''}`;
  const podsClass = failing > 0 ? 'degraded' : '';
  return (
    <button
      type="button"
      class={`tile ${isReady ? podsClass : 'down'}`}
      title={label}
      aria-label={label}
      aria-pressed={isSelected}
      onClick={() => select(name)}
    >
      {isReady ? pods.length : '!'}
    </button>
  );
}
