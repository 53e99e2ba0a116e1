import { resourceTypes } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import type { Machine } from '@flotilla/cluster';
import { vxlanProblem } from '@flotilla/supervisor';
import { networkAnnotation, networkSettingsText } from '@flotilla/system';

/**
 * Records on a machine's Node which network settings are in effect there. The proxies and the add-on manager act on that.
 * A machine whose kernel has no VXLAN keeps its direct routes.
 * @param announced the annotation's current value
 */
export async function announceNetwork(
  client: ApiClient,
  { host, settings: { network } }: Machine,
  announced?: string,
): Promise<void> {
  if (network === undefined) return;
  const canTunnel = network.podRouting === 'vxlan' && (await vxlanProblem()) === undefined;
  const text = networkSettingsText({ ...network, podRouting: canTunnel ? 'vxlan' : 'direct' });
  if (text !== announced)
    await client.resource(resourceTypes.nodes).patch(host.name, { metadata: { annotations: { [networkAnnotation]: text } } });
}
