import { controlPlaneFlagRules, type FlagTable, ignoredFlags, rejectedFlags } from '@flotilla/process';

const workers = `cron-job daemonset deployment device-taint-eviction endpoint ephemeralvolume gc horizontal-pod-autoscaler job
  namespace rc replicaset resource-quota resourceclaim service service-endpoint
  serviceaccount-token statefulset ttl-after-finished validating-admission-policy-status`;

/** The flags of kube-controller-manager that the controller manager does not implement. */
export const flagTable: FlagTable = [
  ...controlPlaneFlagRules,
  ignoredFlags(
    'the certificates API rejects requests for that signer',
    'cluster-signing-legacy-unknown-cert-file cluster-signing-legacy-unknown-key-file',
  ),
  rejectedFlags('pod CIDRs are always taken from --cluster-cidr', 'cidr-allocator-type=RangeAllocator'),
  rejectedFlags('use --controllers=*,-garbage-collector-controller', 'enable-garbage-collector=true'),
  rejectedFlags('remove the StorageClasses that must not provision volumes', 'enable-dynamic-provisioning=true'),
  rejectedFlags('leader migration is not implemented', 'enable-leader-migration=false leader-migration-config'),
  rejectedFlags('only HTTPS is served', 'port=0'),
  ignoredFlags(
    'it concerns cloud controllers, which run in the cloud-controller-manager',
    'cloud-config cluster-name configure-cloud-routes=false external-cloud-volume-plugin route-reconciliation-period',
  ),
  ignoredFlags(
    'the number of workers is fixed',
    `${workers.replace(/\S+/g, 'concurrent-$&-syncs')} mirroring-concurrent-service-endpoint-syncs`,
  ),
  ignoredFlags(
    'controllers react to watch events, at fixed intervals otherwise',
    `attach-detach-reconcile-sync-period disable-attach-detach-reconcile-sync controller-start-interval min-resync-period
     namespace-sync-period pvclaimbinder-sync-period resource-quota-sync-period endpoint-updates-batch-period
     endpointslice-updates-batch-period mirroring-endpointslice-updates-batch-period`,
  ),
  ignoredFlags('controllers are canceled at shutdown, and not waited for', 'controller-shutdown-timeout'),
  ignoredFlags('the size of EndpointSlices is fixed', 'max-endpoints-per-slice=100 mirroring-max-endpoints-per-subset=1000'),
  ignoredFlags('unused legacy tokens are not deleted', 'legacy-service-account-token-clean-up-period'),
  ignoredFlags(
    'there are no in-tree provisioners or FlexVolume drivers, and the recycler pod is fixed',
    `enable-hostpath-provisioner=false flex-volume-plugin-dir pv-recycler-increment-timeout-nfs pv-recycler-minimum-timeout-hostpath
     pv-recycler-minimum-timeout-nfs pv-recycler-pod-template-filepath-hostpath pv-recycler-pod-template-filepath-nfs
     pv-recycler-timeout-increment-hostpath`,
  ),
];
