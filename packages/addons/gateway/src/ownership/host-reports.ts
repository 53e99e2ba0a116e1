import { gatewaySharing } from '@flotilla/api';
import { assignHostCommand, type HostClaim, type HostnameOwners } from '@flotilla/controller-kit';
import type { Rule } from '../routing/rule.js';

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
export function otherUsers(claim: HostClaim, owners: HostnameOwners, isEnforced: boolean): string | undefined {
  const { holder, sharesWith, named } = owners.of(claim.host);
  if (holder !== claim.namespace) return undefined;
  const { namespace: own } = claim.source ?? claim;
  const users = named.flatMap((other) => {
    const { kind, namespace, name } = other.source ?? other;
    if (other.host !== claim.host || namespace === own) return [];
    const consent = sharesWith(other.namespace) || sharesWith(namespace);
    const user = `${kind} "${namespace}/${name}"`;
    if (consent) return user;
    return isEnforced ? `${user} (refused)` : `${user} (without consent)`;
  });
  return users.length === 0 ? undefined : `host "${claim.host}" is also named by ${[...new Set(users)].sort().join(', ')}`;
}

/**
 * Finds a host of another namespace that leaves some paths to a rule without a host or with a wildcard. That needs consent too.
 * @param all the rules of the shared address
 */
export function fallbackProblem(rule: Rule, all: () => readonly Rule[], owners: HostnameOwners): string | undefined {
  if (rule.host !== '' && !rule.host.startsWith('*')) return undefined;
  const namespaces = [rule.owner.namespace, rule.gatewayNamespace ?? rule.owner.namespace];
  const rules = all();
  const complete = new Set(rules.filter(({ path, match }) => path === '' && match === undefined).map(({ host }) => host));
  const { host } =
    rules.find(
      ({ host: covered }) =>
        covered.endsWith(rule.host.slice(1)) &&
        covered !== rule.host &&
        !complete.has(covered) &&
        rule.isForHost?.(covered) !== false &&
        !namespaces.some(owners.of(covered).sharesWith),
    ) ?? {};
  return (
    host &&
    `it serves the remaining paths of host "${host}" of namespace "${owners.of(host).holder}": that owner must add "${namespaces[0]}" to the annotation ${gatewaySharing.shareHosts} of an Ingress for it`
  );
}
