import { claimNamesOf, equalJson, type Node, type Persisted, type Pod, resourceTypes } from '@flotilla/api';
import { byNodeName, namespaceIndex, nodeNameIndex } from '@flotilla/client';
import { podIsTerminal, runController } from '@flotilla/controller-kit';
import type { Controller } from '../../controller.js';
import { AttachDetach, attachedNodeIndex, volumeIndex } from './reconcile.js';

const name = 'persistentvolume-attach-detach-controller';

/**
 * Volumes of CSI drivers are attached to the nodes whose pods need them, and detached when no pod does and the node has unmounted them. Drivers that
 * need no attaching are left out. Woken by pods with claims, claims, attachments and nodes; creates and deletes VolumeAttachments, which a driver's
 * external attacher carries out, and updates `volumesAttached` of nodes.
 */
export const attachDetachController: Controller = {
  name,
  alias: 'attachdetach',
  start({ informers, clock, log, recorder, workQueue }) {
    const queue = workQueue(name);
    const pods = informers.informer(resourceTypes.pods);
    const nodes = informers.informer(resourceTypes.nodes);
    const claims = informers.informer(resourceTypes.persistentVolumeClaims);
    const volumes = informers.informer(resourceTypes.persistentVolumes);
    const attachments = informers.informer(resourceTypes.volumeAttachments);
    const drivers = informers.informer(resourceTypes.csiDrivers);
    pods.addIndex(nodeNameIndex, byNodeName);
    attachments.addIndex(attachedNodeIndex, ({ spec }) => [spec.nodeName]);
    attachments.addIndex(volumeIndex, ({ spec }) => [spec.source.persistentVolumeName ?? '']);
    const caches = {
      claim: (key: string) => claims.get(key),
      volume: (key: string) => volumes.get(key),
      driver: (key: string) => drivers.get(key),
    };
    const attacher = new AttachDetach({ nodes, pods, attachments, caches, clock, events: recorder('attachdetach-controller') });

    const wake = (pod: Persisted<Pod>) => {
      if ((pod.spec.nodeName ?? '') !== '' && claimNamesOf(pod).length > 0) queue.add(pod.spec.nodeName ?? '');
    };
    pods.addHandler({
      added: wake,
      updated(before, pod) {
        if (before.spec.nodeName !== pod.spec.nodeName || podIsTerminal(before) !== podIsTerminal(pod)) wake(pod);
      },
      deleted: wake,
    });
    const wakeUsers = (namespace: string | undefined, claim: string | undefined) => {
      for (const pod of pods.byIndex(namespaceIndex, namespace ?? '')) if (claimNamesOf(pod).includes(claim ?? '')) wake(pod);
    };
    claims.addHandler({
      added: ({ metadata }) => wakeUsers(metadata.namespace, metadata.name),
      updated(before, { metadata, spec }) {
        if (before.spec.volumeName !== spec.volumeName) wakeUsers(metadata.namespace, metadata.name);
      },
    });
    // A pod, its claim and its volume arrive on separate watches, in any order.
    claims.addIndex(volumeIndex, ({ spec }) => [spec.volumeName ?? '']);
    volumes.addHandler({
      added(volume) {
        for (const { metadata } of claims.byIndex(volumeIndex, volume.metadata.name))
          wakeUsers(metadata.namespace, metadata.name);
      },
    });
    const wakeNodes = (attachment: ReturnType<typeof attachments.list>[number]) => {
      for (const node of attacher.seen(attachment)) queue.add(node);
    };
    attachments.addHandler({ added: wakeNodes, updated: (_before, attachment) => wakeNodes(attachment), deleted: wakeNodes });
    const wakeAll = () => {
      for (const { spec } of attachments.list()) queue.add(spec.nodeName);
    };
    drivers.addHandler({ added: wakeAll });
    nodes.addHandler({
      added: ({ metadata }) => queue.add(metadata.name),
      updated(before, node) {
        if (!equalJson(attachmentPart(before), attachmentPart(node))) queue.add(node.metadata.name);
      },
      deleted: ({ metadata }) => queue.add(metadata.name),
    });
    return (signal) =>
      runController({ name, queue, workers: 1, reconcile: (key, stop) => attacher.reconcile(key, stop), log }, signal);
  },
};

/** What of a node decides about its volumes. */
function attachmentPart({ spec, status }: Node): unknown {
  const ready = status?.conditions?.find(({ type }) => type === 'Ready')?.status;
  return [status?.volumesInUse ?? [], status?.volumesAttached ?? [], ready ?? '', spec?.taints ?? []];
}
