import type { Node, Pod } from '@flotilla/api';
import { tolerates } from '@flotilla/controller-kit';
import { nodeStartsToPass } from '../../framework/cluster-event.js';
import type { Plugin } from '../../framework/plugin.js';

const rejection = { reasons: ['node(s) were unschedulable'], unresolvable: true };
const taint = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' } as const;

/** Keeps pods off cordoned nodes. */
export const nodeUnschedulable: Plugin = {
  name: 'NodeUnschedulable',
  shape: ({ pod }) => pod.spec.tolerations,
  wakes: (event, { pod }) => nodeStartsToPass(event, (node) => isOpen(node, pod)),
  filter: (_state, { pod }, { node }) => (node !== undefined && isOpen(node, pod) ? undefined : rejection),
};

function isOpen(node: Node, pod: Pod): boolean {
  return node.spec?.unschedulable !== true || (pod.spec.tolerations ?? []).some((toleration) => tolerates(toleration, taint));
}
