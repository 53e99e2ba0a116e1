export { ClusterJournal } from './cluster-journal.js';
export { planForwardOnly } from './forward-only.js';
export { pollDelayMs, pollMs, waitMsMax } from './limits.js';
export {
  apiServerAddresses,
  controlPlaneLabel,
  internalAddress,
  isControlPlane,
  isRetired,
  olderMachine,
  retirement,
  runsFlotilla,
} from './node-state.js';
export {
  adoptedRevision,
  type EndpointFacts,
  type EndpointRequest,
  type EndpointSettings,
  nextRevision,
  planEndpoint,
  planEndpointChange,
  revisionAnnotation,
} from './plan-endpoint.js';
export { type BackupAccess, planCallingOffReplacement, replaceController } from './replace/controller.js';
export type { ReplaceRequest } from './replace/plan-replacement.js';
export { type RetireSite, retireController, retirementsUnderWay, type VolumeAccess } from './retire/controller.js';
export type { RetireRequest } from './retire/facts.js';
export { onlyCopies } from './retire/volumes.js';
export { awaitFollowers, type RolloutFacts, restartWarnings, waitStep } from './rollout.js';
export {
  type Context,
  type Controller,
  callOff,
  type Journal,
  type Plan,
  type PlannedStep,
  printPlan,
  refuse,
  runController,
  wait,
} from './runner.js';
export { belongingsOf, type MachineIdentity, type NamedMember, type NameFacts, successorOf } from './succession.js';
