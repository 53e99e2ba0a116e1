import {
  type Draft,
  equalJson,
  type KubernetesObject,
  type LevelVersion,
  levelVersionText,
  type Namespace,
  type PodParts,
  type PodSecurityPolicy,
  podSecurityPolicyOf,
  podSecurityViolations,
  statusErrors,
  type Violation,
  violationDetails,
} from '@flotilla/api';
import type { Clock } from '@flotilla/base';
import type { AdmissionPlugin, AdmissionReads, AdmissionRequest } from '../../admission.js';
import type { PodSecurityMetrics } from '../../pod-security-metrics.js';
import { podPartsOf, podTemplateResources } from '../pod-templates.js';
import { admissionDenied } from '../rejection.js';
import type { PodSecurityConfig } from './config.js';
import { warningsOnPods } from './existing-pod-warnings.js';
import { isSignificantUpdate } from './pod-update.js';
import { isStricter } from './stricter.js';

const namespaces = { group: '', plural: 'namespaces' } as const;
const pods = { group: '', plural: 'pods' } as const;
const annotationPrefix = 'pod-security.kubernetes.io/';
const enforcedPolicy = `${annotationPrefix}enforce-policy`;

/** Pod subresources that cannot change security-relevant fields. */
const otherSubresources: ReadonlySet<string> = new Set([
  ...['exec', 'attach', 'binding', 'eviction', 'log', 'portforward', 'proxy', 'status'],
]);

/**
 * Enforces the Pod Security Standards that a namespace's labels select, and warns about workloads
 * whose pod templates violate them.
 */
export function podSecurity(clock: Clock, config?: PodSecurityConfig, metrics?: PodSecurityMetrics): AdmissionPlugin {
  return {
    name: 'PodSecurity',
    handles({ operation, definition, subresource }) {
      if (operation !== 'CREATE' && operation !== 'UPDATE') return false;
      if (definition.storagePath === 'pods') return !otherSubresources.has(subresource);
      return subresource === '' && (definition.storagePath === 'namespaces' || podTemplateResources.has(definition.storagePath));
    },

    async validate(request, reads) {
      if (request.definition.storagePath === 'namespaces') return checkNamespace(request, reads, clock, config);
      const exemption = config === undefined ? undefined : exemptionOf(request, config);
      if (exemption === undefined) return checkPod(request, reads, config?.defaults, metrics);
      request.notes?.annotate(`${annotationPrefix}exempt`, exemption);
      metrics?.exempted(request);
    },
  };
}

function exemptionOf({ namespace, user, definition, object }: AdmissionRequest, config: PodSecurityConfig): string | undefined {
  if (config.exemptNamespaces.includes(namespace)) return 'namespace';
  if (config.exemptUsernames.includes(user.username)) return 'user';
  return hasExemptRuntimeClass(definition.storagePath, object, config) ? 'runtimeClass' : undefined;
}

function hasExemptRuntimeClass(storagePath: string, object: object | undefined, config?: PodSecurityConfig): boolean {
  const runtimeClass = podPartsOf(storagePath, object)?.spec?.runtimeClassName ?? '';
  return runtimeClass !== '' && config?.exemptRuntimeClasses.includes(runtimeClass) === true;
}

async function checkNamespace(
  request: AdmissionRequest,
  reads: AdmissionReads,
  clock: Clock,
  config?: PodSecurityConfig,
): Promise<void> {
  const { object, old, notes } = request;
  // The cast is safe, because the request is for a Namespace.
  const labels = (object as Draft<Namespace>).metadata?.labels ?? {};
  const { policy, errors } = podSecurityPolicyOf(labels, config?.defaults);
  const before = podSecurityPolicyOf(old?.metadata.labels, config?.defaults);
  const text = (list: typeof errors) => JSON.stringify(list);
  if (errors.length > 0 && text(errors) !== text(before.errors)) {
    throw statusErrors.invalid({ group: '', kind: 'Namespace' }, request.name || object?.metadata?.name || '', errors);
  }
  if (old !== undefined && !isStricter(policy.enforce, before.policy.enforce)) return;
  const name = object?.metadata?.name ?? '';
  if (config?.exemptNamespaces.includes(name)) {
    const ignored = (['enforce', 'audit', 'warn'] as const)
      .filter(
        (mode) =>
          policy[mode].level !== 'privileged' && [mode, `${mode}-version`].some((key) => annotationPrefix + key in labels),
      )
      .map((mode) => `${mode}=${levelVersionText(policy[mode])}`);
    if (ignored.length > 0 && !equalJson(policy, config.defaults))
      notes?.warn(`namespace "${name}" is exempt from Pod Security, and the policy (${ignored.join(', ')}) will be ignored`);
    return;
  }
  if (old === undefined) return;
  const list = async () =>
    [...(await reads.cached(pods)).list(name)].filter((pod) => !hasExemptRuntimeClass('pods', pod, config));
  for (const warning of await warningsOnPods(name, policy.enforce, list(), clock)) notes?.warn(warning);
}

