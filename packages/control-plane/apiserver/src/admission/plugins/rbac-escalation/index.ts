import { equalJson, type KubernetesObject, type StatusError, statusErrors } from '@flotilla/api';
import type { Authorizer, PolicyRule, RuleSet } from '../../../auth/authorizers/authorizer.js';
import { describeRules, missingRules, quotedList } from '../../../auth/authorizers/rbac/covers.js';
import { namedEscalate } from '../../../legacy-behaviors.js';
import { systemMasters } from '../../../requests/user-info.js';
import type { AdmissionPlugin, AdmissionReads, AdmissionRequest } from '../../admission.js';
import { allowsLegacy } from '../../allows-legacy.js';
import { heldRules } from './held-rules.js';

const group = 'rbac.authorization.k8s.io';
/**
 * The maximum number of missing permissions that an error message lists.
 * Kubernetes lists all of them.
 */
const reportedRulesMax = 1_000;

interface RoleLike extends KubernetesObject {
  readonly rules?: readonly PolicyRule[] | null;
  readonly aggregationRule?: { readonly clusterRoleSelectors?: readonly unknown[] } | null;
}

interface BindingLike extends KubernetesObject {
  readonly roleRef: { readonly apiGroup: string; readonly kind: string; readonly name: string };
}

const everything: readonly PolicyRule[] = [
  { verbs: ['*'], apiGroups: ['*'], resources: ['*'] },
  { verbs: ['*'], nonResourceURLs: ['*'] },
];

/**
 * Prevents privilege escalation: a user who writes or binds a role must hold all its permissions,
 * or have the `escalate` or `bind` verb. Always enabled.
 * It runs after validation, so a role that is also invalid gets 422, where Kubernetes returns 403.
 */
export function rbacEscalation(authorizer: Authorizer): AdmissionPlugin {
  return {
    name: 'RBACEscalation',
    handles: ({ definition, operation, user, subresource }) =>
      definition.group === group && operation !== 'DELETE' && subresource === '' && !user.groups.includes(systemMasters),

    async validate(request, reads) {
      if (request.old !== undefined && changesOnlyGcFields(request.object, request.old)) return;
      if (request.definition.plural.endsWith('bindings')) await checkBinding(request, reads, authorizer);
      else await checkRole(request, reads, authorizer);
    },
  };
}

async function checkRole(request: AdmissionRequest, reads: AdmissionReads, authorizer: Authorizer): Promise<void> {
  const role = request.object as RoleLike; // The cast is safe, because the object is a validated Role or ClusterRole.
  const mayEscalate = (name: string) => may(request, 'escalate', request.definition.plural, name, authorizer);
  // As for the verb `create`, only a name in the URL counts, and a POST has none.
  const isPost = request.operation === 'CREATE' && request.isNamedInUrl !== true;
  if (await mayEscalate(isPost ? '' : request.name)) return;
  const held = await heldRules(request, reads);
  const needsEscalate = missingRules(held.rules, aggregates(role) ? everything : (role.rules ?? []), 1).length > 0;
  if (isPost && needsEscalate && (await mayEscalate(request.name)) && (await allowsLegacy(request, reads, namedEscalate))) return;
  confirmNoEscalation(request, role.rules ?? [], held);
  if (!aggregates(role) && !aggregates(request.old as RoleLike | undefined)) return;
  if (missingRules(held.rules, everything).length > 0) {
    throw refuse(request, 'must have cluster-admin privileges to use the aggregationRule');
  }
}

async function checkBinding(request: AdmissionRequest, reads: AdmissionReads, authorizer: Authorizer): Promise<void> {
  // The cast is safe, because the object is a validated RoleBinding or ClusterRoleBinding.
  const { roleRef } = request.object as unknown as BindingLike;
  const plural = roleRef.kind === 'ClusterRole' ? 'clusterroles' : 'roles';
  if (await may(request, 'bind', plural, roleRef.name, authorizer)) return;
  const namespace = plural === 'roles' ? request.namespace : '';
  // Read the role from the store, because a cached copy may lack rules that the binding would grant. The cast
  // is safe, because `plural` is `roles` or `clusterroles`.
  const role = (await reads.live({ group, plural }, namespace, roleRef.name)) as RoleLike | undefined;
  // As in Kubernetes, the error has the binding's resource but the role's name.
  if (role === undefined) throw statusErrors.notFound({ group, resource: request.definition.plural }, roleRef.name);
  confirmNoEscalation(request, role.rules ?? [], await heldRules(request, reads));
}

function confirmNoEscalation(request: AdmissionRequest, wanted: readonly PolicyRule[], { rules, error }: RuleSet): void {
  const { user } = request;
  const missing = missingRules(rules, wanted, reportedRulesMax);
  if (missing.length === 0) return;
  const who = `user ${JSON.stringify(user.username)} (groups=${quotedList(user.groups)})`;
  const unresolved = error === '' ? '' : `; resolution errors: [${error}]`;
  throw refuse(
    request,
    `${who} is attempting to grant RBAC permissions not currently held:\n${describeRules(missing).join('\n')}${unresolved}`,
  );
}

async function may(
  { user, namespace }: AdmissionRequest,
  verb: 'bind' | 'escalate',
  resource: string,
  name: string,
  authorizer: Authorizer,
): Promise<boolean> {
  const decision = await authorizer.authorize({
    user,
    verb,
    namespace,
    resource,
    name,
    apiGroup: group,
    apiVersion: '*',
    subresource: '',
    isResourceRequest: true,
    path: '',
    fieldSelector: '',
  });
  return decision.verdict === 'allow';
}

/**
 * Whether an update changes only finalizers or owner references. Such updates skip the escalation
 * check, so that garbage collection can proceed.
 */
function changesOnlyGcFields(draft: unknown, old: KubernetesObject): boolean {
  const bare = (object: unknown) => {
    const { metadata, ...rest } = object as KubernetesObject; // The cast is safe, because every API object has metadata.
    const { finalizers: _f, ownerReferences: _o, managedFields: _m, resourceVersion: _r, ...kept } = metadata;
    return { ...rest, metadata: kept };
  };
  return equalJson(bare(draft), bare(old));
}

function aggregates(role: RoleLike | undefined): boolean {
  return (role?.aggregationRule?.clusterRoleSelectors ?? []).length > 0;
}

function refuse({ definition, name }: AdmissionRequest, why: string): StatusError {
  return statusErrors.forbidden({ group: definition.group, resource: definition.plural }, name, why);
}
