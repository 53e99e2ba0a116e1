export { hardEffects, matchesRequiredNodes, matchesTerm, podIsTerminal, tolerates, untoleratedTaint } from '@flotilla/api';
export { type ConditionLike, microTimestamp, timestamp, withCondition, withoutZeroes } from './condition.js';
export { type ControllerOptions, done, isNamespaceTerminating, type ReconcileResult, runController } from './controller.js';
export { ControllerBuilder, combineRunnables, type Runnable } from './controller-builder.js';
export { attachedVolumeName, attachmentName, type CsiVolume } from './csi-names.js';
export { disruptionTarget } from './disruption-target.js';
export { type EventHandler, type MapFunction, ownerKeyOf, ownKey, type SelectorOf } from './event-handlers.js';
export { eventName } from './event-name.js';
export { EventRecorder, type EventRecorderOptions } from './event-recorder.js';
export { EventSender } from './event-sender.js';
export { ControllerExpectations, hasReachedVersion } from './expectations.js';
export { type HostPort, hostPortsCollide, hostPortsOf } from './host-ports.js';
export {
  claimsConfigMap,
  type HostClaim,
  HostnameOwners,
  hostClaim,
  ingressHostClaims,
  isChallengePath,
  namesMatching,
  withRecordedAge,
} from './hostname-owners.js';
export {
  assignHostCommand,
  type HostnameRecords,
  hostnameKey,
  hostnamesConfigMap,
  hostnameValue,
  parseHostnameRecords,
} from './hostname-records.js';
export { LastingWarning } from './lasting-warning.js';
export { type LeaderElectionOptions, leaseNamespace, runElected } from './leader-election.js';
export { LeaderElector, type LeaderElectorOptions, LeadershipLostError } from './leader-elector.js';
export { type LeaseLock, leaseLock } from './lease-lock.js';
export { type ManagerContext, managerContext, runWhenSynced } from './manager.js';
export { findVolume, isBoundToClaim, isReachableFrom, mismatchOf } from './match-volume.js';
export { controllerOf, controllerReference, isControlledBy } from './owner-references.js';
export { msUntilAvailable, podCondition, podIsActive, podIsAvailable, podIsReady } from './pod-state.js';
export { changed, matching, only, type Predicate } from './predicates.js';
export { tryEach } from './try-each.js';
export { claimReference, localProvisioner, volumeAnnotations } from './volume-claims.js';
export { WorkQueue, type WorkQueueOptions } from './work-queue.js';