async function checkPod(
  request: AdmissionRequest,
  reads: AdmissionReads,
  defaults?: PodSecurityPolicy,
  metrics?: PodSecurityMetrics,
): Promise<void> {
  const enforces = request.definition.storagePath === 'pods';
  const namespace = (await reads.cached(namespaces)).get('', request.namespace);
  // On a cache miss, read the store: another API server may have just created the namespace.
  const found = namespace ?? (await reads.live(namespaces, '', request.namespace));
  const { policy, errors } = podSecurityPolicyOf(found?.metadata.labels, defaults);
  const modes = enforces ? [policy.enforce, policy.audit, policy.warn] : [policy.audit, policy.warn];
  const { object, old, definition, notes } = request;
  // A pod may outlive its namespace. Its level is then unknown, so it must not get new containers.
  if (found === undefined && enforces && object !== undefined && old !== undefined && isSignificantUpdate(object, old)) {
    metrics?.failed(request, true);
    throw statusErrors.notFound({ group: '', resource: 'namespaces' }, request.namespace);
  }
  if (errors.length === 0 && modes.every(({ level }) => level === 'privileged')) {
    if (!enforces) return;
    notes?.annotate(enforcedPolicy, 'privileged:latest');
    metrics?.evaluated(request, 'enforce', policy.enforce, 'allow');
    return;
  }
  // The cast is safe, because an update always has an object.
  if (enforces && old !== undefined && !isSignificantUpdate(object as Draft<KubernetesObject>, old)) return;
  const pod = podPartsOf(definition.storagePath, object);
  if (pod === undefined) return;
  if (errors.length > 0) {
    metrics?.failed(request, false);
    const told = errors.map(({ field, message }) => `${field}: ${message}`).join(', ');
    notes?.annotate(`${annotationPrefix}error`, `Failed to parse policy: ${told}`);
  }
  evaluatePod(request, policy, pod, enforces, metrics);
}

function evaluatePod(
  request: AdmissionRequest,
  policy: PodSecurityPolicy,
  pod: PodParts,
  enforces: boolean,
  metrics?: PodSecurityMetrics,
): void {
  const { notes } = request;
  const known = new Map<string, readonly Violation[]>();
  const violations = (level: LevelVersion) => {
    const key = levelVersionText(level);
    const found = known.get(key) ?? podSecurityViolations(level, pod);
    known.set(key, found);
    return found;
  };
  const sentence = (level: LevelVersion) =>
    `PodSecurity ${JSON.stringify(levelVersionText(level))}: ${violationDetails(violations(level))}`;
  if (enforces) notes?.annotate(enforcedPolicy, levelVersionText(policy.enforce));
  if (enforces) metrics?.evaluated(request, 'enforce', policy.enforce, violations(policy.enforce).length > 0 ? 'deny' : 'allow');
  if (violations(policy.audit).length > 0) {
    metrics?.evaluated(request, 'audit', policy.audit, 'deny');
    notes?.annotate(`${annotationPrefix}audit-violations`, `would violate ${sentence(policy.audit)}`);
  }
  if (enforces && violations(policy.enforce).length > 0) throw admissionDenied(request, `violates ${sentence(policy.enforce)}`);
  if (violations(policy.warn).length === 0) return;
  metrics?.evaluated(request, 'warn', policy.warn, 'deny');
  notes?.warn(`would violate ${sentence(policy.warn)}`);
}
