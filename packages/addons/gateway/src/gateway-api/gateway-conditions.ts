import type { Persisted } from '@flotilla/api';
import { bad, good, type Verdict } from './conditions.js';
import type { ValidatedListener } from './listeners.js';
import { rejectionOf } from './rejections.js';
import type { Gateway } from './types.js';

/**
 * Computes a Gateway's `Accepted` and `Programmed` conditions.
 * @param problem why the Gateway is not yet reachable through its dedicated Service
 */
export function gatewayConditions(
  gateway: Persisted<Gateway>,
  listeners: readonly ValidatedListener[],
  addresses: readonly string[],
  problem?: string,
): readonly Verdict[] {
  const rejection = rejectionOf(gateway);
  const accepted = rejection ?? acceptedOf(listeners);
  return [
    accepted,
    accepted.isTrue ? programmedOf(gateway, listeners, addresses, problem) : bad('Programmed', 'Invalid', accepted.message),
  ];
}

/** A Gateway is accepted if at least one of its listeners is. */
function acceptedOf(listeners: readonly ValidatedListener[]): Verdict {
  const invalid = listeners.filter(({ isAccepted }) => !isAccepted).map(({ listener }) => listener.name);
  if (invalid.length === 0 && listeners.length > 0) return good('Accepted');
  const message = listeners.length === 0 ? 'there are no listeners' : `not accepted: ${invalid.join(', ')}`;
  return { type: 'Accepted', isTrue: invalid.length < listeners.length, reason: 'ListenersNotValid', message };
}

function programmedOf(
  { spec }: Persisted<Gateway>,
  listeners: readonly ValidatedListener[],
  addresses: readonly string[],
  problem: string | undefined,
): Verdict {
  if (!listeners.some(({ entry }) => entry !== undefined))
    return bad('Programmed', 'Invalid', 'no listener is programmed; see the conditions of the listeners');
  if (problem !== undefined) return bad('Programmed', 'AddressNotAssigned', problem);
  const taken = (spec.addresses ?? []).find(({ value = '' }) => value !== '' && !addresses.includes(value));
  if (taken !== undefined)
    return bad(
      'Programmed',
      'AddressNotUsable',
      `${taken.value} is not an address of this gateway; use one of: ${addresses.join(', ')}`,
    );
  if (addresses.length === 0)
    return bad('Programmed', 'AddressNotAssigned', 'the gateway has no address; start it with --publish-addresses');
  return good('Programmed');
}
