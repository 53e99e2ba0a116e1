export { shellQuote } from '@flotilla/base';
export { applyAddons, applyAddonsWithRetry, createOrReplace, retryLostRaces, upgradedKinds } from './addons/addons.js';
export type { Warn } from './addons/dropped-values.js';
export { applyObject, checkAppliedName } from './addons/manifests.js';
export { isKustomizeVersion, parseManifests, readManifests } from './addons/read-manifests.js';
export { alertsFile } from './alerts-file.js';
export { type ApplyOptions, applyTarget } from './apply/apply-target.js';
export { lastAppliedAnnotation, withLastApplied } from './apply/last-applied.js';
export { type FileSelection, type Manifest, manifestFiles, readManifestFiles } from './apply/manifest-files.js';
export { type Target, targetOf } from './apply/target.js';
export { backupFiles } from './backup-files.js';
export { checkoutRoot, cliCommandName, defaultStateDir, flotillaCommand } from './checkout.js';
export { openCluster } from './cluster-client.js';
export { closeState, openPaths } from './disks/close-state.js';
export { missingDisks, recordMounts, refuseMissingDisks } from './disks/missing-disks.js';
export { type StateEntry, scratchDirectory, surveyState, volumesDisk } from './disks/survey.js';
export { manifestErrors } from './manifests/manifest-errors.js';
export { manifestPaths, manifestsDirectory, readKeptManifest } from './manifests/manifest-paths.js';
export { isFlotillaCa, isSameCa } from './pki/cluster-identity.js';
export {
  createEncryptionKey,
  type EncryptionKey,
  type EncryptionKeys,
  encryptionConfigText,
  parseEncryptionKeys,
} from './pki/encryption-keys.js';
export { needsRenewal, readCertificates, userInKubeconfig } from './pki/expiry.js';
export { certificatesInKubeconfig, kubeconfig, kubeconfigValues, withKubeconfigValues } from './pki/kubeconfig.js';
export { type ClusterEntry, clusterOfContext, readKubeconfigFile } from './pki/kubeconfig-file.js';
export { convertKubeconfigKeys, hasUnportableKeys } from './pki/kubeconfig-keys.js';
export { type MergedContext, mergeContext, mergedContexts, removeContext, saveMergedContexts } from './pki/merged-contexts.js';
export { encryptionNotice, ensureEncryptionKey, ensureStateSecrets } from './pki/shared-secrets.js';
export { completeKeyPairs, writeKeyPair, writePrivate } from './pki/write-private.js';
export {
  childOf,
  cpuSeconds,
  identify,
  isAlive,
  isSleeping,
  type ProcessIdentity,
  parseIdentity,
  readIdentity,
  residentBytes,
  signalProcess,
} from './process-identity.js';
export { lockWaitMs, takeLock, withKeysLock } from './process-lock.js';
export { resourceMapper } from './resource-mapper.js';
export { hasAdminKubeconfig, isMachine, placeOf, refuseDowngrade, type SavedCluster, StateDir, withKind } from './state-dir.js';
export {
  type AddonName,
  disabledAddonsKey,
  disableFlagDescription,
  parseDisabledAddons,
  storedDisabledAddons,
} from './topology/addon-names.js';
export { checkCidrs, isDualStack, keepsCidrs, parseCidr } from './topology/addresses.js';
export {
  adminUrl,
  allHosts,
  apiUrl,
  type Cluster,
  composeCommand,
  controlsOtherHosts,
  defaultDnsDomain,
  type ExternalStore,
  type Host,
  type Instance,
  loadbalancerHost,
  localCluster,
  namespaceCluster,
  outsideAddress,
} from './topology/cluster.js';
export { cert, key } from './topology/component-names.js';
export { storeOf, storePeerUrl } from './topology/components.js';
export { adminKubeconfigName, certificateNames, keyFileNames, kubeconfigNames } from './topology/credential-names.js';
export { isLocalName } from './topology/local-name.js';
export {
  type ClusterSettings,
  clusterOf,
  controlPlaneTaint,
  dnsAddressOf,
  hasNodeBalancer,
  hasNodeLoadBalancer,
  hasStoreMember,
  kubeletConfigFile,
  type Machine,
  machineProcesses,
  proxyConfigFile,
  splitEndpoint,
  staticPodPath,
} from './topology/machine.js';
export { apiServersFile, nodeBalancerUrl } from './topology/node-balancer.js';
export { isComponentPort } from './topology/node-load-balancer.js';
export { acceptedFlags, ineffectiveSettings, ownFlags, standardPaths, tokenRulesOf } from './topology/own-flags.js';
export { type ExtraArgs, flagOf, type Plan, type ProcessSpec, stages, type Tracing } from './topology/process-spec.js';
export { addonHosts, hostProcesses, localProcesses, namespaceProcesses, withExtraArgs } from './topology/processes.js';
export {
  type Assignment,
  type CopiedFile,
  copiedFilePath,
  copiedFilesDirectory,
  flagSections,
  isCopiedFile,
  type SettingsProgress,
} from './topology/settings.js';
export { clusterOfStoreHost, type StoreHost, storeHostProcesses } from './topology/store-host.js';
export type { WireguardSettings } from './topology/wireguard.js';
export { removeAbandonedArchives, transitPrefix } from './transit.js';
export { tryListen } from './try-listen.js';
