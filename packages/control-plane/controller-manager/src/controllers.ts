import { whyAbsent } from './absent-controllers.js';
import type { Controller } from './controller.js';
import { acmeController } from './controllers/acme/index.js';
import { attachDetachController } from './controllers/attach-detach/index.js';
import { tokenCleanerController } from './controllers/bootstrap-tokens/cleaner.js';
import { bootstrapSignerController } from './controllers/bootstrap-tokens/signer.js';
import { certificateApprovingController } from './controllers/certificates/approving.js';
import { certificateCleanerController } from './controllers/certificates/cleaner.js';
import { certificateSigningController } from './controllers/certificates/signing.js';
import { clusterRoleAggregationController } from './controllers/clusterrole-aggregation/index.js';
import { cronJobController } from './controllers/cronjob/index.js';
import { daemonSetController } from './controllers/daemonset/index.js';
import { deploymentController } from './controllers/deployment/index.js';
import { deviceTaintEvictionController } from './controllers/device-taint-eviction/index.js';
import { disruptionController } from './controllers/disruption/index.js';
import { endpointBoundaryController } from './controllers/endpoint-boundary/index.js';
import { endpointSliceController, endpointsController } from './controllers/endpointslice/index.js';
import { endpointSliceMirroringController } from './controllers/endpointslice-mirroring/index.js';
import { ephemeralVolumeController } from './controllers/ephemeral-volume/index.js';
import { garbageCollector } from './controllers/garbage-collector/index.js';
import { horizontalPodAutoscalerController } from './controllers/horizontal-pod-autoscaler/index.js';
import { jobController } from './controllers/job/index.js';
import { loadedImagesController } from './controllers/loaded-images/index.js';
import { localVolumeProvisioner } from './controllers/local-volume-provisioner/index.js';
import { namespaceController } from './controllers/namespace/index.js';
import { nodeIpamController } from './controllers/node-ipam/index.js';
import { nodeLifecycleController } from './controllers/node-lifecycle/index.js';
import { persistentVolumeBinderController } from './controllers/persistentvolume-binder/index.js';
import { persistentVolumeExpanderController } from './controllers/persistentvolume-expander/index.js';
import { podGcController } from './controllers/pod-gc/index.js';
import { pvProtectionController } from './controllers/pv-protection/index.js';
import { pvcProtectionController } from './controllers/pvc-protection/index.js';
import { replicaSetController } from './controllers/replicaset/index.js';
import { replicationControllerController } from './controllers/replicationcontroller/index.js';
import { resourceClaimController } from './controllers/resource-claim/index.js';
import { resourceQuotaController } from './controllers/resource-quota/index.js';
import { rootCaController } from './controllers/root-ca/index.js';
import { serviceCidrController } from './controllers/service-cidr/index.js';
import { serviceLbController } from './controllers/service-lb/index.js';
import { serviceAccountController } from './controllers/serviceaccount/index.js';
import { serviceAccountTokenController } from './controllers/serviceaccount-token/index.js';
import { statefulSetController } from './controllers/statefulset/index.js';
import { taintEvictionController } from './controllers/taint-eviction/index.js';
import { ttlController } from './controllers/ttl/index.js';
import { ttlAfterFinishedController } from './controllers/ttl-after-finished/index.js';
import { vacProtectionController } from './controllers/vac-protection/index.js';

export { absentByReason } from './absent-controllers.js';

/** All controllers. Add new ones here. */
export const controllers: readonly Controller[] = [
  deploymentController,
  replicaSetController,
  replicationControllerController,
  statefulSetController,
  daemonSetController,
  jobController,
  cronJobController,
  ttlAfterFinishedController,
  horizontalPodAutoscalerController,
  endpointSliceController,
  endpointsController,
  endpointSliceMirroringController,
  endpointBoundaryController,
  nodeIpamController,
  serviceCidrController,
  nodeLifecycleController,
  ttlController,
  taintEvictionController,
  podGcController,
  disruptionController,
  garbageCollector,
  namespaceController,
  serviceAccountController,
  serviceAccountTokenController,
  rootCaController,
  clusterRoleAggregationController,
  resourceQuotaController,
  persistentVolumeBinderController,
  persistentVolumeExpanderController,
  attachDetachController,
  ephemeralVolumeController,
  resourceClaimController,
  deviceTaintEvictionController,
  localVolumeProvisioner,
  serviceLbController,
  pvcProtectionController,
  pvProtectionController,
  vacProtectionController,
  certificateApprovingController,
  certificateSigningController,
  certificateCleanerController,
  bootstrapSignerController,
  tokenCleanerController,
  acmeController,
  loadedImagesController,
];

/**
 * Selects the controllers that `--controllers` enables. `*` enables the default controllers, `foo` enables
 * the controller foo, and `-foo` disables it. The first entry that names a controller takes precedence.
 * @throws RangeError for an unknown name
 */
export function selectControllers(patterns: readonly string[], all: readonly Controller[] = controllers): readonly Controller[] {
  for (const pattern of patterns) {
    const name = pattern.replace(/^-/, '');
    if (pattern !== '*' && whyAbsent(name) === undefined && !all.some((controller) => hasName(controller, name))) {
      throw new RangeError(`"${name}" is not in the list of known controllers`);
    }
  }
  return all.filter((controller) => {
    const named = patterns.find((pattern) => hasName(controller, pattern.replace(/^-/, '')));
    return named === undefined ? patterns.includes('*') && controller.offByDefault !== true : !named.startsWith('-');
  });
}

function hasName(controller: Controller, name: string): boolean {
  return controller.name === name || controller.alias === name;
}
