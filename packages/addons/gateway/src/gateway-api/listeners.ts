import { type LabelSelector, matchesLabelSelector, type Persisted } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import { type Entry, sharedEntries } from '../routing/rule.js';
import { bad, good, type Verdict } from './conditions.js';
import type { Grants } from './grants.js';
import { addressAnnotation, sharedPorts } from './placement.js';
import { rejectionOf } from './rejections.js';
import { apiGroup, type Gateway, type GroupKindRef, type Listener } from './types.js';

/** A listener with its validation results. */
export interface ValidatedListener {
  readonly listener: Listener;
  /** The listener's hostname in lower case, or '' if it matches every host. */
  readonly hostname: string;
  readonly kinds: readonly GroupKindRef[];
  readonly verdicts: readonly Verdict[];
  readonly isAccepted: boolean;
  /** The port and scheme on which the listener is served; undefined if it is not programmed. */
  readonly entry: Entry | undefined;
  /** The `namespace/name` of the Secret that holds the listener's TLS certificate. */
  readonly certificate: string | undefined;
}

export interface ListenerDeps {
  readonly grants: Grants;
  readonly hasOwnAddress: boolean;
  /** Returns why the Secret `namespace/name` is unusable, or undefined if it is valid. */
  secretProblemOf(key: string): string | undefined;
}

export const servedKinds: readonly string[] = ['HTTPRoute', 'GRPCRoute'];

export function validateListeners(gateway: Persisted<Gateway>, deps: ListenerDeps): readonly ValidatedListener[] {
  const listeners = gateway.spec.listeners ?? [];
  return listeners.map((listener) => validateListener(gateway, listener, listeners, deps));
}

function validateListener(
  gateway: Persisted<Gateway>,
  listener: Listener,
  all: readonly Listener[],
  { grants, hasOwnAddress, secretProblemOf }: ListenerDeps,
): ValidatedListener {
  const { protocol, allowedRoutes } = listener;
  const asked = allowedRoutes?.kinds ?? [];
  const isKnown = ({ group = apiGroup, kind = '' }: GroupKindRef) => group === apiGroup && servedKinds.includes(kind);
  const isHttp = Object.hasOwn(sharedPorts, protocol);
  const isAllowed = (kind: string) => isHttp && (asked.length === 0 || asked.some((one) => isKnown(one) && one.kind === kind));
  const kinds = servedKinds.filter(isAllowed).map((kind) => ({ group: apiGroup, kind }));
  const accepted = acceptedOf(gateway, listener, hasOwnAddress);
  const conflict = conflictOf(listener, all);
  const certificate = protocol === 'HTTPS' ? certificateOf(gateway, listener, grants, secretProblemOf) : undefined;
  const unknown = asked.find((one) => !isKnown(one));
  const resolved =
    certificate?.problem ??
    (unknown === undefined
      ? good('ResolvedRefs')
      : bad('ResolvedRefs', 'InvalidRouteKinds', `routes of kind ${unknown.kind} are not supported`));
  const isAccepted = accepted.isTrue && !conflict.isTrue;
  const isProgrammed = rejectionOf(gateway) === undefined && isAccepted && certificate?.problem === undefined && kinds.length > 0;
  const programmed = isProgrammed
    ? good('Programmed')
    : bad('Programmed', 'Invalid', 'the listener is invalid; see its other conditions');
  return {
    listener,
    hostname: (listener.hostname ?? '').toLowerCase(),
    kinds,
    isAccepted,
    verdicts: [accepted, conflict, resolved, programmed],
    entry: isProgrammed ? entryOf(gateway, listener, hasOwnAddress) : undefined,
    certificate: isProgrammed ? certificate?.key : undefined,
  };
}

function entryOf({ metadata }: Persisted<Gateway>, { protocol, port }: Listener, hasOwnAddress: boolean): Entry {
  const scheme = protocol === 'HTTPS' ? 'https' : 'http';
  return hasOwnAddress ? { id: `${metadata.uid} ${scheme} ${port}`, scheme, port } : sharedEntries[scheme];
}

