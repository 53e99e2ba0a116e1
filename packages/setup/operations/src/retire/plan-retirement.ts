import {
  isMirror,
  isReady,
  jsonAnnotation,
  moveOf,
  type Node,
  operationAnnotations,
  type Persisted,
  type Pod,
  podIsTerminal,
} from '@flotilla/api';
import type { Host } from '@flotilla/cluster';
import { drainWaitMs, volumesPerMoveMax } from '../limits.js';
import { internalAddress, isRetired, olderMachine, retirement, runsFlotilla } from '../node-state.js';
import { firstWithRoom, type Room } from '../room.js';
import { type Plan, type PlannedStep, type Refusal, refuse, wait } from '../runner.js';
import { canCopy, type Inventory, isStandard, nodeOf, possibleTargets, usesVolume, type Volume, volumeTitle } from './volumes.js';

export interface RetireRequest {
  readonly node: string;
  /** The node that gets the volumes. */
  readonly to?: string | undefined;
  /** Accepts the loss of pods without a controller, and of access to volumes that cannot move. */
  readonly force: boolean;
}

export interface RetireFacts extends Inventory {
  /** The control plane that runs the command. */
  readonly self: string;
  /** Those on the retiring node. */
  readonly pods: readonly Persisted<Pod>[];
  /** `NODE/VOLUME` for each directory that a kubelet has confirmed. */
  readonly directories: ReadonlySet<string>;
  readonly members: readonly (Host & { readonly isReady: boolean })[];
  readonly endpoint: { readonly text: string; readonly addresses: readonly string[] };
  readonly apiServers: readonly string[];
  /** Where the node's volumes fit. Absent while some are held, because their copies are under way. */
  readonly room?: Room | undefined;
  readonly run: RunFacts;
}

/** What cannot be observed. Only one run knows it, so the next one holds and copies the volumes again. */
export interface RunFacts {
  readonly id: string;
  /** Whether this run or an unfinished one has seen the machine, so that its absence means success. */
  hasBegun: boolean;
  /** Whether release 0.5 cordoned the node, which leaves no trace of that. */
  readonly ownsCordon: boolean;
  nodeUid?: string | undefined;
  /** The pods from before the cordon. Later ones tolerate it, and would return after each eviction. */
  readonly earlierPods: Set<string>;
  readonly precopied: Set<string>;
  readonly copies: Map<string, (volume: Volume) => Volume>;
}

type Action = PlannedStep['run'];

/** Each fails or does nothing if its object is no longer as it was observed. */
export interface RetireActions {
  patch(node: Persisted<Node>, annotations: Readonly<Record<string, string | null>>, spec?: object): Action;
  /** Sets or removes the mark of the cordon, and deletes the bases that were sent ahead to the previous mark's target. */
  mark(
    node: Persisted<Node>,
    mark: string | null,
    spec: object,
    bases: readonly (readonly [volume: string, node: string])[],
  ): Action;
  precopy(volume: Volume, to: string): Action;
  evict(pods: readonly Persisted<Pod>[]): Action;
  hold(volumes: readonly Volume[], to: string): Action;
  release(volumes: readonly Volume[]): Action;
  copy(volume: Volume, to: string): Action;
  switchOver(volumes: readonly Volume[]): Action;
  removeMember(member: Host): Action;
  deleteNode(node: Persisted<Node>): Action;
}

/** The value of `retirement.cordon`. It keeps the target, because the pods that decided it are evicted before the move. */
type Cordon = { readonly wasCordoned: boolean; readonly to: string | undefined };

export const podName = ({ metadata }: Pod): string => `${metadata.namespace}/${metadata.name}`;
const controllerKind = ({ metadata }: Pod) => metadata.ownerReferences?.find(({ controller }) => controller)?.kind;
/** Static pods and those of DaemonSets would come back, so they run until the machine stops. */
export const needsEviction = (pod: Pod): boolean => !podIsTerminal(pod) && !isMirror(pod) && controllerKind(pod) !== 'DaemonSet';
export const lacksController = (pod: Pod): boolean => controllerKind(pod) === undefined;
const titles = (volumes: readonly Volume[]) => volumes.map(volumeTitle).join(', ');
const step = (id: string, title: string, run: Action): PlannedStep => ({ id, title, run, withinMs: drainWaitMs });
const when = (isDue: boolean, planned: PlannedStep) => (isDue ? [planned] : []);

