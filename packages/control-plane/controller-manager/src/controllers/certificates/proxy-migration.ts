import { type ClusterRoleBinding, equalJson, isControlPlane, type Node, proxyIdentity, resourceTypes } from '@flotilla/api';
import { done, matching } from '@flotilla/controller-kit';
import type { Controller } from '../../controller.js';
import { unlessNotFound } from '../../shared/not-found.js';
import { nodeUserPrefix } from './serving-names.js';

const name = 'proxy-identity-migration-controller';

/**
 * The legacy ClusterRoleBindings that older `flotilla init` versions created for proxies that use their
 * node's credentials.
 */
const servicesBinding = 'flotilla:node-proxier';
const podsBinding = 'flotilla:node-network-policies';
const legacyBindings = [servicesBinding, podsBinding];

type Subjects = NonNullable<ClusterRoleBinding['subjects']>;

/** Revokes the proxy's permissions from node identities as the nodes are upgraded. */
export const proxyMigrationController: Controller = {
  name,
  start({ client, informers, newController }) {
    const bindings = informers.informer(resourceTypes.clusterRoleBindings);
    const nodes = informers.informer(resourceTypes.nodes);
    const resource = client.resource(resourceTypes.clusterRoleBindings);
    return newController(name, { workers: 1 })
      .for(
        bindings,
        matching(({ metadata }) => legacyBindings.includes(metadata.name)),
      )
      .watches(nodes, () => legacyBindings.filter((key) => bindings.get(key) !== undefined))
      .complete(async (key, signal) => {
        const binding = bindings.get(key);
        if (binding === undefined) return done;
        const subjects = remainingSubjects(binding, nodes.list());
        const { resourceVersion } = binding.metadata;
        if (subjects.length === 0) await unlessNotFound(resource.delete(key, { preconditions: { resourceVersion }, signal }));
        else if (!equalJson(subjects, binding.subjects))
          await unlessNotFound(resource.update({ ...binding, subjects }, { signal }));
        return done;
      });
  },
};

/**
 * Returns the subjects that still need a legacy proxy ClusterRoleBinding. It never grants access to
 * additional nodes, because a node can forge its version and annotations. Subjects that an administrator
 * added are kept.
 */
function remainingSubjects({ metadata, subjects = [] }: ClusterRoleBinding, nodes: readonly Node[]): Subjects {
  const waiting = nodes.filter(
    (node) => !isControlPlane(node) && node.metadata.annotations?.[proxyIdentity.annotation] === undefined,
  );
  // Nodes with the upstream kubelet keep only the binding for Services, because kube-proxy never reads pods.
  const users = waiting
    .filter((node) => metadata.name === servicesBinding || !hasStockKubelet(node))
    .map((node) => `${nodeUserPrefix}${node.metadata.name}`)
    .sort();
  return subjects.flatMap((subject) => {
    if (subject.kind === 'User' && subject.name.startsWith(nodeUserPrefix)) return users.includes(subject.name) ? subject : [];
    if (subject.kind !== 'Group' || subject.name !== 'system:nodes') return subject;
    // Keep `system:nodes` in the Services binding while any node needs it. The role grants no more than a
    // node's proxy has anyway, and upstream Kubernetes nodes that join later need it too.
    if (metadata.name === servicesBinding) return users.length > 0 ? subject : [];
    return users.map((user) => ({ ...subject, kind: 'User', name: user }));
  });
}

function hasStockKubelet({ status }: Node): boolean {
  const version = status?.nodeInfo?.kubeletVersion ?? '';
  return version !== '' && !version.includes('flotilla');
}