function acceptedOf(
  { spec }: Persisted<Gateway>,
  { protocol, port, tls, allowedRoutes }: Listener,
  hasOwnAddress: boolean,
): Verdict {
  const expected = Object.hasOwn(sharedPorts, protocol) ? sharedPorts[protocol] : undefined;
  if (expected === undefined)
    return bad('Accepted', 'UnsupportedProtocol', `the protocol ${protocol} is not supported, only HTTP and HTTPS are`);
  if (!hasOwnAddress && port !== expected)
    return bad(
      'Accepted',
      'PortUnavailable',
      `the shared address has ${protocol} only on port ${expected}; set the annotation ${addressAnnotation}=own for other ports`,
    );
  if (protocol === 'HTTPS' && spec.tls?.frontend !== undefined)
    return bad('Accepted', 'UnsupportedValue', 'client certificate validation (spec.tls.frontend) is not supported');
  if (protocol === 'HTTPS' && (tls?.mode ?? 'Terminate') !== 'Terminate')
    return bad('Accepted', 'UnsupportedValue', `the TLS mode ${tls?.mode} is not supported; use Terminate`);
  const problem = selectorProblem(allowedRoutes?.namespaces?.selector);
  return problem === undefined ? good('Accepted') : bad('Accepted', 'UnsupportedValue', problem);
}

function selectorProblem(selector: LabelSelector | undefined): string | undefined {
  try {
    matchesLabelSelector(selector, {});
    return undefined;
  } catch (error) {
    return errorMessage(error);
  }
}

/**
 * Computes `Conflicted`. A request must match one listener, so all conflicting ones are rejected.
 */
function conflictOf(listener: Listener, all: readonly Listener[]): Verdict {
  const isKnown = ({ protocol }: Listener) => Object.hasOwn(sharedPorts, protocol);
  const others = isKnown(listener) ? all.filter((one) => one !== listener && one.port === listener.port && isKnown(one)) : [];
  const conflicted = (reason: string, message: string) => ({ type: 'Conflicted', isTrue: true, reason, message });
  const other = others.find(({ protocol }) => protocol !== listener.protocol);
  if (other !== undefined) return conflicted('ProtocolConflict', `listener ${other.name} has another protocol on this port`);
  const same = others.find(({ hostname = '' }) => hostname.toLowerCase() === (listener.hostname ?? '').toLowerCase());
  if (same !== undefined) return conflicted('HostnameConflict', `listener ${same.name} has the same port and hostname`);
  return bad('Conflicted', 'NoConflicts', '');
}

/** Resolves the first certificateRef; a listener has only one certificate. */
function certificateOf(
  { metadata }: Persisted<Gateway>,
  { tls }: Listener,
  grants: Grants,
  secretProblemOf: ListenerDeps['secretProblemOf'],
): { readonly key?: string; readonly problem?: Verdict } {
  const from = { group: apiGroup, kind: 'Gateway', namespace: metadata.namespace ?? '' };
  const [ref] = tls?.certificateRefs ?? [];
  const invalid = (message: string, reason = 'InvalidCertificateRef') => ({ problem: bad('ResolvedRefs', reason, message) });
  if (ref === undefined) return invalid('the listener has no certificateRefs');
  const { group = '', kind = 'Secret', namespace = from.namespace, name } = ref;
  if (group !== '' || kind !== 'Secret') return invalid(`the certificate is a ${kind}, but only Secrets are supported`);
  if (!grants.allow({ from, to: { kind, namespace, name } }))
    return invalid(
      `no ReferenceGrant in "${namespace}" lets Gateways of "${from.namespace}" use secret "${name}"`,
      'RefNotPermitted',
    );
  const key = `${namespace}/${name}`;
  const problem = secretProblemOf(key);
  return problem === undefined ? { key } : invalid(problem);
}
