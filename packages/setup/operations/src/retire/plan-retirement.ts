import { isReady, moveOf, type Node, operationAnnotations } from '@flotilla/api';
import { internalAddress, isRetired, olderMachine, retirement, runsFlotilla } from '../node-state.js';
import { type Plan, type Refusal, refuse, wait } from '../runner.js';
import type { RetireFacts, RetireRequest } from './facts.js';
import { basesOf, cordonOf, planEmptying } from './plan-emptying.js';
import { type RetireActions, step, when } from './steps.js';
import { canCopy, type Inventory, nodeOf, titles, type Volume } from './volumes.js';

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
  const cordon = cordonOf(node);
  const uncordons = node?.spec?.unschedulable === true && (facts.run.ownsCordon || cordon?.wasCordoned === false);
  const title = uncordons ? `Undo: uncordon ${name}` : `Undo: remove the mark on ${name}`;
  const steps =
    node !== undefined && (uncordons || cordon !== undefined)
      ? [step('uncordon', title, act.mark(node, null, uncordons ? { unschedulable: null } : {}, basesOf(node, facts)))]
      : [];
  return { kind: 'steps', steps, notes: movedFrom(name, facts).map(([volume, to]) => `${volume} has moved, and stays on ${to}`) };
}
