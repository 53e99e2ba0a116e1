import { gatewaySharing } from '@flotilla/api';
import { assignHostCommand, type HostClaim, type HostnameOwners } from '@flotilla/controller-kit';

/** Says that a claim lacks the consent of its host's owner, and how to get it. */
export function consentProblem(claim: HostClaim, owners: HostnameOwners): string | undefined {
  const { host, namespace, use } = claim;
  const { holder, sharesWith } = owners.of(host);
  // A wildcard certificate is a fallback for the hosts of every namespace.
  if (use === 'elsewhere' || (use === 'certificate' && host.startsWith('*'))) return undefined;
  if (sharesWith(namespace) || sharesWith(claim.source?.namespace ?? namespace)) return undefined;
  return `host "${host}" belongs to namespace "${holder}": its owner must add "${namespace}" to the annotation ${gatewaySharing.shareHosts} of an Ingress for it, or an administrator can reassign it with: ${assignHostCommand(host, namespace)}`;
}

/** Lists, for the owner of a host, the objects of other namespaces that name it. */
export function otherUsers(claim: HostClaim, owners: HostnameOwners): string | undefined {
  const { holder, sharesWith, named } = owners.of(claim.host);
  if (holder !== claim.namespace) return undefined;
  const { namespace: own } = claim.source ?? claim;
  const users = named.flatMap((other) => {
    const { kind, namespace, name } = other.source ?? other;
    if (other.host !== claim.host || namespace === own) return [];
    const consent = sharesWith(other.namespace) || sharesWith(namespace);
    const user = `${kind} "${namespace}/${name}"`;
    return consent ? user : `${user} (refused)`;
  });
  return users.length === 0 ? undefined : `host "${claim.host}" is also named by ${[...new Set(users)].sort().join(', ')}`;
}
