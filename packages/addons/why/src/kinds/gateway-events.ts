import { addressOfHost, type Event, gatewaySharing, type Persisted, resourceTypes } from '@flotilla/api';
import { type Finding, finding } from '../finding.ts';
import { flag, kubectl, kubectlOn } from '../text.ts';
import { eventsOf, type View } from '../view.ts';

/** The gateway's latest warning about an Ingress, Gateway or route, unless it has since accepted the object. */
function latestRejection(view: View, object: Persisted): Event | undefined {
  const latest = eventsOf(view, object).find(({ reason = '' }) => ['Rejected', 'RouteClosed', 'Accepted'].includes(reason));
  return latest?.type === 'Warning' ? latest : undefined;
}

/** @param judged parts of the warning that the caller has found harmless */
export function gatewayRejection(view: View, object: Persisted, judged: readonly string[] = []): readonly Finding[] {
  const latest = latestRejection(view, object);
  if (latest === undefined || latest.message?.split('; ').every((part) => judged.includes(part))) return [];
  const { kind = '', metadata } = object;
  return [
    finding(object, {
      reason: `${kind}Rejected`,
      cause: `The gateway does not serve all of ${kind} ${metadata.name}`,
      evidence: [latest.message],
      fix: 'Correct the host, path, annotation or backend that the message names, or get the consent that it names.',
      command: editCommand(object),
    }),
  ];
}

/** The hosts that the gateway has refused to an object, and that it still has. No other problem explains that. */
export function refusedHosts(view: View, object: Persisted & { readonly spec?: object }): readonly Finding[] {
  const { kind, metadata } = object;
  // A host that only a certificate names loses no requests.
  const spec = JSON.stringify({ ...object.spec, tls: undefined });
  return (latestRejection(view, object)?.message ?? '').split('; ').flatMap((part) => {
    const [, host, owner] = /^host "([^"]+)" belongs to (\w+ "[^"]+")/.exec(part) ?? [];
    if (host === undefined || !spec.includes(`"${host}"`)) return [];
    return finding(object, {
      reason: 'HostNotOwned',
      scope: `${metadata.namespace} ${host}`,
      cause: `${kind} ${metadata.name} gets no requests for the host ${addressOfHost(host) ?? host}, which belongs to ${owner}`,
      evidence: [part],
      ...(hostConsent(view, metadata.namespace ?? '', part) ?? {
        fix: 'Use another host, or get the consent that the message names.',
        command: editCommand(object),
      }),
    });
  });
}

function editCommand({ kind = '', metadata }: Persisted): string | undefined {
  return kubectl(metadata.namespace ?? '', 'edit', kind.toLowerCase(), metadata.name);
}

/** How the owner shares the host that the gateway has refused to `guest`, if the user may see the owner's Ingress. */
function hostConsent(view: View, guest: string, message: string) {
  const { shareHosts } = gatewaySharing;
  const [, host, holder] = /host "([^"]+)" belongs to namespace "([a-z\d-]+)": its owner must add /.exec(message) ?? [];
  if (holder === undefined) return undefined;
  const owner = view.list(resourceTypes.ingresses, holder)?.find(({ spec }) => spec.rules?.some((rule) => rule.host === host));
  if (owner === undefined) return undefined;

  const present = owner.metadata.annotations?.[shareHosts]?.match(/[^\s,]+/g) ?? [];
  return {
    fix: `Use another host. Or, if namespace ${holder} trusts namespace ${guest} with all hosts of Ingress ${owner.metadata.name}, share them.`,
    command: kubectlOn(owner, 'annotate', flag('--overwrite'), `${shareHosts}=${[...new Set([...present, guest])].join()}`),
  };
}

/** A sentence on the other namespaces that name an object's hosts, after a space; '' if the gateway has reported none. */
export function hostUsers(view: View, object: Persisted): string {
  const message = eventsOf(view, object).find(({ reason }) => reason === gatewaySharing.sharedReason)?.message;
  return message ? ` ${message.charAt(0).toUpperCase()}${message.slice(1)}.` : '';
}
