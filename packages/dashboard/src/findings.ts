import { statusErrors } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { diagnose, diagnoseCluster, type Report } from '@flotilla/why';

const objectPath = /^\/findings\/([a-z0-9][a-z0-9.-]*)\/([a-z0-9]+)\/([a-z0-9-]+)\/([a-z0-9-]+)\/([^/]+)$/;

/**
 * `/findings` for the cluster, `/findings/apps/v1/deployments/default/web` for an object. The core group is `core`, and the namespace of a
 * cluster-scoped object is `-`. `?placement` adds the scheduler's result per node.
 * @throws StatusError
 */
export async function findings({ pathname, searchParams }: URL, client: ApiClient, openPorts: Set<string>): Promise<Report> {
  if (pathname === '/findings') return diagnoseCluster(client, { openPorts });
  const [, group = '', version = '', plural = '', namespace, name] = objectPath.exec(pathname) ?? [];
  if (name === undefined) throw statusErrors.notFoundPath();
  const type = { group: group === 'core' ? '' : group, version, plural, kind: '', namespaced: namespace !== '-' };
  const object = await client.resource(type).get(decodeURIComponent(name), { namespace });
  const placement = searchParams.has('placement') ? 'always' : 'never';
  return diagnose(client, { ...type, kind: object.kind ?? plural }, object, { openPorts, placement });
}
