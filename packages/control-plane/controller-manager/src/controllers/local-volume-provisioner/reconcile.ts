import {
  hasReason,
  type Node,
  type Persisted,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type StorageClass,
  storageClassOf,
} from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import { type Informer, joinKey, type ObjectReader } from '@flotilla/client';
import {
  done,
  type EventRecorder,
  localProvisioner,
  localVolumeName,
  type ReconcileResult,
  volumeAnnotations,
} from '@flotilla/controller-kit';
import { unlessNotFound } from '../../shared/not-found.ts';
import {
  dataFinalizer,
  hasWrongFinalizer,
  needsDeletion,
  needsProvisioning,
  planVolume,
  provisioningProblem,
  unsupportedSettings,
} from './plan.ts';

/** Events expire, so the reason why a claim is unsupported is repeated at this interval. */
const refusalResyncMs = 10 * 60_000;
/** How often to check a Released volume that a claim may still bind to. */
const claimedResyncMs = 15_000;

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
  // The claim's annotation is outdated if the class was recreated with another provisioner.
  if (storageClass.provisioner !== localProvisioner) return done;

  const failed = (why: string) =>
    recorder.warning(
      claim,
      'ProvisioningFailed',
      `failed to provision volume with StorageClass "${storageClass.metadata.name}": ${why}`,
    );

  const nodeName = claim.metadata.annotations?.[volumeAnnotations.selectedNode];
  if (nodeName === undefined && storageClass.volumeBindingMode === 'WaitForFirstConsumer') return done;
  const refusal =
    provisioningProblem(claim) ??
    unsupportedSettings(claim, storageClass)[0] ??
    (nodeName === undefined ? 'its volumeBindingMode must be WaitForFirstConsumer' : undefined);
  if (refusal !== undefined || nodeName === undefined) {
    failed(refusal ?? '');
    return { requeueAfterMs: refusalResyncMs };
  }

  const node = nodes.get(nodeName);
  if (node === undefined) {
    failed(`the selected node "${nodeName}" no longer exists`);
    await reschedule(claim, deps, signal);
    return done;
  }

  const name = localVolumeName(claim);
  if (volumes.get(name) !== undefined) return done;

  let path: string | undefined;
  try {
    path = (await askKubelet(nodeName, 'PUT', name, signal)).path;
    await volumes.resource.create(planVolume(claim, storageClass, node, path), { signal });
  } catch (error) {
    if (hasReason(error, 'AlreadyExists')) return done;
    signal.throwIfAborted();
    failed(errorMessage(error));
    // Retried while the claim exists, so an empty directory may remain. In-tree plugins give up after five attempts.
    if (path !== undefined) throw error;
    await reschedule(claim, deps, signal);
    return done;
  }
  recorder.normal(claim, 'ProvisioningSucceeded', `Successfully provisioned volume ${name}`);
  return done;
}

/** Removes the claim's selected node, which makes the scheduler choose a node for its pod again. */
async function reschedule(
  claim: Persisted<PersistentVolumeClaim>,
  { claims }: ProvisionerDeps,
  signal: AbortSignal,
): Promise<void> {
  const { [volumeAnnotations.selectedNode]: _node, ...annotations } = claim.metadata.annotations ?? {};
  await claims.resource.update({ ...claim, metadata: { ...claim.metadata, annotations } }, { signal });
}

/** Whether the claim in the volume's `claimRef` exists and is not bound to another volume. */
function isClaimed({ metadata, spec }: PersistentVolume, { claims }: ProvisionerDeps): boolean {
  const { namespace, name = '', uid } = spec?.claimRef ?? {};
  const claim = claims.get(joinKey(namespace, name));
  if (claim === undefined || claim.metadata.uid !== uid) return false;
  return !claim.spec.volumeName || claim.spec.volumeName === metadata.name;
}

/** Fails with a conflict if the volume has changed. */
async function toggleFinalizer(
  volume: Persisted<PersistentVolume>,
  { volumes }: ProvisionerDeps,
  signal: AbortSignal,
): Promise<void> {
  const { name, resourceVersion, finalizers: before = [] } = volume.metadata;
  const finalizers = before.includes(dataFinalizer) ? before.filter((one) => one !== dataFinalizer) : [...before, dataFinalizer];
  await unlessNotFound(volumes.resource.patch(name, { metadata: { resourceVersion, finalizers } }, { type: 'merge', signal }));
}

/**
 * Maintains a volume's finalizer. Once the volume is released, deletes its directory, unless its node no longer
 * exists, and then the PersistentVolume.
 * @throws any error that needs a retry
 */
export async function syncVolume(key: string, deps: ProvisionerDeps, signal: AbortSignal): Promise<ReconcileResult> {
  const { volumes, nodes, recorder, askKubelet } = deps;
  const volume = volumes.get(key);
  if (volume === undefined) return done;
  if (!needsDeletion(volume)) {
    if (hasWrongFinalizer(volume)) await toggleFinalizer(volume, deps, signal);
    return done;
  }
  // The cache may not show yet that the volume was retained or bound again. The role allows list, but not get.
  const [live] = (await volumes.resource.list({ fieldSelector: `metadata.name=${key}`, signal })).items;
  if (live !== undefined && !needsDeletion(live)) return done;
  // If the cache has missed the deletion, it may also have missed a change to Retain before it.
  if (live === undefined && volume.metadata.deletionTimestamp === undefined) return done;
  if (isClaimed(live ?? volume, deps)) return { requeueAfterMs: claimedResyncMs };
  const [here] = volume.spec?.nodeAffinity?.required?.nodeSelectorTerms?.[0]?.matchExpressions ?? [];
  const node = nodes.list().find(({ metadata }) => here?.values?.includes(metadata.labels?.[here.key] ?? metadata.name));
  try {
    if (node !== undefined) await askKubelet(node.metadata.name, 'DELETE', volume.metadata.name, signal);
  } catch (error) {
    if (!signal.aborted) recorder.warning(volume, 'VolumeFailedDelete', errorMessage(error));
    throw error;
  }
  if (live?.metadata.finalizers?.includes(dataFinalizer)) await toggleFinalizer(live, deps, signal);
  await unlessNotFound(volumes.resource.delete(volume.metadata.name, { preconditions: { uid: volume.metadata.uid }, signal }));
  return done;
}
