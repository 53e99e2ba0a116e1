import { silentLogger } from '@flotilla/base';
import { createMetrics, systemClock } from '@flotilla/process';
import { readAdmissionConfig } from './admission/admission-config.js';
import { readAuditPolicy } from './audit/policy-file.js';
import { readAuthentication } from './auth/authentication.js';
import { readAuthorizationModes } from './auth/authorization-flags.js';
import type { ApiServerFlags } from './config.js';
import { readEncryptionConfig } from './storage/encryption/config.js';
import { readRemoteServer } from './webhooks/kubeconfig.js';

/**
 * Reads the configuration files as a start does, and connects to nothing.
 * @throws ConfigError
 */
export function checkFiles(flags: ApiServerFlags): void {
  readAdmissionConfig(flags.admissionControlConfigFile);
  readAuthentication(flags, { clock: systemClock, log: silentLogger, metrics: createMetrics() }).close();
  readAuthorizationModes(flags);
  if (flags.encryptionProviderConfig !== undefined) readEncryptionConfig(flags.encryptionProviderConfig, systemClock);
  checkAuditFiles(flags);
}

/** A start reads them only if auditing has both a policy and a backend. */
function checkAuditFiles({ auditPolicyFile, auditLogPath, auditWebhookConfigFile }: ApiServerFlags): void {
  if (!auditPolicyFile || (!auditLogPath && !auditWebhookConfigFile)) return;
  readAuditPolicy(auditPolicyFile, () => {});
  if (auditWebhookConfigFile) readRemoteServer(auditWebhookConfigFile);
}
