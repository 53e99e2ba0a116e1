import { whyAbsent } from './absent-controllers.ts';
import type { Controller } from './controller.ts';
import { acmeController } from './controllers/acme/index.ts';
import { attachDetachController } from './controllers/attach-detach/index.ts';
import { tokenCleanerController } from './controllers/bootstrap-tokens/cleaner.ts';
import { bootstrapSignerController } from './controllers/bootstrap-tokens/signer.ts';
import { certificateApprovingController } from './controllers/certificates/approving.ts';
import { certificateCleanerController } from './controllers/certificates/cleaner.ts';
import { certificateSigningController } from './controllers/certificates/signing.ts';
import { clusterRoleAggregationController } from './controllers/clusterrole-aggregation/index.ts';
import { cronJobController } from './controllers/cronjob/index.ts';
import { daemonSetController } from './controllers/daemonset/index.ts';
import { deploymentController } from './controllers/deployment/index.ts';
import { deviceTaintEvictionController } from './controllers/device-taint-eviction/index.ts';
import { disruptionController } from './controllers/disruption/index.ts';
import { endpointBoundaryController } from './controllers/endpoint-boundary/index.ts';
import { endpointSliceController, endpointsController } from './controllers/endpointslice/index.ts';
import { endpointSliceMirroringController } from './controllers/endpointslice-mirroring/index.ts';
import { ephemeralVolumeController } from './controllers/ephemeral-volume/index.ts';
import { garbageCollector } from './controllers/garbage-collector/index.ts';
import { horizontalPodAutoscalerController } from './controllers/horizontal-pod-autoscaler/index.ts';
import { jobController } from './controllers/job/index.ts';
import { loadedImagesController } from './controllers/loaded-images/index.ts';
import { localVolumeProvisioner } from './controllers/local-volume-provisioner/index.ts';
import { namespaceController } from './controllers/namespace/index.ts';
import { networkLinkController } from './controllers/network-link/index.ts';
import { nodeIpamController } from './controllers/node-ipam/index.ts';
import { nodeLifecycleController } from './controllers/node-lifecycle/index.ts';
import { persistentVolumeBinderController } from './controllers/persistentvolume-binder/index.ts';
import { persistentVolumeExpanderController } from './controllers/persistentvolume-expander/index.ts';
import { podGcController } from './controllers/pod-gc/index.ts';
import { pvProtectionController } from './controllers/pv-protection/index.ts';
import { pvcProtectionController } from './controllers/pvc-protection/index.ts';
import { replicaSetController } from './controllers/replicaset/index.ts';
import { replicationControllerController } from './controllers/replicationcontroller/index.ts';
import { resourceClaimController } from './controllers/resource-claim/index.ts';
import { resourceQuotaController } from './controllers/resource-quota/index.ts';
import { rootCaController } from './controllers/root-ca/index.ts';
import { serviceCidrController } from './controllers/service-cidr/index.ts';
import { serviceLbController } from './controllers/service-lb/index.ts';
import { serviceAccountController } from './controllers/serviceaccount/index.ts';
import { serviceAccountTokenController } from './controllers/serviceaccount-token/index.ts';
import { statefulSetController } from './controllers/statefulset/index.ts';
import { taintEvictionController } from './controllers/taint-eviction/index.ts';
import { ttlController } from './controllers/ttl/index.ts';
import { ttlAfterFinishedController } from './controllers/ttl-after-finished/index.ts';
import { vacProtectionController } from './controllers/vac-protection/index.ts';

export { absentByReason } from './absent-controllers.ts';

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
  networkLinkController,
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
