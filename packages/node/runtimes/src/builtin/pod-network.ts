import { ipOf, type SafeText, safe, safeInteger, safeName } from '@flotilla/base';
import { ipBatch } from './ip.js';

/** The address of the host end of every veth pair. It is link-local, so all pods can share it. */
const gateway = '169.254.1.1';
/** The nft(8) pattern that matches the host-side interfaces of all pods. */
export const podLinks = 'pod*';

/**
 * Connects a pod with a veth pair. It is routed, not bridged, so that all pod-to-pod traffic passes
 * through the host's network stack.
 * @param holder the PID of a process in the pod's network namespace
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

/** The name of a sandbox's host-side veth interface, within Linux's limit of 15 characters. */
export function linkName(sandboxId: string): SafeText {
  return safeName(`pod${sandboxId.slice(0, 11)}`);
}
