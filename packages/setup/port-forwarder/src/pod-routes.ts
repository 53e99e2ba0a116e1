import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Node } from '@flotilla/api';
import { internalIps } from '@flotilla/api/internal/nodes.js';
import { familyOf, ofFamily, parseSubnet } from '@flotilla/base';

/**
 * Routes a node's pod CIDR via the node, because replies from the internet return to pods through
 * the bridge's network namespace.
 * @throws Error with the output of `ip`
 */
export async function routeToPods({ spec, status }: Node): Promise<void> {
  for (const pods of [spec?.podCIDRs ?? spec?.podCIDR ?? []].flat().flatMap((text) => parseSubnet(text) ?? [])) {
    const host = ofFamily(internalIps({ status }), familyOf(pods));
    if (host !== undefined) await promisify(execFile)('ip', ['route', 'replace', pods, 'via', host]);
  }
}
