export { onlyCopies } from '@flotilla/operations';
export { isShuttingDown } from '@flotilla/system';
export { connect, connectAsAdmin, connectAsKubelet, withClient } from './cluster/api-clients.js';
export { keepChangedEndpoint } from './cluster/endpoint-settings.js';
export { lostTrustText } from './cluster/identity/lost-trust.js';
export { chooseMachineId } from './cluster/identity/machine-id.js';
export { replacedProblem } from './cluster/identity/replaced-machine.js';
export { joinCommand, joinTarget } from './cluster/join-command.js';
export {
  createToken,
  downloadSettings,
  nodeToken,
  readClusterInfo,
  uploadCertificates,
  waitForTokenSignature,
} from './cluster/publish-cluster-config.js';
export { waitForHealthyProcesses, waitForStoreListener } from './cluster/readiness.js';
export { StoreMembers } from './cluster/store-members.js';
export { cancelOperations } from './commands/cancel/cancel.js';
export { changeAddress, changeStoreHosts } from './commands/change/change-address.js';
export { changeCidrs } from './commands/change/change-cidrs.js';
export { changeEndpoint } from './commands/change/change-endpoint.js';
export { changeNetwork } from './commands/change/change-network.js';
export { changeSettings } from './commands/change/change-settings.js';
export { changeWireguard } from './commands/change/change-wireguard.js';
export { withEarlierCredentials } from './commands/init/earlier-credentials.js';
export { initSteps } from './commands/init/init.js';
export { type Discovery, discoverCluster } from './commands/join/discover.js';
export { discoverByFile } from './commands/join/discover-by-file.js';
export { joinControlPlaneSteps } from './commands/join/join-as-control-plane.js';
export { isRejoining, joinNodeSteps } from './commands/join/join-as-node.js';
export { hostsEntrySteps } from './commands/join/join-hosts-entry.js';
export { downloadJoiningConfig } from './commands/join/joining-config.js';
export { deleteState, deletionReport, hasDataOnOwnDisk, isWiped } from './commands/reset/delete-state.js';
export { resetSteps } from './commands/reset/reset.js';
export { wipe } from './commands/reset/wipe.js';
export { restoreSteps } from './commands/restore/restore.js';
export { replaceNode } from './commands/retire/replace.js';
export { retireNode } from './commands/retire/retire.js';
export { dryRunReport } from './commands/shared/dry-run.js';
export { joinVersionCheck, machineVersions, upgradeOrderCheck } from './commands/shared/machine-versions.js';
export { outageWarning } from './commands/shared/outage.js';
export { runOperation, runSteps } from './commands/shared/run-operation.js';
export { machineProblem, startMachine } from './commands/start/start.js';
export { leftOutMember } from './commands/store-repair/left-out-member.js';
export { recoverStore } from './commands/store-repair/recover.js';
export { rejoinStore } from './commands/store-repair/rejoin.js';
export { upgradeFindings } from './commands/upgrade/findings.js';
export { pendingReleaseNotes } from './commands/upgrade/release-notes.js';
export { upgradeSteps } from './commands/upgrade/upgrade.js';
export { createUserSteps, listUsers, resumeUserSteps, revokeUserSteps } from './commands/users/users.js';
export {
  checkEndpoint,
  checkPool,
  givenCidrs,
  readSettings,
  type SettingsFlags,
} from './config/cluster-settings.js';
export { type KubeadmConfig, listAt, readConfigFile, textAt, valueAt } from './config/config-file.js';
export { addKubeadmFlags, readKubeadmFlags } from './config/kubeadm-flags.js';
export { defaultNetwork, initialNetwork, type NetworkFlags, readNetworkFlags } from './config/network-settings.js';
export { standardCidrs } from './config/standard-cidrs.js';
export {
  type BootstrapToken,
  checkTokenOptions,
  describeToken,
  generateToken,
  nodeTokenGroup,
  parseToken,
  readTtl,
  tokenNamespace,
  tokenSecretName,
  tokenSecretType,
  tokenUsages,
} from './config/tokens/bootstrap-token.js';
export { parseCertificateKey } from './config/tokens/certificate-key.js';
export { readTokens } from './config/tokens/configured-tokens.js';
export { initialWireguard } from './config/wireguard-settings.js';
export { refuseTakenName } from './credentials/certificates/node-credentials.js';
export { renewCertificates } from './credentials/certificates/renew-certificates.js';
export { encryptSecrets, importEncryptionKeys } from './credentials/keys/encrypt-secrets.js';
export { keyWarnings } from './credentials/keys/key-warnings.js';
export { finishCaRotation, rotateCa } from './credentials/keys/rotate-ca.js';
export { storedSecrets } from './credentials/keys/stored-secrets.js';
export { isInstalledFromArchive, upgradeToArchive, verifiedArchive, verifiedArchives } from './distribution/archive.js';
export { keepAddress } from './follow/keep-address.js';
export { storeHostHooks, supervisorHooks } from './follow/supervisor-hooks.js';
export { followAddress } from './local/address-change.js';
export { withoutLocalDomain } from './local/hosts-entry.js';
export { unfinishedOperations } from './local/journal.js';
export { keptDirectories, keptVolumesOf, localVolumes } from './local/local-volumes.js';
export { runWithoutJournal, type Step } from './local/operation.js';
export { refuseRetired } from './local/preconditions.js';
export { rebootReason } from './local/reboot-due.js';
export { startService } from './local/service.js';
export { stopCluster } from './local/stop-cluster.js';
export { waitForWireguard } from './local/wireguard-start.js';
export type { Check } from './preflight/check.js';
export { chooseCidrs } from './preflight/cidr-checks.js';
export { clockCheck } from './preflight/clock-check.js';
export { firewallCheck } from './preflight/firewall-check.js';
export {
  checkLine,
  type FailedCheck,
  failedChecks,
  kubeadmManifestChecks,
  machineChecks,
  portChecks,
  refuseOtherCluster,
  rootCheck,
  runChecks,
} from './preflight/preflight.js';
export { storeChecks } from './preflight/store-checks.js';
export { getsWireguard, refuseUnencryptedJoin } from './preflight/wireguard-checks.js';
export { serveHostAgent } from './remote/agent-session.js';
export { changeAddresses, chooseControlPlane, runOnControlPlane } from './remote/change-machines.js';
export { createCluster } from './remote/create-cluster.js';
export { previewCluster } from './remote/preview-cluster.js';
export { readClusterFile, withRemoteCluster } from './remote/run-on-machines.js';
export { sampleConfig } from './remote/sample-config.js';
export { keepSecuring, secureCluster } from './secure/secure-cluster.js';
export { checkSetupValues, checkValues } from './settings/check-values.js';
export { refuseLostWritingKey } from './settings/checks/encryption.js';
export { checkNames, parseCheckNames } from './settings/checks/names.js';
export { isFirstSetup, keepSettings, keptText, lackingText, machineMentions, withoutDefaults } from './settings/keep-settings.js';
export {
  addIgnorePreflightFlag,
  addMachineFlags,
  type MachineFlags,
  type MachineOptions,
  readMachineOptions,
} from './settings/machine-options.js';
export { clusterValues, withAssignments } from './settings/machine-values.js';
export { readSettingsText } from './settings/print-settings.js';
export { readRequest } from './settings/read-request.js';
export type { SettingsRequest } from './settings/request.js';
export { restoredInit } from './settings/restored-init.js';
export { retrySettings } from './settings/retry.js';
export { canRollOut, checkSharedMentions, withDocument } from './settings/setup.js';
export { signSettingsHere } from './settings/sign-settings.js';
export { readVacancies } from './settings/vacancies.js';
export { assignmentsOf } from './settings/values.js';
export { tokenTtlMs } from './waiting/limits.js';
