export { isIpv4, isIpv6 } from '@flotilla/base';
export { handOverFields } from './apply/hand-over.js';
export {
  type ApplyResult,
  type ApplySchema,
  applyConfig,
  applySchemaOf,
  applySchemaOfModel,
  atomicPaths,
  configProblems,
  emptyObjectOf,
  goText,
  managedFieldsOf,
  mergeApplied,
  type OtherVersion,
  type Ownership,
  ownersAfterUpdate,
  parseManagers,
  resetFieldsOf,
  sameOwners,
  structuralApplySchema,
} from './apply/index.js';
export { ageText, type Cell, type Column, sinceText } from './columns/column.js';
export {
  type PartialObjectMetadata,
  partialObjectMetadata,
  type Table,
  type TableColumnDefinition,
  type TableOptions,
  type TableRow,
  tableOf,
  tableRowOf,
} from './columns/table.js';
export { type AcmeReason, acmeAnnotations, acmeNames } from './conventions/acme-protocol.js';
export {
  ingressTlsSecrets,
  listenerTlsSecrets,
  optsOutOfAcme,
  servedIngresses,
  type TlsListener,
  type TlsSecret,
} from './conventions/acme-selection.js';
export { alertAnnotations, alertNames, unconfirmedHeartbeatAnnotation } from './conventions/alerts.js';
export { isExcludedFromBackups, isLocalDirectory } from './conventions/backed-up-volumes.js';
export { backupChecksOf } from './conventions/backup-checks.js';
export {
  type BackupVolume,
  backupAnnotations,
  backupScheduleLabel,
  copyMethods,
  type MountReport,
  type RestoredVolume,
  type VolumeNote,
  type VolumeUploadOptions,
  volumeFrameHeaderBytes,
  volumeFrames,
} from './conventions/backup-protocol.js';
export { confineUsersLabel, hasKubernetesTiming, timingSetting } from './conventions/cluster-settings.js';
export { type ComposePod, composeNames, hasAllPorts, isComposeHostName, isComposePod } from './conventions/compose.js';
export { parseComposePod } from './conventions/compose-pod.js';
export { consoleHeartbeat, consoleNames, cronJobLabel, isConsolePod, jobSpecOf } from './conventions/consoles.js';
export {
  type DiskRoom,
  type DiskSpace,
  defaultReserve,
  missingSpace,
  type NodeRoom,
  noSpace,
  runningMarginShare,
  spareSpace,
  totalSpace,
} from './conventions/disk-room.js';
export { expectedMembersAnnotation, expectedMembersOf } from './conventions/expected-members.js';
export { gatewayIdentity } from './conventions/gateway-identity.js';
export { gatewaySettings, rejectedVersionSuffix } from './conventions/gateway-settings.js';
export { gatewaySharing, listsNamespace } from './conventions/gateway-sharing.js';
export {
  digestNameOf,
  findLoadedImage,
  type ImageCatalog,
  imageCatalogData,
  imageCatalogKey,
  imageRepository,
  isDisplacedImage,
  isPartOfImage,
  isTaggedImage,
  kubeletEndpoints,
  type LoadedImage,
  loadedImageNames,
  parseImageCatalog,
  qualifiedImageName,
  withLoadedImages,
  workloadImages,
  workloadTypes,
} from './conventions/image-catalog.js';
export {
  type AnyRole,
  matchesOnNamespaceObject,
  missingDriverRule,
  missingSessionRules,
  openedFamily,
  usedRoles,
  withFamilyClosed,
} from './conventions/lost-effects.js';
export {
  avoidanceReport,
  foundNoRoom,
  fullNodesAnnotation,
  fullNodesOf,
  isLost,
  isSubstitute,
  lostCondition,
  lostConditionOf,
  measuredMemoryAnnotation,
  measuredMemoryOf,
  noMemoryReason,
  silentNodes,
  substituteAnnotation,
  substitutedUid,
} from './conventions/lost-nodes.js';
export {
  isMachineId,
  machineId,
  machineIdAnnotation,
  nodeOwner,
  type Registration,
  registrationOf,
} from './conventions/machine-identity.js';
export {
  avoidanceCondition,
  avoidedNodes,
  closeWatchers,
  currentProbeResult,
  failingProcesses,
  nodeProbeConditions,
  probeConditions,
  respondsToProbes,
  unreachedNodes,
  unreachedNodesText,
} from './conventions/node-probes.js';
export { controlPlaneLabel, internalAddresses, internalIps, isControlPlane, nodeLeaseNamespace } from './conventions/nodes.js';
export {
  jsonAnnotation,
  moveOf,
  operationAnnotations,
  operationLease,
  type UnfinishedOperation,
  unfinishedOperationsIn,
  type VolumeMove,
} from './conventions/operations.js';
export { networkPods, proxyIdentity } from './conventions/proxy-identity.js';
export { applicationMarkOf, recordedImages, releaseImagesAnnotation, releaseRecordLabel } from './conventions/release-records.js';
export { removedSwitches, switchReplacement } from './conventions/removed-switches.js';
export { rootCaConfigMapName } from './conventions/root-ca.js';
export { currentCertificateAnnotation, reservedNameReason } from './conventions/serving-request.js';
export { type SettingsReport, settingsAnnotations, settingsReportOf } from './conventions/settings.js';
export {
  encodeTraffic,
  isFailingPeriod,
  siteTraffic,
  sumOfPeriods,
  type TrafficPeriod,
  type TrafficReport,
  trafficIn,
} from './conventions/site-traffic.js';
export { storeLearnersAnnotation, storeLearnersOf } from './conventions/store-learners.js';
export { isSuspendedUser, suspendedAnnotation, usersNamespace } from './conventions/users.js';
export { rejectedCertificateEvent, webhookHost } from './conventions/webhook-events.js';
export { type WireguardEntry, WireguardTopology, wireguardAnnotation } from './conventions/wireguard.js';
export { type CustomDefinitionParts, customDefinition, type RuleCheck, schemaOf } from './custom/custom-definition.js';
export type {
  Conversion,
  Definition,
  LocalConversion,
  PartUpdate,
  RemoteConversion,
  ScaleRules,
  Subresource,
  Verb,
} from './definition.js';
export {
  duplicate,
  type FieldError,
  type FieldErrorReason,
  fieldErrorsText,
  fieldErrorText,
  forbidden,
  internalError,
  invalid,
  invalidWithoutValue,
  notFound,
  notSupported,
  required,
  tooLong,
  tooMany,
} from './errors/field-error.js';
export {
  asStatusError,
  hasCause,
  hasReason,
  ignoreNotFound,
  StatusError,
  type StatusReason,
  statusErrorFrom,
  statusErrors,
} from './errors/status-error.js';
export {
  increment,
  isInt64,
  jsonText,
  parseJson,
  reviveInteger,
  toJsonInteger,
} from './exact-json.js';
export type * from './generated/types.js';
export {
  cloneJson,
  equalIgnoringEmptyLists,
  equalJson,
  isNumber,
  isRecord,
  jsonTypeName,
  type Mutable,
  readJson,
  setOwnProperty,
  withoutNulls,
  withSortedKeys,
} from './json.js';
export { approvalOf, isProtectedGroup } from './kinds/apiextensions/crd-approval.js';
export { customResourceCleanupFinalizer } from './kinds/apiextensions/custom-resource-definition.js';
export { ruleForm } from './kinds/apiextensions/hub-form.js';
export { schemasOf } from './kinds/apiextensions/shared-parts.js';
export { localAvailability } from './kinds/apiregistration/api-service.js';
export { type CronFields, type CronSchedule, parseCronSchedule, scheduleProblem } from './kinds/batch/cron-schedule.js';
export { declarableFeatures, featuresToRun, featuresToUpdate, undeclaredFeatures } from './kinds/core/declared-features.js';
export { needsHealthCheck, needsNodePorts } from './kinds/core/service-traffic.js';
export { mandatoryFlowSchemas, mandatoryPriorityLevels } from './kinds/flowcontrol/mandatory.js';
export { definitionOf, definitionOfKind, definitions, kinds } from './kinds/kinds.js';
export { allowsNamespace, gatewayControllerName, ingressClassOf } from './kinds/networking/gateway-selection.js';
export { ingressUrls } from './kinds/networking/ingress-urls.js';
export { type ResourceNames, type ResourceType, resourceTypes } from './kinds/resource-types.js';
export { systemPriorityClasses } from './kinds/scheduling/priority-class.js';
export { classAnnotation, storageClassOf } from './kinds/storage/class-name.js';
export { localConversion } from './local-conversion.js';
export {
  addressOwnerTypes,
  canonicalAddress,
  confinedAnnotation,
  endpointAddresses,
  type ForeignOwner,
  foreignOwners,
  isApiService,
  type ListObjects,
  podAddresses,
  serviceAddresses,
} from './namespace-boundary/address-owners.js';
export {
  canReferOutside,
  type OutsideReference,
  objectsReferringOutside,
  outsideReferences,
  referringTypes,
} from './namespace-boundary/outside-references.js';
export { isReady, jobFinishedCondition, podIsTerminal } from './object-state.js';
export {
  apiVersionOf,
  type Draft,
  type GroupKind,
  type GroupResource,
  type GroupVersion,
  type GroupVersionKind,
  groupResourceText,
  groupVersionKindText,
  type KubernetesObject,
  type Persisted,
  type PersistedMeta,
  parseApiVersion,
} from './objects.js';
export { applyPatch, applyPatchType, type PatchType, patchTypes } from './patch/apply-patch.js';
export { jsonMergePatch } from './patch/json-merge-patch.js';
export { threeWayPatch } from './patch/three-way-patch.js';
export { podSecurityViolations, violationDetails, violationReasons } from './pod-security/evaluate.js';
export {
  compareLevels,
  type LevelVersion,
  levelVersionText,
  type PodSecurityPolicy,
  podSecurityPolicyOf,
  sameLevelVersion,
} from './pod-security/level.js';
export type { Violation } from './pod-security/messages.js';
export type { PodParts } from './pod-templates.js';
export { podPartsOf, podSpecPath, podTemplateResources } from './pod-templates.js';
export { claimNameOf, claimNamesOf } from './pods/claim-names.js';
export { defaultPodTemplate } from './pods/default-pod-spec.js';
export { isMirror, mirrorAnnotation } from './pods/mirror.js';
export { type Amounts, addAmounts, podAmounts } from './pods/pod-amounts.js';
export {
  deviceClassFor,
  deviceKeyOf,
  draNames,
  isAvailableOn,
  isClaimedResource,
  isDeviceResource,
  isExtendedResourceClaim,
  isReservedFor,
  podClaimsOf,
  reservedPodsOf,
  resourceClaimNamesOf,
  toleratesDeviceTaint,
} from './pods/resource-claims.js';
export {
  hasRestartAllRule,
  mayRestart,
  restartAction,
} from './pods/restart-rules.js';
export { safeSysctls } from './pods/safe-sysctls.js';
export { chargeQuotas, type QuotaRequest } from './quota/charge.js';
export type { ClaimContext } from './quota/device-usage.js';
export { type CountedObjects, recountQuota } from './quota/recount.js';
export { inQuotaScopes } from './quota/scopes.js';
export { quotaNamesOf } from './quota/tracked.js';
export { quotaUsageOf } from './quota/usage.js';
export { decodeModel } from './schema/decode.js';
export { type ModelSchema, modelSchema, type Schema } from './schema/schema.js';
export {
  type FieldRequirement,
  fieldMatcher,
  fieldSelectorText,
  parseFieldSelector,
  requiredFieldValue,
} from './selectors/field-selector.js';
export {
  labelSelectorGoText,
  labelSelectorRequirements,
  labelSelectorText,
  matchesLabelSelector,
} from './selectors/label-selector.js';
export { matchesRequiredNodes, matchesTerm } from './selectors/node-selector.js';
export { parseLabelSelector, SelectorError } from './selectors/parse-label-selector.js';
export { matchesRequirements, type Requirement } from './selectors/requirement.js';
export { listsAny, resourceEntries } from './selectors/rule-entries.js';
export { hardEffects, tolerates, untoleratedTaint } from './selectors/tolerations.js';
export {
  type DecodedObject,
  type DecodeErrorMapper,
  type DecodeOptions,
  decodeObject,
  type FieldValidation,
  undecodableObjectError,
} from './strategy/decode-object.js';
export {
  applyDefaults,
  dropSystemMeta,
  prepareForCreate,
  prepareForPartUpdate,
  prepareForStatusUpdate,
  prepareForUpdate,
} from './strategy/prepare.js';
export { type AddressRules, strictErrors } from './strategy/strict-errors.js';
export { checkCreate, checkPartUpdate, checkStatusUpdate, checkUpdate } from './strategy/validate.js';
export { applySchemaDefaults, dropForbiddenNulls } from './structural/apply-schema-defaults.js';
export { isUnchanged } from './structural/is-unchanged.js';
export { pruneObject } from './structural/prune.js';
export { ruleErrorPath } from './structural/rule-path.js';
export { additionalSchema, type StructuralSchema } from './structural/structural-schema.js';
export { rejectsLoopbackEndpoints } from './validation/address-errors.js';
export { validateDomainPrefixedPath } from './validation/domain-prefixed-path.js';
export { equalSpecs } from './validation/equal-specs.js';
export { fieldManagerBytesMax, isPrintable, validateFieldManager } from './validation/field-manager.js';
export { validateLabelRequirement, validateOperator } from './validation/label-selector.js';
export {
  dns1035LabelProblems,
  dns1123LabelProblems,
  dns1123SubdomainProblems,
  labelValueProblems,
  maskTrailingDash,
  pathSegmentProblems,
  qualifiedNameProblems,
} from './validation/names.js';
export { validateAnnotations, validateLabels } from './validation/object-meta.js';
export { ipAmbiguity } from './validation/strict-ip.js';
export { compareVersions } from './values/compare-versions.js';
export { goDurationText, parseGoDuration } from './values/go-duration.js';
export { goEscapes, goJson, goQuoted } from './values/go-quoted.js';
export { compileGoRegexp } from './values/go-regexp.js';
export { type IntOrString, isPercent, scaledValue } from './values/int-or-string.js';
export { mayKubeletSetLabel } from './values/node-labels.js';
export {
  addQuantities,
  canonicalQuantity,
  compareQuantities,
  parseLargeQuantity,
  parseQuantity,
  type Quantity,
  quantityMilliValue,
  quantityText,
  quantityValue,
} from './values/quantity.js';
export { durationMs, microTimeText, parseTime, timeText } from './values/time.js';
export { isMiscasedZone, isNonIanaZone } from './values/time-zones.js';
