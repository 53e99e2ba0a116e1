export { writeFileAtomic } from './atomic-write.js';
export { ByteReader } from './byte-reader.js';
export { prepareParentCgroup, unitPodsCgroup } from './cgroup-leaf.js';
export { checkoutRoot } from './checkout-root.js';
export { connectTcp, connectTimeoutError, connectToHost } from './connect-tcp.js';
export { isNoFlowDeleted } from './conntrack.js';
export { isDiskFull } from './disk-full.js';
export { FileLockError, lockFile, tryLockFile } from './file-lock.js';
export { respondsOk } from './http-probe.js';
export { ignoreWithoutIpv6, interfacesWith, ipv6Problem, stableIpv6Addresses } from './ipv6.js';
export { enableIpv6Forwarding } from './ipv6-forwarding.js';
export { isWritable } from './is-writable.js';
export { lookupHost, socketLookup } from './lookup-host.js';
export { mountsName, refuseMissingVolumesDisk, unmounted, unmountedProblem } from './mount-record.js';
export {
  addAddress,
  announceAddress,
  findInterface,
  isAddressMissing,
  type NetworkInterface,
  removeAddress,
} from './network-interface.js';
export {
  formerNetwork,
  type NetworkSettings,
  networkAnnotation,
  networkKey,
  networkOfNode,
  networkSettingsText,
  type PodRouting,
  parseNetworkSettings,
  podRoutings,
  vxlan,
} from './network-settings.js';
export { type NetworkInfo, primaryAddress, readNetworkInfo } from './own-address.js';
export {
  danglingLinkProblem,
  isLink,
  isOnOwnDisk,
  isOwnVolume,
  isWithin,
  mountPoints,
  receiptOf,
  refuseDanglingLink,
  scratchName,
} from './own-disk.js';
export { parseCertificate } from './parse-certificate.js';
export { podLinkMac } from './pod-link.js';
export { type PodPath, readPodMtu } from './pod-mtu.js';
export { type ListenRequest, type ListenResponse, type PortProtocol, portKey } from './port-publishing-protocol.js';
export {
  closeToOthers,
  closeVolumesDirectory,
  isDedicated,
  isOpenToOthers,
  keptName,
  sharedVolumesDirectory,
} from './private-directories.js';
export {
  forwardingLoopText,
  markBuiltInNetwork,
  type NodeProbeResult,
  ProbeResultFile,
  readBuiltInNetwork,
  readPolicyEnforcement,
  readProbeResults,
  writePolicyEnforcement,
} from './probe-results.js';
export {
  failureDetail,
  ProgramError,
  ProgramFailed,
  ProgramNotStarted,
  type ProgramOutput,
  ProgramTimedOut,
} from './programs/program-error.js';
export { runProgram, runProgramSync } from './programs/run-program.js';
export { killGroup, noTimeout } from './programs/running-program.js';
export { followProgram, streamProgram } from './programs/stream-program.js';
export { pathExists, readIfPossible, readUnlessMissing } from './read-file.js';
export { FileTooLargeError, fileLimits, readConfigBytes, readLimited, readLimitedAsync } from './read-limited.js';
export { relayDatagrams } from './relay-datagrams.js';
export { requireStdio } from './require-stdio.js';
export { type ListedRoute, podClashes, routeProtocol, routeText, serviceClashes } from './route-overlap.js';
export { canaryChain, hasCanary, watchMonitor, watchRuleDeletions } from './ruleset-watch.js';
export { Slabs } from './slabs.js';
export { sleepCounts } from './sleep-counts.js';
export { abortSocket, relaySockets, type SocketRelay } from './socket-relay.js';
export { syncPaths } from './sync-paths.js';
export { trustedCas } from './system-cas.js';
export { hasSystemd, isShuttingDown } from './systemd-state.js';
export { TableStamp } from './table-stamp.js';
export { trackSockets } from './track-sockets.js';
export { hasWireguardDevice, isPublicAddress, wireguard } from './wireguard.js';
export { withTemporary } from './with-temporary.js';
