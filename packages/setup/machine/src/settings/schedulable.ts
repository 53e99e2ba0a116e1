import { type Node, resourceTypes } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { retryLostRaces } from '@flotilla/cluster';
import { controlPlaneLabel } from '@flotilla/operations';

const taint = { key: controlPlaneLabel, effect: 'NoSchedule' } as const;
const isTheTaint = ({ key, effect }: { readonly key: string; readonly effect: string }) =>
  key === taint.key && effect === taint.effect;

export function isSchedulable({ spec }: Node): boolean {
  return spec?.taints?.some(isTheTaint) !== true;
}

/** Removes or adds the taint of a control plane, and keeps its other taints. */
export async function setSchedulable(client: ApiClient, name: string, isWanted: boolean): Promise<void> {
  const nodes = client.resource(resourceTypes.nodes);
  await retryLostRaces(async () => {
    const node = await nodes.get(name);
    if (isSchedulable(node) === isWanted) return;
    const others = (node.spec?.taints ?? []).filter((other) => !isTheTaint(other));
    const { resourceVersion } = node.metadata;
    await nodes.patch(
      name,
      { metadata: { resourceVersion }, spec: { taints: isWanted ? others : [...others, taint] } },
      { type: 'merge' },
    );
  });
}
