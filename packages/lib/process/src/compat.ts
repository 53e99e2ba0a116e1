// Kept for programs that were written against earlier releases.

// New code imports these from @flotilla/system.
export {
  abortSocket,
  addAddress,
  announceAddress,
  canaryChain,
  connectTcp,
  findInterface,
  hasCanary,
  isAddressMissing,
  isDiskFull,
  type ListenRequest as DoorRequest,
  type ListenResponse as DoorAnswer,
  type NetworkInfo,
  /** @deprecated Use `NetworkInfo`. */
  type NetworkInfo as NetworkFacts,
  type NetworkInterface,
  type PortProtocol as DoorProtocol,
  portKey as doorKey,
  prepareParentCgroup,
  /** @deprecated Use `prepareParentCgroup`. */
  prepareParentCgroup as leaveRoomForGroups,
  primaryAddress,
  /** @deprecated Use `primaryAddress`. */
  primaryAddress as ownAddress,
  readNetworkInfo,
  /** @deprecated Use `readNetworkInfo`. */
  readNetworkInfo as readNetworkFacts,
  relaySockets,
  removeAddress,
  Slabs,
  type SocketRelay,
  /** @deprecated Use `SocketRelay`. */
  type SocketRelay as Relayed,
  unitPodsCgroup,
  watchRuleDeletions,
  writeFileAtomic,
} from '@flotilla/system';
