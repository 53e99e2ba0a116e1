/** A release gives the pods of its sites the gateway's private address. An upgrade leaves that to it, because a site may rely on the old one. */

import { defaultGatewaySource, gatewaySource, type KubernetesObject, resourceTypes } from '@flotilla/api';
import {
  annotationOf,
  fieldAt,
  ignoreForbidden,
  isEntrance,
  kindOf,
  listAt,
  nameIn,
  readLive,
  type Session,
  withAnnotation,
} from '@flotilla/records';
import { servicesOf, surroundingsOf } from './entries.ts';
import type { Step, Wanted } from './step.ts';

const { annotation, addresses } = gatewaySource;

/** Annotates the Services to which an Ingress or a route leads. A value in the file comes first, and then one in the cluster. */
export async function withGatewaySources(session: Session, targets: readonly Wanted[]): Promise<readonly Wanted[]> {
  const isOpen = ({ object, isSnapshot }: Wanted) =>
    !isSnapshot && fieldAt(object, 'spec', 'selector') !== undefined && annotationOf(object, annotation) === undefined;
  const open = targets.filter((target) => kindOf(target) === 'Service' && isOpen(target));
  if (open.length === 0) return targets;

  const entries = [...targets, ...(await surroundingsOf(session, targets)).entries].filter(isEntrance);
  const ofSites = new Set(entries.flatMap((entry) => servicesOf(entry, open)));
  const annotate = async (target: Wanted): Promise<Wanted> => {
    const live = await readLive(session, target).catch(ignoreForbidden);
    const value = annotationOf(live, annotation) ?? (ofSites.has(target) ? 'private' : undefined);
    return value === undefined ? target : { ...target, object: withAnnotation(target.object, annotation, value) };
  };
  return Promise.all(targets.map(async (target) => (open.includes(target) ? annotate(target) : target)));
}

export async function gatewaySourceWarnings(session: Session, steps: readonly Step[]): Promise<readonly string[]> {
  const isPrivate = (object: KubernetesObject | undefined) => annotationOf(object, annotation) === 'private';
  const gaining = steps.filter(({ live, result }) => live !== undefined && !isPrivate(live) && isPrivate(result));
  if (gaining.length === 0) return [];

  const since = await readLive(session, { type: resourceTypes.configMaps, ...gatewaySource.since }).catch(ignoreForbidden);
  const changing = gaining.filter(
    ({ live }) => live !== undefined && (annotationOf(live, annotation) ?? defaultGatewaySource(live, since)) !== 'private',
  );
  return changing.map((step) => {
    const address = listAt(step.live, 'spec', 'ipFamilies')[0] === 'IPv6' ? addresses.IPv6 : addresses.IPv4;
    return (
      `the gateway will connect to the pods of ${nameIn(session.home, step)} from ${address}, and no longer from 169.254.1.1 or another ` +
      `address of its node. If a setting of the application trusts the old address as its proxy, add ${address}. If a rule of the ` +
      'application admits private addresses, it will admit every visitor, unless the application takes the address from X-Forwarded-For. ' +
      `To keep the old address: kubectl -n ${step.namespace} annotate --overwrite service ${step.name} ${annotation}=node`
    );
  });
}
