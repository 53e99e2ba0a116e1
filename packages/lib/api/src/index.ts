export { isIpv4, isIpv6 } from '@flotilla/base';
export { handOverFields } from './apply/hand-over.ts';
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
} from './apply/index.ts';
export { ageText, type Cell, type Column, sinceText } from './columns/column.ts';
export {
  type PartialObjectMetadata,
  partialObjectMetadata,
  type Table,
  type TableColumnDefinition,
  type TableOptions,
  type TableRow,
  tableOf,
  tableRowOf,
} from './columns/table.ts';
export { type AcmeReason, acmeAnnotations, acmeNames } from './conventions/acme-protocol.ts';
export {
  ingressTlsSecrets,
  listenerTlsSecrets,
  optsOutOfAcme,
  servedIngresses,
  type TlsListener,
  type TlsSecret,
} from './conventions/acme-selection.ts';
export { alertAnnotations, alertNames, unconfirmedHeartbeatAnnotation } from './conventions/alerts.ts';
export { isExcludedFromBackups, isLocalDirectory } from './conventions/backed-up-volumes.ts';
export { backupChecksOf } from './conventions/backup-checks.ts';
export {
  type BackupPlace,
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
} from './conventions/backup-protocol.ts';
export { confineUsersLabel, hasKubernetesTiming, timingSetting } from './conventions/cluster-settings.ts';
export {
  type ComposeLimits,
  type ComposePod,
  composeNames,
  hasAllPorts,
  isComposeHostName,
  isComposePod,
  isTmpfsOption,
  ulimitNames,
} from './conventions/compose.ts';
export {
  type ArchivePart,
  type ComposeFiles,
  composeFileNames,
  type FileArchive,
  inlineArchiveBytesMax,
  isFileClaim,
  isUnwrittenFileClaim,
  writtenVersionsOf,
} from './conventions/compose-files.ts';
export {
  composeFilesOf,
  composeLimitsOf,
  hasFileArchive,
  parseComposeFiles,
  parseComposeLimits,
  parseComposePod,
} from './conventions/compose-pod.ts';
export { consoleHeartbeat, consoleNames, cronJobLabel, isConsolePod, jobSpecOf } from './conventions/consoles.ts';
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
} from './conventions/disk-room.ts';
export {
  endedNames,
  endedReplicas,
  endingOf,
  endingsIn,
  podHasEnded,
  staysEnded,
  withEndings,
} from './conventions/ended.ts';
export { expectedMembersAnnotation, expectedMembersOf } from './conventions/expected-members.ts';
export { gatewayIdentity } from './conventions/gateway-identity.ts';
export { gatewaySettings, rejectedVersionSuffix } from './conventions/gateway-settings.ts';
export { gatewaySharing, listsNamespace } from './conventions/gateway-sharing.ts';
export { defaultGatewaySource, gatewaySource } from './conventions/gateway-source.ts';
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
} from './conventions/image-catalog.ts';
export {
  type AnyRole,
  matchesOnNamespaceObject,
  missingDriverRule,
  missingSessionRules,
  openedFamily,
  usedRoles,
  withFamilyClosed,
} from './conventions/lost-effects.ts';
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
} from './conventions/lost-nodes.ts';
export {
  isMachineId,
  machineId,
  machineIdAnnotation,
  nodeOwner,
  type Registration,
  registrationOf,
} from './conventions/machine-identity.ts';
export {
  isLinkPair,
  linkNames,
  type NetworkLink,
  type NetworkMember,
  networkLinkOf,
  networkMembers,
  peerNamesOf,
  unconnectedLinkSpec,
} from './conventions/network-links.ts';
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
} from './conventions/node-probes.ts';
export { controlPlaneLabel, internalAddresses, internalIps, isControlPlane, nodeLeaseNamespace } from './conventions/nodes.ts';
export {
  jsonAnnotation,
  moveOf,
  operationAnnotations,
  operationLease,
  type UnfinishedOperation,
  unfinishedOperationsIn,
  type VolumeMove,
} from './conventions/operations.ts';
export { networkPods, proxyIdentity } from './conventions/proxy-identity.ts';
export { applicationMarkOf, recordedImages, releaseImagesAnnotation, releaseRecordLabel } from './conventions/release-records.ts';
export { removedSwitches, switchReplacement } from './conventions/removed-switches.ts';
export { rootCaConfigMapName } from './conventions/root-ca.ts';
export { currentCertificateAnnotation, reservedNameReason } from './conventions/serving-request.ts';
export { type SettingsReport, settingsAnnotations, settingsReportOf } from './conventions/settings.ts';
export { siteCompression } from './conventions/site-compression.ts';
export {
  encodeTraffic,
  isFailingPeriod,
  siteTraffic,
  sumOfPeriods,
  type TrafficPeriod,
  type TrafficReport,
  trafficIn,
} from './conventions/site-traffic.ts';
export { storeLearnersAnnotation, storeLearnersOf } from './conventions/store-learners.ts';
export { isSystemPath, locationOf, unclaimedVolumesOf } from './conventions/unclaimed-volumes.ts';
export { isSuspendedUser, suspendedAnnotation, usersNamespace } from './conventions/users.ts';
export { rejectedCertificateEvent, webhookHost } from './conventions/webhook-events.ts';
export { type WireguardEntry, WireguardTopology, wireguardAnnotation } from './conventions/wireguard.ts';
export { type CustomDefinitionParts, customDefinition, type RuleCheck, schemaOf } from './custom/custom-definition.ts';
export type {
  Conversion,
  Definition,
  LocalConversion,
  PartUpdate,
  RemoteConversion,
  ScaleRules,
  Subresource,
  Verb,
} from './definition.ts';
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
} from './errors/field-error.ts';
export {
  asStatusError,
  hasCause,
  hasReason,
  ignoreNotFound,
  StatusError,
  type StatusReason,
  statusErrorFrom,
  statusErrors,
} from './errors/status-error.ts';
export {
  increment,
  isInt64,
  jsonText,
  parseJson,
  reviveInteger,
  toJsonInteger,
} from './exact-json.ts';
export type * from './generated/types.ts';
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
} from './json.ts';
export { approvalOf, isProtectedGroup } from './kinds/apiextensions/crd-approval.ts';
export { customResourceCleanupFinalizer } from './kinds/apiextensions/custom-resource-definition.ts';
export { ruleForm } from './kinds/apiextensions/hub-form.ts';
export { schemasOf } from './kinds/apiextensions/shared-parts.ts';
export { localAvailability } from './kinds/apiregistration/api-service.ts';
export { type CronFields, type CronSchedule, parseCronSchedule, scheduleProblem } from './kinds/batch/cron-schedule.ts';
export { declarableFeatures, featuresToRun, featuresToUpdate, undeclaredFeatures } from './kinds/core/declared-features.ts';
export { needsHealthCheck, needsNodePorts } from './kinds/core/service-traffic.ts';
export { mandatoryFlowSchemas, mandatoryPriorityLevels } from './kinds/flowcontrol/mandatory.ts';
export { definitionOf, definitionOfKind, definitions, kinds } from './kinds/kinds.ts';
export { addressOfHost, hostOfAddress } from './kinds/networking/address-hosts.ts';
export { allowsNamespace, gatewayControllerName, ingressClassOf } from './kinds/networking/gateway-selection.ts';
export { ingressPorts, ingressUrls, servingAddresses, urlRequirement } from './kinds/networking/ingress-urls.ts';
export { type ResourceNames, type ResourceType, resourceTypes } from './kinds/resource-types.ts';
export { systemPriorityClasses } from './kinds/scheduling/priority-class.ts';
export { classAnnotation, storageClassOf } from './kinds/storage/class-name.ts';
export { localConversion } from './local-conversion.ts';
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
} from './namespace-boundary/address-owners.ts';
export {
  canReferOutside,
  type OutsideReference,
  outsideReferences,
} from './namespace-boundary/outside-references.ts';
export {
  deploymentHasEnded,
  isOwnedBy,
  isReady,
  jobFinishedCondition,
  jobResultCondition,
  podIsTerminal,
} from './object-state.ts';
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
} from './objects.ts';
export { applyPatch, applyPatchType, type PatchType, patchTypes } from './patch/apply-patch.ts';
export { jsonMergePatch } from './patch/json-merge-patch.ts';
export { threeWayPatch } from './patch/three-way-patch.ts';
export { podSecurityViolations, violationDetails, violationReasons } from './pod-security/evaluate.ts';
export {
  compareLevels,
  type LevelVersion,
  levelVersionText,
  type PodSecurityPolicy,
  podSecurityPolicyOf,
  sameLevelVersion,
} from './pod-security/level.ts';
export type { Violation } from './pod-security/messages.ts';
export type { PodParts } from './pod-templates.ts';
export { podPartsOf, podSpecPath, podTemplateResources } from './pod-templates.ts';
export { claimNameOf, claimNamesOf } from './pods/claim-names.ts';
export { defaultPodTemplate } from './pods/default-pod-spec.ts';
export { isMirror, mirrorAnnotation } from './pods/mirror.ts';
export { type Amounts, addAmounts, podAmounts } from './pods/pod-amounts.ts';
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
} from './pods/resource-claims.ts';
export {
  hasRestartAllRule,
  mayRestart,
  restartAction,
} from './pods/restart-rules.ts';
export { safeSysctls } from './pods/safe-sysctls.ts';
export { chargeQuotas, type QuotaRequest } from './quota/charge.ts';
export type { ClaimContext } from './quota/device-usage.ts';
export { type CountedObjects, recountQuota } from './quota/recount.ts';
export { inQuotaScopes } from './quota/scopes.ts';
export { quotaNamesOf } from './quota/tracked.ts';
export { quotaUsageOf } from './quota/usage.ts';
export { decodeModel } from './schema/decode.ts';
export { type ModelSchema, modelSchema, type Schema } from './schema/schema.ts';
export {
  type FieldRequirement,
  fieldMatcher,
  fieldSelectorText,
  parseFieldSelector,
  requiredFieldValue,
} from './selectors/field-selector.ts';
export {
  labelSelectorGoText,
  labelSelectorRequirements,
  labelSelectorText,
  matchesLabelSelector,
} from './selectors/label-selector.ts';
export { matchesRequiredNodes, matchesTerm } from './selectors/node-selector.ts';
export { parseLabelSelector, SelectorError } from './selectors/parse-label-selector.ts';
export { matchesRequirements, type Requirement } from './selectors/requirement.ts';
export { grantsAny, listsAny, resourceEntries } from './selectors/rule-entries.ts';
export { hardEffects, tolerates, untoleratedTaint } from './selectors/tolerations.ts';
export {
  type DecodedObject,
  type DecodeErrorMapper,
  type DecodeOptions,
  decodeObject,
  type FieldValidation,
  undecodableObjectError,
} from './strategy/decode-object.ts';
export {
  applyDefaults,
  dropSystemMeta,
  prepareForCreate,
  prepareForPartUpdate,
  prepareForStatusUpdate,
  prepareForUpdate,
} from './strategy/prepare.ts';
export { type AddressRules, strictErrors } from './strategy/strict-errors.ts';
export { checkCreate, checkPartUpdate, checkStatusUpdate, checkUpdate } from './strategy/validate.ts';
export { applySchemaDefaults, dropForbiddenNulls } from './structural/apply-schema-defaults.ts';
export { isUnchanged } from './structural/is-unchanged.ts';
export { pruneObject } from './structural/prune.ts';
export { ruleErrorPath } from './structural/rule-path.ts';
export { additionalSchema, type StructuralSchema } from './structural/structural-schema.ts';
export { rejectsLoopbackEndpoints } from './validation/address-errors.ts';
export { validateDomainPrefixedPath } from './validation/domain-prefixed-path.ts';
export { equalSpecs } from './validation/equal-specs.ts';
export { fieldManagerBytesMax, isPrintable, validateFieldManager } from './validation/field-manager.ts';
export { validateLabelRequirement, validateOperator } from './validation/label-selector.ts';
export {
  dns1035LabelProblems,
  dns1123LabelProblems,
  dns1123SubdomainProblems,
  labelValueProblems,
  maskTrailingDash,
  pathSegmentProblems,
  qualifiedNameProblems,
} from './validation/names.ts';
export { validateAnnotations, validateLabels } from './validation/object-meta.ts';
export { compareVersions } from './values/compare-versions.ts';
export { goDurationText, parseGoDuration } from './values/go-duration.ts';
export { goEscapes, goJson, goQuoted } from './values/go-quoted.ts';
export { compileGoRegexp } from './values/go-regexp.ts';
export { type IntOrString, isPercent, scaledValue } from './values/int-or-string.ts';
export { mayKubeletSetLabel } from './values/node-labels.ts';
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
} from './values/quantity.ts';
export { durationMs, microTimeText, parseTime, timeText } from './values/time.ts';
export { isMiscasedZone, isNonIanaZone } from './values/time-zones.ts';
export {
  isOfRevision,
  revisionAnnotation,
  revisionHistoryAnnotation,
  revisionNumber,
  type WorkloadRevision,
  workloadRevisions,
} from './workload-revisions.ts';