/** Never plans `stop` while the only copy of a volume is on the node, unless the request gives that up. */
export function planRetirement(request: RetireRequest, facts: RetireFacts, act: RetireActions): Plan {
  const { node: name } = request;
  const node = facts.nodes.find(({ metadata }) => metadata.name === name);
  const member = facts.members.find((candidate) => candidate.name === name);
  const address = member?.address ?? (node && internalAddress(node));
  const held = facts.volumes.filter((volume) => moveOf(volume)?.from === name);
  const isCurrent = (volume: Volume) => {
    const { run, to } = moveOf(volume) ?? {};
    const target = facts.nodes.find(({ metadata }) => metadata.name === to);
    return run === facts.run.id && canCopy(target) && facts.directories.has(`${name}/${volume.metadata.name}`);
  };
  const release = when(!held.every(isCurrent), step('release', `Release ${titles(held)}`, act.release(held)));
  if (address === undefined && !facts.run.hasBegun) return refuse(`there is no node "${name}"`, 'see "kubectl get nodes"');
  const notes = [`${name} is retired, and still has its data`];
  if (address === undefined) return { kind: 'steps', steps: release, notes };
  // A member that is slow for a moment must not end a long copy. The checks apply again before the machine stops.
  const refusal = held.length > 0 && release.length === 0 ? undefined : checkCluster(name, address, node, facts);
  if (refusal !== undefined) return refusal;
  const leave = member === undefined ? [] : [step('remove-member', 'Remove its store member', act.removeMember(member))];
  if (node === undefined) return { kind: 'steps', steps: [...release, ...leave] };
  const emptying = planEmptying(request, node, release.length > 0 ? [] : held, facts, act);
  if (emptying.kind === 'refuse') return emptying;
  const hasStopped = node.metadata.annotations?.[retirement.state] === 'stopped';
  const isRunning = (isReady(node) && runsFlotilla(node) && !hasStopped) || facts.apiServers.includes(address);
  const moved = JSON.stringify(
    Object.fromEntries(movedFrom(name, facts).filter(([volume, to]) => facts.directories.has(`${to}/${volume}`))),
  );
  const steps = [
    ...release,
    ...emptying.steps,
    ...when(
      !isRetired(node),
      step('stop', `Stop ${name}`, act.patch(node, { [retirement.state]: 'true', [retirement.moved]: moved })),
    ),
    ...when(
      isRunning,
      step('await-stop', `Wait until ${name} has stopped`, () => wait(`${name} to stop`)),
    ),
    ...leave,
    step('delete-node', 'Delete its Node', act.deleteNode(node)),
  ];
  const mayReturn = isRetired(node) && !isRunning && !hasStopped;
  const warning = mayReturn ? [`${name} has not confirmed that it has stopped; keep it off, or it registers again`] : [];
  return { kind: 'steps', steps, warnings: [...(emptying.warnings ?? []), ...warning] };
}

function checkCluster(name: string, address: string, node: Node | undefined, facts: RetireFacts): Refusal | undefined {
  const { self, nodes, members, endpoint } = facts;
  if (self === name) return refuse(`run this command on a control plane other than ${name}`, 'if there is none, join one first');
  if (nodes.some((candidate) => candidate.metadata.name === self && isRetired(candidate)))
    return refuse(`${self} is being retired itself`, 'run this command on another control plane');
  const ownAddresses = [address, ...(node?.status?.addresses ?? []).map((entry) => entry.address)];
  if (!isRetired(node) && endpoint.addresses.every((candidate) => ownAddresses.includes(candidate)))
    return refuse(`cannot retire ${name}: it is the API endpoint ${endpoint.text}`, 'run "flotilla change endpoint" first');
  const remaining = members.filter((member) => member.address !== address);
  const down = remaining.filter((member) => !member.isReady).map((member) => member.address);
  if (remaining.length < members.length && 2 * down.length >= remaining.length)
    return refuse(
      `cannot retire ${name}: the store would lose its quorum`,
      `first start or retire the members at ${down.join(', ')}`,
    );
  return olderMachine(node !== undefined && isReady(node) ? [node] : []);
}

