import { composeFileNames, ignoreNotFound, type PersistentVolumeClaim, type Pod, writtenVersionsOf } from '@flotilla/api';
import type { ResourceClient } from '@flotilla/client';
import { volumeAnnotations } from '@flotilla/controller-kit';
import { mountedFileLimits } from '../../limits.ts';
import type { EventSink } from '../../pod-model/event-sink.ts';

export interface FileVersion {
  readonly claim: { readonly namespace: string; readonly name: string };
  readonly version: string;
  /** Whether the claim had no volume when the pod got the file. */
  readonly isFloating: boolean;
}

export interface FileClaimsOptions {
  readonly nodeName: string;
  readonly claims: Pick<ResourceClient<PersistentVolumeClaim>, 'get' | 'patch'>;
  readonly events: EventSink;
  /** Whether other data keeps the pod on this node. */
  isTiedToNode(pod: Pod): boolean;
  terminate(pod: Pod, termination: { readonly reason: string; readonly message: string }): void;
}

/** Tells the claims of writable files that a service has written, which gives each its node. */
export class FileClaims {
  readonly #options: FileClaimsOptions;
  /** By the pod's UID: the versions that their claims, which have their volumes here, are known to list. */
  readonly #reported = new Map<string, Set<string>>();

  constructor(options: FileClaimsOptions) {
    this.#options = options;
  }

  isReported(uid: string, { version }: FileVersion): boolean {
    return this.#reported.get(uid)?.has(version) === true;
  }

  forget(uid: string): void {
    this.#reported.delete(uid);
  }

  /**
   * Of two nodes that report at once, one gets a conflict, and learns at its next attempt that the other has won.
   * @returns where the claim's data is, or `written` if it is here and the claim lists this version
   */
  async reconcile(uid: string, file: FileVersion, isWritten: boolean): Promise<'written' | 'here' | 'elsewhere' | 'nowhere'> {
    const { nodeName, claims } = this.#options;
    const { claim: ref, version, isFloating } = file;
    const request = { namespace: ref.namespace, signal: AbortSignal.timeout(mountedFileLimits.claimTimeoutMs) };
    const claim = await claims.get(ref.name, request).catch(ignoreNotFound);
    if (claim === undefined) return 'nowhere';

    const selected = claim.metadata.annotations?.[volumeAnnotations.selectedNode];
    if (isFloating && selected !== undefined && selected !== nodeName) return 'elsewhere';
    const needsNode = isFloating && selected === undefined;
    const written = writtenVersionsOf(claim);
    if (!isWritten && needsNode) return 'nowhere';
    if (!isWritten) return written.includes(version) ? 'written' : 'here';

    if (needsNode || written.at(-1) !== version) {
      const versions = [...written.filter((other) => other !== version), version].slice(-mountedFileLimits.versionsMax);
      const annotations = {
        [composeFileNames.writtenAnnotation]: versions.join(','),
        ...(needsNode && { [volumeAnnotations.selectedNode]: nodeName }),
      };
      const metadata = { resourceVersion: claim.metadata.resourceVersion, annotations };
      await claims.patch(ref.name, { metadata }, { ...request, type: 'merge', subresource: 'status' });
    }
    // The provisioner withdraws the node if it cannot reach this kubelet, so the report counts only once the claim is bound.
    if (claim.spec.volumeName) this.#reported.getOrInsert(uid, new Set()).add(version);
    return 'written';
  }

  /** Ends a pod, so that its replacement starts where the file is. A pod that cannot follow the file keeps running. */
  evict(pod: Pod, claim: string): void {
    const { events, isTiedToNode, terminate } = this.#options;
    const reason = composeFileNames.elsewhereReason;
    const cause = `A pod on another node has written to the mounted file of the claim ${claim}`;
    if (isTiedToNode(pod))
      events.record(pod, 'Warning', reason, `${cause}. This pod does not see that, and its other claims keep it on this node`);
    else terminate(pod, { reason, message: `${cause}, so this pod's replacement runs there too` });
  }
}
