export type { ResourceNames, ResourceType } from '@flotilla/api';
export type { Wire, WireListener, WireRequest } from '@flotilla/http';
export { responseTimeoutCode } from '@flotilla/http/dial';
export { type AccessTtls, DelegatedAccess } from './access/delegated-access.ts';
export { nonResourceAccess, openNonResourceAccess } from './access/page-access.ts';
export { ApiClient, type ApiClientOptions } from './api-client.ts';
export { checkReady } from './check-ready.ts';
export { gatewayIpv6Addresses, gatewayIpv6Modes, isGatewayService } from './conventions/gateway-services.ts';
export { readImageCatalog, updateImageCatalog } from './conventions/image-catalog.ts';
export { addonSliceLabel, afterLeavingService } from './conventions/leave-service.ts';
export { type ImageRemoval, NodeImageStore, type RemovedImages } from './conventions/node-image-store.ts';
export {
  isServedOnNodes,
  nodeLoadBalancer,
  portKey,
  portsHeldOnNodes,
  servesLoadBalancers,
} from './conventions/node-load-balancer.ts';
export { presentVolumes } from './conventions/present-volumes.ts';
export { type Discovery, discover, discoverAggregated, discoverVersion, type ServedResource } from './discovery.ts';
export { byNamespace, byNodeName, byOwnerUid, namespaceIndex, nodeNameIndex, ownerUidIndex } from './informers/indexes.ts';
export { Informer, type InformerHandler } from './informers/informer.ts';
export { InformerFactory } from './informers/informer-factory.ts';
export type { InformerOptions } from './informers/informer-options.ts';
export { type IndexFunction, type ObjectReader, ObjectStore } from './informers/object-store.ts';
export { OptionalKind, type OptionalKindListeners } from './informers/optional-kind.ts';
export { changesIn, PendingChanges, type Update } from './informers/pending-changes.ts';
export { type ConnectionConfig, KubeconfigError, loadKubeconfig, sameConnection } from './kubeconfig.ts';
export { inlinePem, type KubeconfigFile, kubeconfigEntry, kubeconfigFileOf } from './kubeconfig-file.ts';
export { attachToPod, type CommandStreams, type ContainerName, execInPod } from './pod-commands/pod-command.ts';
export {
  type CallOptions,
  type DeleteOptions,
  type GetOptions,
  type ListOptions,
  type PatchOptions,
  type PatchType,
  ResourceClient,
  type ResourceList,
  type WriteOptions,
} from './resource-client.ts';
export { joinKey, keyOf, resourcePath, splitKey } from './resource-type.ts';
export { ConnectionError, isTransientError, SilentApiError } from './transport/connection-error.ts';
export { dialOptionsOf } from './transport/dial-options.ts';
export type { Query, RawRequest, RawResponse } from './transport/raw-request.ts';
export { requestUpgrade } from './transport/request-upgrade.ts';
export { readUpgradeError } from './transport/upgrade-error.ts';
export type { WatchEvent, WatchOptions } from './watch/watch.ts';
