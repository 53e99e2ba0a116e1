import type { UpgradeCheck } from '../check.js';
import { driverRolesCheck, namespaceUsersCheck, privilegedNamespacesCheck, sessionRolesCheck } from './access.js';
import { localBackendsCheck, sourceRangesCheck } from './networks.js';
import { nodeFileChecks } from './node-files.js';
import { matchConditionsCheck, oldBehaviorsCheck, policyScopeCheck, timingCheck } from './remaining.js';
import { sharedSitesCheck, siteCertificatesCheck } from './sites.js';
import { proxiedServersCheck, webhookCertificatesCheck } from './webhooks.js';
import { claimTemplatesCheck, podTemplatesCheck, storageClassesCheck } from './workloads.js';

export const switchChecks: readonly UpgradeCheck[] = [
  sharedSitesCheck,
  localBackendsCheck,
  webhookCertificatesCheck,
  proxiedServersCheck,
  matchConditionsCheck,
  podTemplatesCheck,
  storageClassesCheck,
  sourceRangesCheck,
  sessionRolesCheck,
  driverRolesCheck,
  ...nodeFileChecks,
  siteCertificatesCheck,
  namespaceUsersCheck,
  privilegedNamespacesCheck,
  claimTemplatesCheck,
  policyScopeCheck,
  oldBehaviorsCheck,
  timingCheck,
];
