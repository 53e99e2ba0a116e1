export type { ResourceNames, ResourceType } from '@flotilla/api';
export type { Wire, WireListener, WireRequest } from '@flotilla/http';
export { type AccessTtls, DelegatedAccess } from './access/delegated-access.js';
export {
  nonResourceAccess,
  /** @deprecated Use `nonResourceAccess`. */
  nonResourceAccess as pageAccess,
  openNonResourceAccess,
  /** @deprecated Use `openNonResourceAccess`. */
  openNonResourceAccess as openPageAccess,
} from './access/page-access.js';
export { ApiClient, type ApiClientOptions } from './api-client.js';
export { checkReady } from './check-ready.js';
export { ConnectionError, isTransientError } from './connection-error.js';
export { dialOptionsOf } from './dial-options.js';
export { type Discovery, discover, discoverAggregated, discoverVersion, type ServedResource } from './discovery.js';
export { isGatewayService, watchGatewayIpv6 } from './gateway-services.js';
export { readImageCatalog, updateImageCatalog } from './image-catalog.js';
export { byNamespace, byNodeName, byOwnerUid, namespaceIndex, nodeNameIndex, ownerUidIndex } from './indexes.js';
export { Informer, type InformerHandler } from './informer.js';
export { InformerFactory } from './informer-factory.js';
export type { InformerOptions } from './informer-options.js';
export { type ConnectionConfig, KubeconfigError, loadKubeconfig, sameConnection } from './kubeconfig.js';
export { addonSliceLabel, afterLeavingService } from './leave-service.js';
export { type ImageRemoval, NodeImageStore, type RemovedImages } from './node-image-store.js';
export { isServedOnNodes, nodeLoadBalancer, portKey, portsHeldOnNodes, servesLoadBalancers } from './node-load-balancer.js';
export { type IndexFunction, type ObjectReader, ObjectStore } from './object-store.js';
export { watchOptIn } from './opt-in.js';
export { OptionalKind, type OptionalKindListeners } from './optional-kind.js';
export { changesIn, PendingChanges, type Update } from './pending-changes.js';
export { presentVolumes } from './present-volumes.js';
export type { Query, RawRequest, RawResponse } from './raw-request.js';
export { requestUpgrade } from './request-upgrade.js';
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
export {
  readUpgradeError,
  /** @deprecated Use `readUpgradeError`. */
  readUpgradeError as refusalOf,
} from './upgrade-error.js';
export type { WatchEvent, WatchOptions } from './watch.js';
