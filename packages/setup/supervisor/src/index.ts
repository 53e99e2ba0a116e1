export { runRenewal } from './certificate-renewal.js';
export type { CheckContext, ProxyReport } from './checks/check.js';
export { isolationProblem, networkPoliciesProblem } from './checks/confinement.js';
export { type FirewallReport, firewallPreflight, inspectFirewall } from './checks/firewall/index.js';
export {
  type Port,
  portsText,
  type RequiredTraffic,
  requiredPortsOf,
  requiredTrafficOf,
  storePorts,
} from './checks/firewall/required-traffic.js';
export { startChecks } from './checks/index.js';
export { tryProxy, vxlanProblem } from './checks/network-checks.js';
export { automaticRuntime, detectNodeSetup, nodeSetup, withAddOnRuntime } from './checks/node-setup.js';
export { checkRuncFixes, ensureOciRuntime } from './checks/oci-runtime.js';
export { openVolumesProblem } from './checks/volumes-check.js';
export { ComposeHost } from './compose/compose-host.js';
export { ControlClient } from './control/control-client.js';
export { lastLogLine, lastProblem } from './control/last-log-line.js';
export { spawnSupervisor } from './control/spawn-supervisor.js';
export { processCause, processMilestones, startupFailure } from './control/startup.js';
export { stopProcesses } from './control/stop-processes.js';
export { type Control, SupervisedDir } from './control/supervised-dir.js';
export { printWarnings, warningLines, warningText } from './control/warnings.js';
export { Namespaces } from './hosts/namespaces.js';
export { probeChecks } from './node-results.js';
export { hostFaults, processFaults } from './processes/fault-injection.js';
export { hasPredecessor, stopAllBut } from './processes/handover.js';
export { mallocSettings, nodeFlags } from './processes/node-flags.js';
export { wasPlaced } from './processes/placed.js';
export { stopPods } from './processes/stop-pods.js';
export { longestGraceMs, terminatingPods } from './processes/terminating-pods.js';
export { type MachineHooks, runSupervisor } from './run.js';
export type { ProcessStatus } from './supervisor.js';
export { downloadRunc } from './system/download-runc.js';
export { installCommand } from './system/install-command.js';
export { namespacesProblem } from './system/namespace-support.js';
export { logoutWarning, ownCgroup } from './system/own-cgroup.js';
export { requireLinux } from './system/platform.js';
export type { CheckResult } from './system/problem.js';
export { removeTree } from './system/remove-tree.js';
export { needsUserNamespace, rerunInUserNamespace } from './system/run-in-user-namespace.js';
export { inNetworkNamespace, runTrial } from './system/try-command.js';
export { isInstalled, isRoot } from './system/unshare-flags.js';
