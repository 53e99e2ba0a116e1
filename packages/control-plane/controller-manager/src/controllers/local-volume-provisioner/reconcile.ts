import {
  hasReason,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type StorageClass,
  storageClassOf,
} from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import type { Informer, ObjectReader } from '@flotilla/client';
import { done, type EventRecorder, type ReconcileResult, volumeAnnotations } from '@flotilla/controller-kit';
import { unlessGone } from '../../shared/not-found.js';
import { needsDeletion, needsProvisioning, planVolume, refusalOf, volumeName } from './plan.js';

export interface ProvisionerDeps {
  readonly claims: Informer<PersistentVolumeClaim>;
  readonly volumes: Informer<PersistentVolume>;
  readonly nodes: ObjectReader<Node>;
  readonly classes: ObjectReader<StorageClass>;
  readonly recorder: EventRecorder;
  /**
   * Asks a node's kubelet to create or delete a volume's directory.
   * @throws StatusError, ConnectionError
   */
  askKubelet(node: string, method: 'PUT' | 'DELETE', volume: string, signal: AbortSignal): Promise<{ readonly path: string }>;
}

/**
 * Provisions a volume for a claim. Each step is idempotent, so a crash is safe.
 * @throws any error that needs a retry
 */
export async function provision(key: string, deps: ProvisionerDeps, signal: AbortSignal): Promise<ReconcileResult> {
  const { claims, volumes, nodes, classes, recorder, askKubelet } = deps;
  const claim = claims.get(key);
  const storageClass = claim && classes.get(storageClassOf(claim));
  if (claim === undefined || storageClass === undefined || !needsProvisioning(claim)) return done;
  const failed = (why: string) =>
    recorder.warning(
      claim,
      'ProvisioningFailed',
      `failed to provision volume with StorageClass "${storageClass.metadata.name}": ${why}`,
    );
  const nodeName = claim.metadata.annotations?.[volumeAnnotations.selectedNode];
  const refusal = refusalOf(claim) ?? (nodeName === undefined ? 'its volumeBindingMode must be WaitForFirstConsumer' : undefined);
  if (refusal !== undefined || nodeName === undefined) {
    failed(refusal ?? '');
    return done;
  }
  const node = nodes.get(nodeName);
  if (node === undefined) {
    failed(`the selected node "${nodeName}" no longer exists`);
    const { [volumeAnnotations.selectedNode]: _gone, ...annotations } = claim.metadata.annotations ?? {};
    // Removing the selected-node annotation makes the scheduler choose another node for the pod.
    await claims.resource.update({ ...claim, metadata: { ...claim.metadata, annotations } }, { signal });
    return done;
  }
  const name = volumeName(claim);
  if (volumes.get(name) !== undefined) return done;
  try {
    const { path } = await askKubelet(nodeName, 'PUT', name, signal);
    await volumes.resource.create(planVolume(claim, storageClass, node, path), { signal });
  } catch (error) {
    if (hasReason(error, 'AlreadyExists')) return done;
    if (!signal.aborted) failed(errorMessage(error));
    throw error;
  }
  recorder.normal(claim, 'ProvisioningSucceeded', `Successfully provisioned volume ${name}`);
  return done;
}

/**
 * Deletes the directory, unless its node no longer exists, and then the PersistentVolume.
 * @throws any error that needs a retry
 */
export async function remove(key: string, deps: ProvisionerDeps, signal: AbortSignal): Promise<ReconcileResult> {
  const { volumes, nodes, recorder, askKubelet } = deps;
  const volume = volumes.get(key);
  if (volume === undefined || !needsDeletion(volume)) return done;
  const [here] = volume.spec?.nodeAffinity?.required?.nodeSelectorTerms?.[0]?.matchExpressions ?? [];
  const node = nodes.list().find(({ metadata }) => here?.values?.includes(metadata.labels?.[here.key] ?? metadata.name));
  try {
    if (node !== undefined) await askKubelet(node.metadata.name, 'DELETE', volume.metadata.name, signal);
  } catch (error) {
    if (!signal.aborted) recorder.warning(volume, 'VolumeFailedDelete', errorMessage(error));
    throw error;
  }
  await unlessGone(volumes.resource.delete(volume.metadata.name, { signal }));
  return done;
}
