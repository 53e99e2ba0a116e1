import { ipOf, type SafeText, safe, safeInteger, safeName } from '@flotilla/base';
import { ipBatch } from './ip.js';

/** The far end of every pod's link: no address of any network, so that it can be the same for all. */
const gateway = '169.254.1.1';
/** All pods' links, as nft(8) writes it. */
export const podLinks = 'pod*';

/**
 * Gives a pod its link: a pair of virtual interfaces, routed, not bridged, so that the host sees and routes all that pods say to one another.
 * @param holder a process in the pod's network namespace
 */
export async function connectPod(sandboxId: string, holder: number, address: string): Promise<void> {
  const ip = ipOf(address);
  const link = linkName(sandboxId);
  await ipBatch([
    safe`link add ${link} type veth peer name eth0 netns ${safeInteger(holder)}`,
    safe`addr add ${gateway}/32 dev ${link}`,
    safe`link set ${link} up`,
    safe`route replace ${ip}/32 dev ${link}`,
  ]);
  const commands = [
    safe`link set lo up`,
    safe`addr add ${ip}/32 dev eth0`,
    safe`link set eth0 up`,
    safe`route add ${gateway} dev eth0 scope link`,
    safe`route add default via ${gateway}`,
  ];
  await ipBatch(commands, ['nsenter', '--target', String(holder), '--net', '--']);
}

/** An interface's name has 15 characters at most. */
export function linkName(sandboxId: string): SafeText {
  return safeName(`pod${sandboxId.slice(0, 11)}`);
}
