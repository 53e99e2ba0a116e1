import { equalJson, hasReason, type Node, type Persisted, type Pod, StatusError, type VolumeAttachment } from '@flotilla/api';
import type { Clock } from '@flotilla/base';
import type { Informer } from '@flotilla/client';
import { nodeNameIndex } from '@flotilla/client';
import { attachedVolumeName, attachmentName, done, type EventRecorder, type ReconcileResult } from '@flotilla/controller-kit';
import { unlessGone } from '../../shared/not-found.js';
import { multiAttachMessage } from './messages.js';
import { type NodePlan, planNode, volumeOf, type WantedVolume } from './plan.js';
import { attachableVolumes, csiOf, type VolumeCaches } from './volumes.js';

export const volumeIndex = 'volume';
export const attachedNodeIndex = 'attachedNode';

export interface AttachDetachDeps {
  readonly nodes: Informer<Node>;
  /** With `nodeNameIndex`. */
  readonly pods: Informer<Pod>;
  /** With the two indexes above. */
  readonly attachments: Informer<VolumeAttachment>;
  readonly caches: VolumeCaches;
  readonly events: EventRecorder;
  readonly clock: Clock;
}

/** Brings one node's VolumeAttachments closer to what its pods need. One at a time: two nodes might want the same volume. */
export class AttachDetach {
  readonly #deps: AttachDetachDeps;
  /** Attachments that were made, and that the cache may not show yet: node by volume. */
  readonly #begun = new Map<string, string>();
  readonly #unwantedSinceMs = new Map<string, number>();
  /** What has been told, so that it is told once. */
  readonly #told = new Set<string>();
  /** Nodes that wait for a volume of another. */
  readonly #waiting = new Map<string, Set<string>>();

  constructor(deps: AttachDetachDeps) {
    this.#deps = deps;
  }