/** Takes the pods and volumes off the node. The volumes of a batch all go to one node, because a pod may need several. */
function planEmptying(
  { node: name, to: wanted, force }: RetireRequest,
  node: Persisted<Node>,
  held: readonly Volume[],
  facts: RetireFacts,
  act: RetireActions,
): Plan {
  const { pods, directories, run } = facts;
  const own = facts.volumes.filter((volume) => nodeOf(volume, facts.nodes) === name);
  const movable = own.filter((volume) => isStandard(volume) && directories.has(`${name}/${volume.metadata.name}`));
  const isRunning = isReady(node) && !isRetired(node);
  const obstacle = (volume: Volume) => {
    if (!isRunning) return isRetired(node) ? 'the node has been stopped' : 'the node is not ready';
    return isStandard(volume) ? 'the node does not have its directory' : 'it is not a standard volume';
  };
  const losses = [
    ...own
      .filter((volume) => !movable.includes(volume))
      .map((volume) => `the volume ${volumeTitle(volume)} cannot move, because ${obstacle(volume)}`),
    ...pods
      .filter((pod) => needsEviction(pod) && lacksController(pod) && !isRetired(node))
      .map((pod) => `the pod ${podName(pod)} has no controller that would recreate it`),
  ];
  if (losses.length > 0 && !force)
    return refuse(
      `cannot retire ${name}:\n  ${losses.join('\n  ')}`,
      isRunning
        ? 'move these yourself, or give them up with --force'
        : `start it, or restore them with "flotilla replace ${name}", or give them up with --force`,
    );
  if (!isRunning) return { kind: 'steps', steps: [], warnings: losses };
  const cordon = jsonAnnotation<Cordon>(node, retirement.cordon);
  const batch = held.length > 0 ? held : movable.slice(0, volumesPerMoveMax);
  const users = pods.filter((pod) => !podIsTerminal(pod) && batch.some((volume) => usesVolume(pod, volume)));
  const targets = possibleTargets(name, { wanted, preferred: cordon?.to }, users.filter(needsEviction), facts);
  const to = (held[0] && moveOf(held[0])?.to) ?? firstWithRoom(targets, facts.room, titles(movable));
  if (typeof to === 'object') return to;
  if (batch.length > 0 && to === undefined)
    return wanted === undefined
      ? refuse(`no other ready node accepts the pods of ${titles(batch)}`, 'join one, or choose one with --to')
      : refuse(`--to: "${wanted}" is not another ready node with Flotilla's kubelet`, 'see "kubectl get nodes"');
  const isCordoned = node.spec?.unschedulable === true;
  const wasCordoned = isCordoned && (cordon?.wasCordoned ?? !run.ownsCordon);
  const mark = JSON.stringify({ wasCordoned, to } satisfies Cordon);
  const hasNewTarget = batch.length > 0 && cordon?.to !== to;
  const drained = pods.filter((pod) => needsEviction(pod) && run.earlierPods.has(pod.metadata.uid));
  const stayers = users.filter((pod) => !drained.includes(pod));
  const isCopied = ({ metadata }: Volume) =>
    held.length > 0 && run.copies.has(metadata.name) && directories.has(`${to}/${metadata.name}`);
  const isInUse = (volume: Volume) =>
    users.some((pod) => pod.metadata.deletionTimestamp === undefined && usesVolume(pod, volume));
  const unsent = held.length > 0 ? [] : batch.filter((volume) => isInUse(volume) && !run.precopied.has(volume.metadata.name));
  const steps = [
    ...when(
      !isCordoned || cordon === undefined || hasNewTarget,
      step('cordon', `Cordon ${name}`, act.mark(node, mark, { unschedulable: true }, hasNewTarget ? basesOf(own, cordon) : [])),
    ),
    ...unsent.map((volume) =>
      step('precopy', `Copy to ${to} while its pods run: ${volumeTitle(volume)}`, act.precopy(volume, to ?? '')),
    ),
    ...when(drained.length > 0, step('evict', 'Evict its pods', act.evict(drained))),
    ...when(batch.length > held.length, step('hold', `Keep new pods off ${titles(batch)}`, act.hold(batch, to ?? ''))),
    ...when(stayers.length > 0, step('evict-users', 'Evict the other pods of those volumes', act.evict(stayers))),
    ...batch.flatMap((volume) =>
      when(!isCopied(volume), step('copy', `Move to ${to}: ${volumeTitle(volume)}`, act.copy(volume, to ?? ''))),
    ),
    ...when(batch.length > 0, step('switch', `Use the copies on ${to}`, act.switchOver(batch))),
  ];
  return { kind: 'steps', steps, warnings: losses };
}

function basesOf(volumes: readonly Volume[], cordon: Partial<Cordon> | undefined) {
  return volumes.flatMap(({ metadata }) => (cordon?.to === undefined ? [] : [[metadata.name, cordon.to] as const]));
}

/** The volumes that have moved away from a node, each with the node that has it now. */
export function movedFrom(name: string, { nodes, volumes }: Inventory): readonly (readonly [volume: string, node: string])[] {
  return volumes.flatMap((volume) => {
    const now = volume.metadata.annotations?.[operationAnnotations.movedFrom] === name ? nodeOf(volume, nodes) : undefined;
    return now === undefined || now === name ? [] : [[volume.metadata.name, now] as const];
  });
}

/** Lets the pods run again. A volume that has moved stays where it is, because its old copy is outdated. */
export function planCallingOff(name: string, facts: Inventory & Pick<RetireFacts, 'run'>, act: RetireActions): Plan {
  const node = facts.nodes.find(({ metadata }) => metadata.name === name);
  const held = facts.volumes.filter((volume) => moveOf(volume)?.from === name);
  if (held.length > 0) return { kind: 'steps', steps: [step('release', `Undo: release ${titles(held)}`, act.release(held))] };
  if (isRetired(node)) return refuse(`${name} has been told to stop for good`, `run "flotilla retire ${name}" again to finish`);
  const cordon = jsonAnnotation<Cordon>(node, retirement.cordon);
  const uncordons = node?.spec?.unschedulable === true && (facts.run.ownsCordon || cordon?.wasCordoned === false);
  const title = uncordons ? `Undo: uncordon ${name}` : `Undo: remove the mark on ${name}`;
  const own = facts.volumes.filter((volume) => nodeOf(volume, facts.nodes) === name);
  const steps =
    node !== undefined && (uncordons || cordon !== undefined)
      ? [step('uncordon', title, act.mark(node, null, uncordons ? { unschedulable: null } : {}, basesOf(own, cordon)))]
      : [];
  return { kind: 'steps', steps, notes: movedFrom(name, facts).map(([volume, to]) => `${volume} has moved, and stays on ${to}`) };
}
