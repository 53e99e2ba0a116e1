import { backedUpClaims } from './backed-up-claims.js';
import type { UpgradeCheck } from './check.js';
import { daemonSettingsCheck } from './daemon-settings.js';
import { evictionThresholdsCheck } from './eviction-thresholds.js';
import { expiredCertificates, httpsRedirects } from './https-redirects.js';
import { imageProxyCheck } from './image-proxy.js';
import { isolation, networkPolicies, podTraffic, privateVolumes } from './machine-safety.js';
import { oldContainers, oldMachines } from './old-releases.js';
import { switchChecks } from './switches/index.js';
import { unfinishedOperation, unfinishedRestore } from './unfinished-work.js';

/** What `upgrade plan` and `upgrade apply` check on a machine that runs an earlier release, in the order of their output. */
export const upgradeChecks: readonly UpgradeCheck[] = [
  oldMachines,
  oldContainers,
  unfinishedOperation,
  unfinishedRestore,
  isolation,
  networkPolicies,
  privateVolumes,
  podTraffic,
  daemonSettingsCheck,
  imageProxyCheck,
  evictionThresholdsCheck,
  ...switchChecks,
  expiredCertificates,
  httpsRedirects,
  backedUpClaims,
];
