import { ipBatch } from './ip.js';

/** The far end of every pod's link: no address of any network, so that it can be the same for all. */
const gateway = '169.254.1.1';
/** All pods' links, as nft(8) writes it. */
export const podLinks = 'pod*';

/**
 * Gives a pod its link: a pair of virtual interfaces, routed, not bridged, so that the host sees and routes all that pods say to one another.
 * @param holder a process in the pod's network namespace
 */
export async function connectPod(sandboxId: string, holder: number, ip: string): Promise<void> {
  const link = linkName(sandboxId);
  await ipBatch([
    `link add ${link} type veth peer name eth0 netns ${holder}`,
    `addr add ${gateway}/32 dev ${link}`,
    `link set ${link} up`,
    `route replace ${ip}/32 dev ${link}`,
  ]);
  const commands = [
    'link set lo up',
    `addr add ${ip}/32 dev eth0`,
    'link set eth0 up',
    `route add ${gateway} dev eth0 scope link`,
    `route add default via ${gateway}`,
  ];
  await ipBatch(commands, ['nsenter', '--target', String(holder), '--net', '--']);
}

/** An interface's name has 15 characters at most. */
export function linkName(sandboxId: string): string {
  return `pod${sandboxId.slice(0, 11)}`;
}
