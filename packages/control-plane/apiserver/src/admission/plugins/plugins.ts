import type { Clock, Logger, Random } from '@flotilla/base';
import type { Authorizer } from '../../auth/authorizers/authorizer.js';
import type { WebhookClient } from '../../webhooks/webhook-client.js';
import type { AdmissionPlugin } from '../admission.js';
import type { AdmissionConfig } from '../admission-config.js';
import type { AdmissionMetrics } from '../admission-metrics.js';
import { checkExpressions } from '../policies/check-expressions.js';
import { mutatingPolicies } from '../policies/mutating-policies.js';
import { paramAccess } from '../policies/param-access.js';
import { validatingPolicies } from '../policies/validating-policies.js';
import { mutatingWebhooks } from '../webhooks/mutating.js';
import { validatingWebhooks } from '../webhooks/validating.js';
import { alwaysPullImages } from './always-pull-images/index.js';
import { nodeDeclaredFeatureValidator } from './bound-pods/index.js';
import { certificateApproval } from './certificates/approval.js';
import { certificateConditionTimes } from './certificates/condition-times.js';
import { issuedCertificate } from './certificates/issued-certificate.js';
import { certificateRequester } from './certificates/requester.js';
import { certificateSignedRequest } from './certificates/signed-request.js';
import { certificateSigning } from './certificates/signing.js';
import { certificateSubjectRestriction } from './certificates/subject-restriction.js';
import { clusterSettings } from './cluster-settings/index.js';
import { defaultIngressClass } from './default-ingress-class/index.js';
import { defaultStorageClass } from './default-storage-class/index.js';
import { defaultTolerationSeconds } from './default-toleration-seconds/index.js';
import { denyServiceExternalIps } from './deny-external-ips/index.js';
import { deviceAdminAccess } from './devices/admin-access.js';
import { claimStatusAccess } from './devices/claim-status-access.js';
import { deviceSelectors } from './devices/selectors.js';
import { deviceTaintTimes } from './devices/taint-times.js';
import { limitRanger } from './limit-ranger/index.js';
import { confinedEndpoints, namespaceBoundary } from './namespace-boundary/index.js';
import { namespaceLifecycle } from './namespace-lifecycle/index.js';
import { nodeRestriction } from './node-restriction/index.js';
import { ownerReferencesPermissionEnforcement } from './owner-references/index.js';
import { podNodeSelector } from './pod-node-selector/index.js';
import { podResizeValidator } from './pod-resize/index.js';
import { podSecurity } from './pod-security/index.js';
import { podTopologyLabels } from './pod-topology-labels/index.js';
import { priority, systemPriorityClassProtection } from './priority/index.js';
import { privilegedContainers } from './privileged-containers/index.js';
import { rbacEscalation } from './rbac-escalation/index.js';
import { resourceQuota } from './resource-quota/index.js';
import { runtimeClass } from './runtime-class/index.js';
import { serviceAccount } from './service-account/index.js';
import { storageObjectInUseProtection } from './storage-object-in-use/index.js';
import { taintNodesByCondition } from './taint-nodes-by-condition/index.js';
import { unsupportedFeatures } from './unsupported-features/index.js';
import { persistentVolumeClaimResize } from './volume-resize/index.js';

