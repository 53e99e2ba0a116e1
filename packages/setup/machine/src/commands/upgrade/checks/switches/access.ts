import {
  addressOwnerTypes,
  type ClusterRole,
  type ListObjects,
  objectsReferringOutside,
  type Persisted,
  type PodParts,
  type PolicyRule,
  podSecurityViolations,
  type Role,
  referringTypes,
  resourceTypes,
} from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import type { UpgradeFinding } from '../check.js';
import { kubectlOn, listAll, nameOf, patchCommand, switchCheck } from './switch-check.js';

const gateways = { group: 'gateway.networking.k8s.io', version: 'v1', plural: 'gateways', kind: 'Gateway', namespaced: true };

export const sessionRolesCheck = switchCheck({ name: 'SessionRoles', isBlocking: true }, ['exec-with-get'], async ({ admin }) =>
  (await usedRoles(admin)).flatMap((role) => {
    // A role that may only read `*` was never meant to run commands, and loses that.
    const resources = ['pods/exec', 'pods/attach', 'pods/portforward'].filter(
      (resource) => rulesNaming(role, resource, ['get']).length > 0 && !allows(role, resource, 'create'),
    );
    if (resources.length === 0) return [];

    const rules = resources.flatMap((resource) =>
      rulesNaming(role, resource, ['get']).map((rule) => ({
        ...rule,
        apiGroups: [''],
        resources: [resource],
        verbs: ['create'],
      })),
    );
    return {
      object: nameOf(role),
      cause: `its users could no longer open ${resources.join(', ')}, which needs the verb "create". If they should not, remove that from the role instead`,
      fix: patchCommand(role, 'replace', { '/rules': [...(role.rules ?? []), ...rules] }),
    };
  }),
);

export const driverRolesCheck = switchCheck(
  { name: 'DriverRoles', isBlocking: true },
  ['coarse-claim-status'],
  async ({ admin }) => {
    const verbs = ['update', 'patch'];
    const hasFinerRule = (role: AnyRole) =>
      role.rules?.some(({ resources = [] }) => resources.some((name) => /^(\*|resourceclaims\/(binding|driver))$/.test(name)));
    const rule = {
      apiGroups: ['resource.k8s.io'],
      resources: ['resourceclaims/driver'],
      verbs: verbs.flatMap((verb) => [`associated-node:${verb}`, `arbitrary-node:${verb}`]),
    };
    return (await usedRoles(admin))
      .filter((role) => rulesNaming(role, 'resourceclaims/status', verbs).length > 0 && !hasFinerRule(role))
      .map((role) => ({
        object: nameOf(role),
        cause:
          'its users could no longer report the devices of ResourceClaims. The fix is for a driver; give a scheduler update and patch on resourceclaims/binding instead',
        fix: patchCommand(role, 'add', { '/rules/-': rule }),
      }));
  },
);

type AnyRole = Persisted<Role> | Persisted<ClusterRole>;

/** The roles that are bound, or may be aggregated into one that is. The API server maintains the built-in ones. */
async function usedRoles(admin: ApiClient): Promise<readonly AnyRole[]> {
  const bindings = [
    ...(await listAll(admin, resourceTypes.roleBindings)),
    ...(await listAll(admin, resourceTypes.clusterRoleBindings)),
  ];
  const bound = new Set(
    bindings.map(({ metadata, roleRef: { kind, name } }) =>
      nameOf({ kind, metadata: { name, namespace: kind === 'Role' ? metadata.namespace : undefined } }),
    ),
  );
  const roles = [...(await listAll(admin, resourceTypes.roles)), ...(await listAll(admin, resourceTypes.clusterRoles))];
  return roles.filter((role) => {
    const labels = Object.keys(role.metadata.labels ?? {});
    if ('aggregationRule' in role || labels.includes('kubernetes.io/bootstrapping')) return false;
    return bound.has(nameOf(role)) || labels.some((label) => label.includes('aggregate-to'));
  });
}

function rulesNaming({ rules = [] }: AnyRole, resource: string, wanted: readonly string[]): readonly PolicyRule[] {
  return rules.filter(
    ({ resources, verbs }) => resources?.includes(resource) && verbs.some((verb) => verb === '*' || wanted.includes(verb)),
  );
}

function allows(role: AnyRole, resource: string, verb: string): boolean {
  return [resource, '*'].some((name) => rulesNaming(role, name, [verb]).length > 0);
}

export const namespaceUsersCheck = switchCheck(
  { name: 'NamespaceUsers', isBlocking: false },
  ['trusted-namespaces'],
  async ({ admin }) => {
    const types = [...new Set([...referringTypes, ...addressOwnerTypes, gateways])];
    const lists = new Map(await Promise.all(types.map(async (type) => [type.plural, await listAll(admin, type)] as const)));
    // The cast is safe, because each list holds the objects of its type.
    const list = ((type) => lists.get(type.plural) ?? []) as ListObjects;
    return objectsReferringOutside(list, [...referringTypes, gateways]).map((object) => ({
      object,
      cause:
        'it keeps working, but a user who is confined to its namespace could not create it again. Delete it if you did not approve it',
    }));
  },
);

/** The upgrade enforces the level baseline on the namespaces of users, except where that would stop a pod. */
export const privilegedNamespacesCheck = switchCheck(
  { name: 'PrivilegedNamespaces', isBlocking: false },
  ['trusted-namespaces'],
  async ({ admin }) => {
    const label = 'pod-security.kubernetes.io/enforce';
    const bindings = await listAll(admin, resourceTypes.roleBindings);
    const hasUser = (name: string) =>
      bindings.some(
        ({ metadata, subjects = [] }) =>
          metadata.namespace === name &&
          subjects.some(
            (subject) =>
              subject.namespace === 'flotilla-users' || (subject.kind === 'User' && !subject.name.startsWith('system:')),
          ),
      );

    const findings: UpgradeFinding[] = [];
    for (const namespace of await listAll(admin, resourceTypes.namespaces)) {
      const { name, labels } = namespace.metadata;
      if (name === 'kube-system' || labels?.[label] !== undefined || !hasUser(name)) continue;

      const pods = await listAll(admin, resourceTypes.pods, { fieldSelector: `metadata.namespace=${name}` });
      // The cast is safe, because the rules only read.
      const privileged = pods.find(
        (pod) => podSecurityViolations({ level: 'baseline', version: 'latest' }, pod as object as PodParts).length > 0,
      );
      if (privileged === undefined) continue;
      findings.push({
        object: nameOf(namespace),
        cause: `a user who may run pods there can still become an administrator, because Pod Security would stop ${nameOf(privileged)}. Move such workloads to another namespace, and then run the fix`,
        fix: kubectlOn(namespace, 'label', `${label}=baseline`),
      });
    }
    return findings;
  },
);