  /** An attachment has come into sight, or gone. @returns the nodes that this concerns */
  seen(attachment: Persisted<VolumeAttachment>): readonly string[] {
    const volume = volumeOf(attachment) ?? '';
    this.#begun.delete(volume);
    return [attachment.spec.nodeName, ...(this.#waiting.get(volume) ?? [])];
  }

  async reconcile(nodeName: string, signal: AbortSignal): Promise<ReconcileResult> {
    const { nodes, pods, caches } = this.#deps;
    const node = nodes.get(nodeName);
    const users = pods.byIndex(nodeNameIndex, nodeName).map((pod) => ({ pod, volumes: attachableVolumes(pod, caches) }));
    const wanted = new Map(users.flatMap(({ volumes }) => volumes.map((volume) => [volume.name, volume] as const)));
    await this.#settle(nodeName, wanted, signal);
    const plan = this.#plan(nodeName, node, [...wanted.values()]);
    const podsOf = (volume: string) =>
      users.filter(({ volumes }) => volumes.some(({ name }) => name === volume)).map(({ pod }) => pod);
    if (node !== undefined) await this.#tellNode(node, plan, podsOf, signal);
    for (const { attachment, isForced } of plan.detach) await this.#detach(attachment, isForced || node === undefined, signal);
    for (const volume of plan.attach) await this.#attach(volume, nodeName, signal);
    this.#tellBlocked(nodeName, plan.blocked, podsOf);
    return plan.againMs === undefined ? done : { requeueAfterMs: plan.againMs };
  }

  /** Finds out what became of an attachment whose answer was lost and which nobody wants any more: another node may. */
  async #settle(nodeName: string, wanted: ReadonlyMap<string, WantedVolume>, signal: AbortSignal): Promise<void> {
    const { attachments, caches } = this.#deps;
    for (const [volume, node] of this.#begun) {
      const csi = csiOf(volume, caches);
      if (node !== nodeName || wanted.has(volume) || csi === undefined) continue;
      const name = attachmentName(csi, nodeName);
      if ((await unlessGone(attachments.resource.get(name, { signal }))) === undefined) this.#begun.delete(volume);
    }
  }

  #plan(nodeName: string, node: Persisted<Node> | undefined, wanted: readonly WantedVolume[]): NodePlan {
    const { attachments, caches, clock } = this.#deps;
    const nowMs = clock.monotonicMs();
    const own = attachments
      .byIndex(attachedNodeIndex, nodeName)
      .filter(isManaged)
      .map((attachment) => ({
        attachment,
        volume: csiOf(volumeOf(attachment) ?? '', caches),
      }));
    for (const { attachment } of own) {
      const { name } = attachment.metadata;
      if (wanted.some((volume) => volume.name === volumeOf(attachment))) this.#unwantedSinceMs.delete(name);
      else if (!this.#unwantedSinceMs.has(name)) this.#unwantedSinceMs.set(name, nowMs);
    }
    const isElsewhere = (volume: string) =>
      (this.#begun.get(volume) ?? nodeName) !== nodeName ||
      attachments.byIndex(volumeIndex, volume).some(({ spec }) => spec.nodeName !== nodeName);
    return planNode({ node, wanted, attachments: own, isElsewhere, unwantedSinceMs: this.#unwantedSinceMs, nowMs });
  }

  /** Kubelets mount only what stands in the node's status, and look there after they have said that they use it. */
  async #tellNode(
    { metadata: { name, uid }, status }: Persisted<Node>,
    { volumesAttached }: NodePlan,
    podsOf: (volume: string) => readonly Persisted<Pod>[],
    signal: AbortSignal,
  ): Promise<void> {
    const { nodes, attachments, caches, events } = this.#deps;
    const before = (status?.volumesAttached ?? []).map((volume) => volume.name).sort();
    if (!equalJson(before, volumesAttached)) {
      const list = volumesAttached.map((volume) => ({ name: volume, devicePath: '' }));
      const patch = { metadata: { uid }, status: { volumesAttached: list } };
      await unlessGone(nodes.resource.patchStatus(name, patch, { type: 'merge', signal }));
    }
    for (const attachment of attachments.byIndex(attachedNodeIndex, name)) {
      const volume = volumeOf(attachment) ?? '';
      const csi = csiOf(volume, caches);
      const attached = csi && attachedVolumeName(csi);
      const isNew = attached !== undefined && volumesAttached.includes(attached) && !before.includes(attached);
      if (isNew)
        for (const pod of podsOf(volume))
          events.normal(pod, 'SuccessfulAttachVolume', `AttachVolume.Attach succeeded for volume "${volume}" `); // it ends so
      const { attachError } = attachment.status ?? {};
      if (attachError === undefined || !this.#once(`${attachment.metadata.name}/${attachError.time}`)) continue;
      for (const pod of podsOf(volume)) {
        const message = `AttachVolume.Attach failed for volume "${volume}" : ${attachError.message ?? ''}`;
        events.warning(pod, 'FailedAttachVolume', message);
      }
    }
  }

  async #detach({ metadata, spec, ...rest }: Persisted<VolumeAttachment>, isForced: boolean, signal: AbortSignal): Promise<void> {
    const { nodes, attachments, caches } = this.#deps;
    if (!isForced) {
      // The cache may be late: a kubelet that has just begun to use the volume says so before it looks whether it may.
      const csi = csiOf(volumeOf({ metadata, spec, ...rest }) ?? '', caches);
      const { status } = await nodes.resource.get(spec.nodeName, { signal });
      const name = csi && attachedVolumeName(csi);
      if (name !== undefined && status?.volumesInUse?.includes(name) === true) return; // the node's next change brings us back
    }
    await unlessGone(attachments.resource.delete(metadata.name, { preconditions: { uid: metadata.uid }, signal }));
    this.#unwantedSinceMs.delete(metadata.name);
  }

  async #attach(volume: WantedVolume, nodeName: string, signal: AbortSignal): Promise<void> {
    this.#begun.set(volume.name, nodeName);
    try {
      await this.#deps.attachments.resource.create(
        {
          apiVersion: 'storage.k8s.io/v1',
          kind: 'VolumeAttachment',
          metadata: { name: attachmentName(volume, nodeName) },
          spec: { attacher: volume.driver, nodeName, source: { persistentVolumeName: volume.name } },
        },
        { signal },
      );
    } catch (error) {
      if (error instanceof StatusError) this.#begun.delete(volume.name); // else it may have been made all the same
      if (!hasReason(error, 'AlreadyExists')) throw error;
    }
  }

  #tellBlocked(nodeName: string, blocked: readonly WantedVolume[], podsOf: (volume: string) => readonly Persisted<Pod>[]): void {
    for (const [volume, waiting] of this.#waiting) {
      if (!blocked.some(({ name }) => name === volume)) waiting.delete(nodeName);
      if (waiting.size === 0) this.#waiting.delete(volume);
    }
    for (const { name } of blocked) {
      this.#waiting.set(name, (this.#waiting.get(name) ?? new Set()).add(nodeName));
      const users = this.#usersElsewhere(name, nodeName);
      for (const pod of podsOf(name))
        if (this.#once(`${pod.metadata.uid}/${name}`))
          this.#deps.events.warning(pod, 'FailedAttachVolume', multiAttachMessage(name, pod, users));
    }
  }

  #usersElsewhere(volume: string, nodeName: string): readonly Persisted<Pod>[] {
    const { attachments, pods, caches } = this.#deps;
    const others = attachments.byIndex(volumeIndex, volume).filter(({ spec }) => spec.nodeName !== nodeName);
    return others
      .flatMap(({ spec }) => pods.byIndex(nodeNameIndex, spec.nodeName))
      .filter((pod) => attachableVolumes(pod, caches).some(({ name }) => name === volume));
  }

  #once(what: string): boolean {
    if (this.#told.has(what)) return false;
    if (this.#told.size >= toldMax) this.#told.clear();
    this.#told.add(what);
    return true;
  }
}

/** Attachments that others create, under names of their own, are theirs to delete. */
function isManaged({ metadata }: Persisted<VolumeAttachment>): boolean {
  return /^csi-[0-9a-f]{64}$/.test(metadata.name);
}

/** Then some things are told again. */
const toldMax = 10_000;
