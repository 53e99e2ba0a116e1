export type { ResourceNames, ResourceType } from '@flotilla/api';
export type { Wire, WireListener, WireRequest } from '@flotilla/http';
export { type AccessTtls, DelegatedAccess } from './access/delegated-access.js';
export { nonResourceAccess, openNonResourceAccess } from './access/page-access.js';
export { ApiClient, type ApiClientOptions } from './api-client.js';
export { checkReady } from './check-ready.js';
export { gatewayIpv6Addresses, gatewayIpv6Modes, isGatewayService } from './conventions/gateway-services.js';
export { readImageCatalog, updateImageCatalog } from './conventions/image-catalog.js';
export { addonSliceLabel, afterLeavingService } from './conventions/leave-service.js';
export { type ImageRemoval, NodeImageStore, type RemovedImages } from './conventions/node-image-store.js';
export {
  isServedOnNodes,
  nodeLoadBalancer,
  portKey,
  portsHeldOnNodes,
  servesLoadBalancers,
} from './conventions/node-load-balancer.js';
export { presentVolumes } from './conventions/present-volumes.js';
export { type Discovery, discover, discoverAggregated, discoverVersion, type ServedResource } from './discovery.js';
export { byNamespace, byNodeName, byOwnerUid, namespaceIndex, nodeNameIndex, ownerUidIndex } from './informers/indexes.js';
export { Informer, type InformerHandler } from './informers/informer.js';
export { InformerFactory } from './informers/informer-factory.js';
export type { InformerOptions } from './informers/informer-options.js';
export { type IndexFunction, type ObjectReader, ObjectStore } from './informers/object-store.js';
export { OptionalKind, type OptionalKindListeners } from './informers/optional-kind.js';
export { changesIn, PendingChanges, type Update } from './informers/pending-changes.js';
export { type ConnectionConfig, KubeconfigError, loadKubeconfig, sameConnection } from './kubeconfig.js';
export { inlinePem, type KubeconfigFile, kubeconfigEntry, kubeconfigFileOf } from './kubeconfig-file.js';
export { attachToPod, type CommandStreams, type ContainerName, execInPod } from './pod-commands/pod-command.js';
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
} from './resource-client.js';
export { joinKey, keyOf, resourcePath, splitKey } from './resource-type.js';
export { ConnectionError, isTransientError, SilentApiError } from './transport/connection-error.js';
export { dialOptionsOf } from './transport/dial-options.js';
export type { Query, RawRequest, RawResponse } from './transport/raw-request.js';
export { requestUpgrade } from './transport/request-upgrade.js';
export { readUpgradeError } from './transport/upgrade-error.js';
export type { WatchEvent, WatchOptions } from './watch/watch.js';
