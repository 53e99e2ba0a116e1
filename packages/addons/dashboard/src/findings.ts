import type { ApiClient } from '@flotilla/client';
import { diagnose, type Report } from '@flotilla/why';

/**
 * The path parameters of the `/findings` route. The core group is written `core`, and the namespace of a
 * cluster-scoped object `-`.
 */
export type FindingsPath = Readonly<Record<'group' | 'version' | 'plural' | 'namespace' | 'name', string>>;

/**
 * Diagnoses one object.
 * @param withPlacement adds the scheduler's result per node
 * @throws StatusError
 */
export async function findings(
  path: FindingsPath,
  client: ApiClient,
  openPorts: Set<string>,
  withPlacement: boolean,
): Promise<Report> {
  const { group, version, plural, namespace, name } = path;
  const type = { group: group === 'core' ? '' : group, version, plural, kind: '', namespaced: namespace !== '-' };
  const object = await client.resource(type).get(name, { namespace });
  return diagnose(client, { ...type, kind: object.kind ?? plural }, object, {
    openPorts,
    includesTraffic: true,
    placement: withPlacement ? 'always' : 'never',
  });
}
