import { hasReason, type Node, type VolumeAttachment } from '@flotilla/api';
import type { Clock } from '@flotilla/base';
import type { ResourceClient } from '@flotilla/client';
import { attachedVolumeName, attachmentName } from '@flotilla/controller-kit';
import { attachWaitMs } from '../../limits.js';
import { VolumeError, VolumePending } from '../payload.js';
import type { VolumeFacts } from './volume-info.js';

export interface AttachmentsOptions {
  readonly nodeName: string;
  readonly nodes: Pick<ResourceClient<Node>, 'get'>;
  readonly attachments: Pick<ResourceClient<VolumeAttachment>, 'get'>;
  readonly clock: Clock;
  /** Sends `volumesInUse` of the node's status. */
  report(): Promise<void>;
}

/**
 * Which attached volumes this node uses. Whoever detaches takes a volume off the node's `volumesAttached` first and then looks at `volumesInUse`; we
 * write the latter first and then look at the former: so one of the two always sees the other.
 */
export class Attachments {
  readonly #options: AttachmentsOptions;
  /** Names of volumes, by the paths they are used at. */
  readonly #used = new Map<string, string>();
  readonly #waitingSinceMs = new Map<string, number>();

  constructor(options: AttachmentsOptions) {
    this.#options = options;
  }

  /** As in a node's status. */
  get inUse(): readonly string[] {
    return [...new Set(this.#used.values())].sort();
  }

  use(path: string, name: string): void {
    this.#used.set(path, name);
  }

  /** @returns what the driver's controller said when it attached the volume @throws VolumePending until it has */
  async wait(path: string, facts: VolumeFacts): Promise<Readonly<Record<string, string>>> {
    const { nodeName, nodes, attachments, report } = this.#options;
    const name = attachedVolumeName(facts);
    if (this.#used.get(path) !== name) {
      this.#used.set(path, name);
      await report();
    }
    const { status } = await nodes.get(nodeName);
    const isOurs =
      status?.volumesInUse?.includes(name) === true && status.volumesAttached?.some((one) => one.name === name) === true;
    if (!isOurs) throw this.#notYet(path, facts);
    const attachment = await attachments.get(attachmentName(facts, nodeName)).catch((error) => {
      // The Node authorizer forbids reading an attachment that does not exist.
      if (hasReason(error, 'NotFound', 'Forbidden')) return undefined;
      throw error;
    });
    const isAttached = attachment?.status?.attached === true && attachment.metadata.deletionTimestamp === undefined;
    if (!isAttached) throw this.#notYet(path, facts);
    this.#waitingSinceMs.delete(path);
    return attachment.status?.attachmentMetadata ?? {};
  }

  async release(path: string): Promise<void> {
    this.#waitingSinceMs.delete(path);
    if (this.#used.delete(path)) await this.#options.report();
  }

  /** Paths below a folder. */
  usedBelow(folder: string): readonly string[] {
    return [...this.#used.keys()].filter((path) => path.startsWith(`${folder}/`));
  }

  #notYet(path: string, { specName }: VolumeFacts): VolumeError {
    const nowMs = this.#options.clock.monotonicMs();
    const sinceMs = this.#waitingSinceMs.get(path) ?? nowMs;
    this.#waitingSinceMs.set(path, sinceMs);
    if (nowMs - sinceMs < attachWaitMs) return new VolumePending(`volume ${specName} is not attached yet`);
    this.#waitingSinceMs.delete(path); // told once, then waited for again
    return new VolumeError(`volume ${specName} is not attached to this node: timed out waiting for the condition`);
  }
}
