// What the proxies, the controllers and the scheduler tell each other about a node that nothing reaches.
import type { Node, Pod } from '../generated/types.js';
import { avoidanceCondition, avoidedNodes, currentProbeResult, probeConditions } from './node-probes.js';

/** The Node condition of a node that sends no heartbeats, and whose pods its peers cannot reach. Other nodes lack it. */
export const lostCondition = 'Lost';

export function isLost(node: Node | undefined): boolean {
  return node?.status?.conditions?.some(({ type, status }) => type === lostCondition && status === 'True') === true;
}

/** Marks an additional pod that serves while a replica is on a lost node. Its value is that replica's UID. */
export const substituteAnnotation = 'flotilla.local/substitute-for';

export function substitutedUid({ metadata }: Pod): string | undefined {
  return metadata.annotations?.[substituteAnnotation];
}

const recoveringPrefix = ' Recovering, and used again if that lasts: ';

/** The `AvoidingNodes` condition, which also names the avoided nodes that respond again. `silentNodes` parses it. */
export function avoidanceReport(
  avoided: readonly string[],
  recovering: readonly string[],
): ReturnType<typeof avoidanceCondition> {
  const condition = avoidanceCondition(avoided);
  if (recovering.length === 0) return condition;
  return { ...condition, message: `${condition.message}${recoveringPrefix}${recovering.join(', ')}.` };
}

/**
 * The nodes that this node avoids, and that do not respond now.
 * @returns undefined if it has no current result
 */
export function silentNodes(node: Node): readonly string[] | undefined {
  const message = currentProbeResult(node, probeConditions.avoidance)?.message ?? '';
  const recovering = message.split(recoveringPrefix)[1]?.slice(0, -1).split(', ') ?? [];
  return avoidedNodes(node)?.filter((name) => !recovering.includes(name));
}