export interface PluginOptions {
  /** For plugins that check permissions beyond those of the request itself. */
  readonly authorizer: Authorizer;
  readonly defaultNotReadyTolerationSeconds: number;
  readonly defaultUnreachableTolerationSeconds: number;
  /** From --enable-admission-plugins and --disable-admission-plugins. */
  readonly enableAdmissionPlugins: readonly string[];
  readonly disableAdmissionPlugins: readonly string[];
  readonly admissionConfig?: AdmissionConfig;
  /** From --allow-privileged. */
  readonly allowPrivileged: boolean;
  readonly webhooks: WebhookClient;
  /** If absent, no metrics are recorded. */
  readonly admissionMetrics?: AdmissionMetrics | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

/** Returns all implemented plugins, in kube-apiserver's execution order. Add new plugins here. */
export function allPlugins(options: PluginOptions): readonly AdmissionPlugin[] {
  const { webhooks: client, authorizer: access, clock, random, log } = options;
  const webhooks = { client, access, clock, log, metrics: options.admissionMetrics };
  return [
    namespaceLifecycle(clock),
    limitRanger(clock),
    serviceAccount({ clock, random }),
    nodeRestriction(access),
    taintNodesByCondition(),
    alwaysPullImages(),
    podSecurity(clock, options.admissionConfig?.PodSecurity, options.admissionMetrics?.podSecurity),
    podNodeSelector(options.admissionConfig?.PodNodeSelector),
    priority(),
    defaultTolerationSeconds({
      notReady: options.defaultNotReadyTolerationSeconds,
      unreachable: options.defaultUnreachableTolerationSeconds,
    }),
    defaultStorageClass(),
    storageObjectInUseProtection(),
    ownerReferencesPermissionEnforcement(access),
    persistentVolumeClaimResize(),
    runtimeClass(),
    certificateApproval(access),
    certificateSigning(access),
    certificateSubjectRestriction(),
    defaultIngressClass(),
    denyServiceExternalIps(),
    podTopologyLabels(),
    nodeDeclaredFeatureValidator(),
    podResizeValidator(),
    mutatingPolicies(access),
    mutatingWebhooks({ ...webhooks, credentials: options.admissionConfig?.MutatingAdmissionWebhook }),
    validatingPolicies({ access, clock, record: options.admissionMetrics?.failedCheck }),
    validatingWebhooks({ ...webhooks, credentials: options.admissionConfig?.ValidatingAdmissionWebhook }),
    resourceQuota(clock, options.admissionConfig?.ResourceQuota),
  ];
}

/**
 * Plugins that run unless listed in --disable-admission-plugins. Unlike in Kubernetes, they include
 * NodeRestriction.
 */
export const defaultPluginNames: ReadonlySet<string> = new Set([
  'NamespaceLifecycle',
  'LimitRanger',
  'ServiceAccount',
  'NodeRestriction',
  'TaintNodesByCondition',
  'PodSecurity',
  'Priority',
  'DefaultTolerationSeconds',
  'DefaultStorageClass',
  'StorageObjectInUseProtection',
  'PersistentVolumeClaimResize',
  'RuntimeClass',
  'CertificateApproval',
  'CertificateSigning',
  'CertificateSubjectRestriction',
  'DefaultIngressClass',
  'PodTopologyLabels',
  'NodeDeclaredFeatureValidator',
  'PodResizeValidator',
  'MutatingAdmissionPolicy',
  'MutatingAdmissionWebhook',
  'ValidatingAdmissionPolicy',
  'ValidatingAdmissionWebhook',
  'ResourceQuota',
]);

/** Plugins of Kubernetes that do nothing with its default feature gates. */
export const inactivePluginNames = [
  'AlwaysAdmit',
  'ClusterTrustBundleAttest',
  'JobValidation',
  'PodGroupProtection',
  'PodGroupWorkloadExists',
];

/** Kubernetes plugins that are not implemented. They can be disabled, but not enabled. */
export const unsupportedPluginNames = [
  ...['AlwaysDeny', 'EventRateLimit', 'ExtendedResourceToleration', 'ImagePolicyWebhook'],
  ...['LimitPodHardAntiAffinityTopology', 'NamespaceAutoProvision', 'NamespaceExists', 'PodTolerationRestriction'],
];

/**
 * Returns the enabled plugins, in execution order.
 * @throws RangeError if a name is unknown, is in both lists, or enables an unimplemented plugin
 */
export function admissionPlugins(options: PluginOptions): readonly AdmissionPlugin[] {
  const { enableAdmissionPlugins: enabled, disableAdmissionPlugins: disabled } = options;
  const all = allPlugins(options);
  const names = new Set([...all.map(({ name }) => name), ...inactivePluginNames, ...unsupportedPluginNames]);

  const both = enabled.filter((name) => disabled.includes(name));
  if (both.length > 0) {
    throw new RangeError(`[${both.join(' ')}] in enable-admission-plugins and disable-admission-plugins overlapped`);
  }
  const check = (flag: string, list: readonly string[]) => {
    const unknown = list.find((name) => !names.has(name));
    if (unknown !== undefined) throw new RangeError(`${flag} plugin ${JSON.stringify(unknown)} is unknown`);
  };
  check('enable-admission-plugins', enabled);
  check('disable-admission-plugins', disabled);
  const unavailable = enabled.find((name) => unsupportedPluginNames.includes(name));
  if (unavailable !== undefined)
    throw new RangeError(
      `admission plugin ${unavailable} is not implemented; remove it, and use an admission policy or webhook instead`,
    );

  const chosen = all.filter(({ name }) => enabled.includes(name) || (defaultPluginNames.has(name) && !disabled.includes(name)));
  // Kubernetes handles CSRs in its registry rather than in plugins, so no flag disables these.
  const certificates = [certificateSignedRequest(), issuedCertificate(), certificateConditionTimes(options.clock)];
  // Quota is charged last: a charge for a rejected request would stay until the next recount.
  const isQuota = ({ name }: AdmissionPlugin) => name === 'ResourceQuota';
  const devices = [deviceSelectors(), deviceAdminAccess(), claimStatusAccess(options.authorizer)];
  const privileged = options.allowPrivileged ? [] : [privilegedContainers()];

  return [
    ...certificates,
    deviceTaintTimes(options.clock),
    systemPriorityClassProtection(),
    checkExpressions(),
    paramAccess(options.authorizer),
    ...devices,
    ...chosen.filter((plugin) => !isQuota(plugin)),
    // Runs after the webhooks and policies, so that none of them can change the user recorded in a CSR.
    certificateRequester(),
    rbacEscalation(options.authorizer),
    confinedEndpoints(options.authorizer, options.admissionConfig?.PodSecurity),
    namespaceBoundary(options.authorizer, options.admissionConfig?.PodSecurity),
    ...privileged,
    unsupportedFeatures(),
    clusterSettings(),
    ...chosen.filter(isQuota),
  ];
}
