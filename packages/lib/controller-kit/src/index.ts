export { hardEffects, matchesRequiredNodes, matchesTerm, podIsTerminal, tolerates, untoleratedTaint } from '@flotilla/api';
export { type ConditionLike, microTimestamp, timestamp, withCondition, withoutZeroes } from './condition.ts';
export { type ControllerOptions, done, isNamespaceTerminating, type ReconcileResult, runController } from './controller.ts';
export { ControllerBuilder, combineRunnables, type Runnable } from './controller-builder.ts';
export { attachedVolumeName, attachmentName, type CsiVolume } from './csi-names.ts';
export { disruptionTarget } from './disruption-target.ts';
export { type EventHandler, type MapFunction, ownerKeyOf, ownKey, type SelectorOf } from './event-handlers.ts';
export { eventName } from './event-name.ts';
export { EventRecorder, type EventRecorderOptions } from './event-recorder.ts';
export { EventSender } from './event-sender.ts';
export { ControllerExpectations, hasReachedVersion } from './expectations.ts';
export { type HostPort, hostPortsCollide, hostPortsOf } from './host-ports.ts';
export {
  claimsConfigMap,
  type HostClaim,
  HostnameOwners,
  hostClaim,
  ingressHostClaims,
  isChallengePath,
  namesMatching,
  withRecordedAge,
} from './hostname-owners.ts';
export {
  assignHostCommand,
  type HostnameRecords,
  hostnameKey,
  hostnamesConfigMap,
  hostnameValue,
  parseHostnameRecords,
} from './hostname-records.ts';
export { LastingWarning } from './lasting-warning.ts';
export { type LeaderElectionOptions, leaseNamespace, runElected } from './leader-election.ts';
export { LeaderElector, type LeaderElectorOptions, LeadershipLostError } from './leader-elector.ts';
export { type LeaseLock, leaseLock } from './lease-lock.ts';
export { type ManagerContext, managerContext, runWhenSynced } from './manager.ts';
export { findVolume, isBoundToClaim, isReachableFrom, mismatchOf } from './match-volume.ts';
export { controllerOf, controllerReference, isControlledBy } from './owner-references.ts';
export { msUntilAvailable, podCondition, podIsActive, podIsAvailable, podIsReady } from './pod-state.ts';
export { changed, matching, only, type Predicate } from './predicates.ts';
export { tryEach } from './try-each.ts';
export { claimReference, localProvisioner, localVolumeName, volumeAnnotations } from './volume-claims.ts';
export { WorkQueue, type WorkQueueOptions } from './work-queue.ts';
