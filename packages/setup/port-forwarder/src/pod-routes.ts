import type { Node } from '@flotilla/api';
import { internalIps } from '@flotilla/api';
import { familyOf, ofFamily, parseSubnet } from '@flotilla/base';
import { runProgram } from '@flotilla/system';

/**
 * Routes a node's pod CIDR via the node, because replies from the internet return to pods through
 * the bridge's network namespace.
 * @throws Error with the output of `ip`
 */
export async function routeToPods({ spec, status }: Node): Promise<void> {
  const podCidrs = [spec?.podCIDRs ?? spec?.podCIDR ?? []].flat().flatMap((text) => parseSubnet(text) ?? []);
  for (const cidr of podCidrs) {
    const nodeIp = ofFamily(internalIps({ status }), familyOf(cidr));
    if (nodeIp !== undefined) await runProgram(['ip', 'route', 'replace', cidr, 'via', nodeIp]);
  }
}
