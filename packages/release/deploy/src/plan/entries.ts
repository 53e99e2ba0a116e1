/** Finds the Ingresses, routes and published Services through which visitors reach pods. */

import { ignoreNotFound, type KubernetesObject, resourceTypes } from '@flotilla/api';
import {
  fieldAt,
  findSame,
  isEntrance,
  isWorkload,
  kindOf,
  type Live,
  listAt,
  listLive,
  type Named,
  type Session,
  selectsPodsOf,
  textAt,
} from '@flotilla/records';
import { gatewayApi } from './foreign-hosts.ts';

const types = [resourceTypes.services, resourceTypes.ingresses, { ...gatewayApi, kind: 'HTTPRoute', plural: 'httproutes' }];

export type Version = Named & { readonly object: KubernetesObject };

export function isEntry({ object, ...named }: Version): boolean {
  if (kindOf(named) === 'Service') return ['NodePort', 'LoadBalancer'].includes(textAt(object, 'spec', 'type') ?? '');
  return isEntrance(named);
}

/** The Services among `objects` to which an entry leads. */
export function servicesOf(entry: Version, objects: readonly Version[]): readonly Version[] {
  if (kindOf(entry) === 'Service') return [entry];

  const rules = listAt(entry.object, 'spec', 'rules');
  const backends = [
    fieldAt(entry.object, 'spec', 'defaultBackend'),
    ...rules.flatMap((rule) => listAt(rule, 'http', 'paths')).map((path) => fieldAt(path, 'backend')),
  ];
  const names = [
    ...backends.map((backend) => textAt(backend, 'service', 'name')),
    ...rules.flatMap((rule) => listAt(rule, 'backendRefs')).map((reference) => textAt(reference, 'name')),
  ];
  return objects.filter(
    (object) => kindOf(object) === 'Service' && object.namespace === entry.namespace && names.includes(object.name),
  );
}

/** The workloads among `objects` to whose pods an entry leads. */
export function workloadsBehind(entry: Version, objects: readonly Version[]): readonly Version[] {
  const services = servicesOf(entry, objects);
  return objects.filter(
    (object) =>
      isWorkload(object) &&
      services.some((service) => service.namespace === object.namespace && selectsPodsOf(service.object, object, object.object)),
  );
}

/**
 * What leads to these objects' pods or Services although it is not one of them, as when a file has only a Deployment.
 * @returns the entries, all Services, and whether the user may not list some of them
 */
export async function surroundingsOf(
  session: Session,
  objects: readonly Version[],
): Promise<{ readonly entries: readonly (Version & Live)[]; readonly services: readonly Version[]; readonly isHidden: boolean }> {
  const namespaces = new Set(
    objects.filter((object) => isWorkload(object) || kindOf(object) === 'Service').map(({ namespace }) => namespace),
  );
  const lists = await Promise.all(
    [...namespaces].flatMap((namespace) =>
      types.map(async (type) => ({ type, items: await listLive(session, type, namespace).catch(ignoreNotFound) })),
    ),
  );
  const others = lists
    .flatMap(({ items }) => items ?? [])
    .filter((one) => findSame(objects, one) === undefined)
    .map((one) => ({ ...one, object: one.live }));

  const all = [...objects, ...others];
  const leadsThere = (entry: Version) =>
    workloadsBehind(entry, all).length > 0 || servicesOf(entry, objects).some((service) => objects.includes(service));
  const entries = others.filter((other) => isEntry(other) && leadsThere(other));
  const isHidden = lists.some(({ type, items }) => items === undefined && type.group !== gatewayApi.group);
  return { entries, services: others.filter((other) => kindOf(other) === 'Service'), isHidden };
}
