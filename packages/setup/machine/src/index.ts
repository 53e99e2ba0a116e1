export { onlyCopies } from '@flotilla/operations';
export { isShuttingDown } from '@flotilla/system';
export { followAddress } from './bootstrap/address-change.js';
export { connect, connectAsAdmin, connectAsKubelet, withClient } from './bootstrap/api-clients.js';
export { type Discovery, discoverCluster } from './bootstrap/discover.js';
export { discoverByFile } from './bootstrap/discover-by-file.js';
export { dryRunReport } from './bootstrap/dry-run.js';
export { keepChangedEndpoint } from './bootstrap/endpoint-settings.js';
export { withoutLocalDomain } from './bootstrap/hosts-entry.js';
export { joinCommand, joinTarget } from './bootstrap/join-command.js';
export { hostsEntrySteps } from './bootstrap/join-hosts-entry.js';
export { addKubeadmFlags, readKubeadmFlags } from './bootstrap/kubeadm-flags.js';
export {
  addIgnorePreflightFlag,
  addMachineFlags,
  type MachineFlags,
  type MachineOptions,
  readMachineOptions,
} from './bootstrap/machine-options.js';
export { refuseTakenName } from './bootstrap/node-credentials.js';
export {
  createToken,
  downloadSettings,
  nodeToken,
  readClusterInfo,
  uploadCertificates,
  waitForTokenSignature,
} from './bootstrap/publish-cluster-config.js';
export {
  waitForHealthyProcesses,
  /** @deprecated Use `waitForHealthyProcesses`. */
  waitForHealthyProcesses as allHealthy,
  waitForStoreListener,
  /** @deprecated Use `waitForStoreListener`. */
  waitForStoreListener as storeListens,
} from './bootstrap/readiness.js';
export { renewCertificates } from './bootstrap/renew-certificates.js';
export { startService } from './bootstrap/service.js';
export { StoreMembers } from './bootstrap/store-members.js';
export { waitForWireguard } from './bootstrap/wireguard-start.js';
export { isInstalledFromArchive, upgradeToArchive, verifiedArchive, verifiedArchives } from './distribution/archive.js';
export { keepAddress } from './follow/keep-address.js';
export { storeHostHooks, supervisorHooks } from './follow/supervisor-hooks.js';
export { chooseMachineId } from './identity/machine-id.js';
export { replacedProblem } from './identity/replaced-machine.js';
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
} from './joining/bootstrap-token.js';
export { parseCertificateKey } from './joining/certificate-key.js';
export {
  checkEndpoint,
  checkPool,
  givenCidrs,
  readSettings,
  type SettingsFlags,
} from './joining/cluster-settings.js';
export { type KubeadmConfig, listAt, readConfigFile, textAt, valueAt } from './joining/config-file.js';
export { readTokens } from './joining/configured-tokens.js';
export { defaultNetwork, initialNetwork, type NetworkFlags, readNetworkFlags } from './joining/network-settings.js';
export { initialWireguard } from './joining/wireguard-settings.js';
export { encryptSecrets, importEncryptionKeys } from './keys/encrypt-secrets.js';
export { keyWarnings } from './keys/key-warnings.js';
export { finishCaRotation, rotateCa } from './keys/rotate-ca.js';
export { storedSecrets } from './keys/stored-secrets.js';
export { tokenTtlMs } from './limits.js';
export { keptVolumesOf, localVolumes } from './local-volumes.js';
export { cancelOperations } from './operations/cancel.js';
export { changeAddress, changeStoreHosts } from './operations/change-address.js';
export { changeCidrs } from './operations/change-cidrs.js';
export { changeEndpoint } from './operations/change-endpoint.js';
export { changeNetwork } from './operations/change-network.js';
export { changeWireguard } from './operations/change-wireguard.js';
export { initSteps } from './operations/init.js';
export { joinControlPlaneSteps } from './operations/join-as-control-plane.js';
export { isRejoining, joinNodeSteps } from './operations/join-as-node.js';
export { outageWarning } from './operations/outage.js';
export { replaceNode } from './operations/replace.js';
export { resetSteps } from './operations/reset.js';
export { restoreSteps } from './operations/restore.js';
export { retireNode } from './operations/retire.js';
export { runOperation, runSteps } from './operations/run-operation.js';
export { machineProblem, startMachine } from './operations/start.js';
export { stopCluster } from './operations/stop-cluster.js';
export { upgradeSteps } from './operations/upgrade.js';
export { wipe } from './operations/wipe.js';
export { chooseCidrs } from './preflight/cidr-checks.js';
export { clockCheck } from './preflight/clock-check.js';
export { firewallCheck } from './preflight/firewall-check.js';
export {
  type Check,
  kubeadmManifestChecks,
  machineChecks,
  portChecks,
  refuseOtherCluster,
  rootCheck,
  runChecks,
} from './preflight/preflight.js';
export { storeChecks } from './preflight/store-checks.js';
export { wireguardAdvice } from './preflight/wireguard-checks.js';
export { serveHostAgent } from './remote/agent-session.js';
export { changeAddresses, runOnControlPlane } from './remote/change-machines.js';
export { createCluster } from './remote/create-cluster.js';
export { readClusterFile, withRemoteCluster } from './remote/run-on-machines.js';
export { sampleConfig } from './remote/sample-config.js';
export { restoredInit } from './settings/restored-init.js';
export { standardCidrs } from './standard-cidrs.js';
export { unfinishedOperations } from './steps/journal.js';
export { runWithoutJournal, type Step } from './steps/operation.js';
export { refuseRetired } from './steps/preconditions.js';
export { leftOutMember } from './store-repair/left-out-member.js';
export { recoverStore } from './store-repair/recover.js';
export { rejoinStore } from './store-repair/rejoin.js';
export { clusterNotes } from './upgrade/cluster-notes.js';
export { joinVersionCheck, machineVersions, upgradeOrderCheck } from './upgrade/machine-versions.js';
export { createUserSteps, listUsers, revokeUserSteps } from './users/users.js';
