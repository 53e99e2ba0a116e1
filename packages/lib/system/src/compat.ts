// Kept for programs that were written against earlier releases.

export {
  /** @deprecated Use `prepareParentCgroup`. */
  prepareParentCgroup as leaveRoomForGroups,
} from './cgroup-leaf.js';
export {
  /** @deprecated Use `NetworkInfo`. */
  type NetworkInfo as NetworkFacts,
  /** @deprecated Use `primaryAddress`. */
  primaryAddress as ownAddress,
  /** @deprecated Use `readNetworkInfo`. */
  readNetworkInfo as readNetworkFacts,
} from './own-address.js';
export type {
  /** @deprecated Use `SocketRelay`. */
  SocketRelay as Relayed,
} from './socket-relay.js';
