import { type KubernetesObject, type Persisted, type RoleBinding, usersNamespace } from '@flotilla/api';

export type Subject = NonNullable<RoleBinding['subjects']>[number];

export function subjectsOf(object: KubernetesObject): readonly Subject[] {
  // The cast is safe, because both kinds of binding have the same subjects.
  return /^(Cluster)?RoleBinding$/.test(object.kind) ? ((object as RoleBinding).subjects ?? []) : [];
}

export function subjectText({ kind, namespace, name }: Subject): string {
  if (kind !== 'ServiceAccount') return `${kind} ${name}`;
  return namespace === usersNamespace ? `user ${name}` : `${kind} ${namespace === undefined ? '' : `${namespace}/`}${name}`;
}

interface Item {
  readonly saved: Persisted;
  readonly existing: Persisted | undefined;
}

/**
 * The missing objects of a namespace that would give access to an identity that has outlived them. It may have been
 * withdrawn on purpose. An application whose own ServiceAccount is restored too gets its permissions back.
 * @param bindings the namespace's current RoleBindings, including those that are newer than the backup
 */
export function withdrawnAccess<T extends Item>(
  items: readonly T[],
  namespace: string,
  bindings: readonly RoleBinding[],
): readonly T[] {
  const hasSurvived = ({ saved, existing }: Item) => existing?.metadata.uid === saved.metadata.uid;
  const isRestoredToo = ({ kind, name, namespace: home = namespace }: Subject) => {
    if (kind !== 'ServiceAccount' || home !== namespace) return false;
    return !items.some((item) => item.saved.kind === kind && item.saved.metadata.name === name && hasSurvived(item));
  };
  const grantsToOthers = (binding: KubernetesObject) => !subjectsOf(binding).every(isRestoredToo);
  const isBound = (role: Persisted) =>
    bindings.filter(grantsToOthers).some(({ roleRef }) => roleRef.kind === 'Role' && roleRef.name === role.metadata.name);

  const givesAccess = (saved: Persisted) => {
    if (saved.kind === 'Role') return isBound(saved);
    return grantsToOthers(saved) || isCredential(`${saved.kind.toLowerCase()}s/${namespace}/${saved.metadata.name}`);
  };
  return items.filter(({ saved, existing }) => existing === undefined && givesAccess(saved));
}

/** Whether a store key is that of a user or a join token. */
export function isCredential(key: string): boolean {
  return isJoinToken(key) || isUser(key);
}

export function isJoinToken(key: string): boolean {
  return key.startsWith('secrets/kube-system/bootstrap-token-');
}

export function isUser(key: string): boolean {
  return key.startsWith(`serviceaccounts/${usersNamespace}/`) && !key.endsWith('/default');
}

export function credentialText(key: string): string {
  return key.replace(/^serviceaccounts\/.*\//, 'user ').replace(/^secrets\/.*-/, 'join token ');
}
