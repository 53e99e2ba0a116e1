import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { type Machine, splitEndpoint } from '@flotilla/cluster';
import { inNetworkNamespace, installCommand, isInstalled, runTrial } from '@flotilla/supervisor';
import { hasWireguardDevice, isPublicAddress, wireguard } from '@flotilla/system';

/** @returns why this machine cannot run WireGuard, with the fix */
export async function wireguardProblem(): Promise<string | undefined> {
  const { error } = await runTrial(inNetworkNamespace('ip', 'link', 'add', 'trial', 'type', 'wireguard'));
  const missing = [
    ...(isInstalled('nft') ? [] : ['nftables']),
    ...(isInstalled('wg') ? [] : ['wireguard-tools']),
    ...(error === undefined || isInstalled('wireguard-go') ? [] : ['wireguard-go']),
  ];
  if (missing.length > 0) return `WireGuard needs ${missing.join(' and ')}; ${installCommand(missing)}`;
  if (error !== undefined && !existsSync('/dev/net/tun'))
    return 'the kernel has no WireGuard, and wireguard-go needs /dev/net/tun; modprobe wireguard || modprobe tun';
  if (hasWireguardDevice()) return undefined;
  const socket = createSocket('udp4').bind(wireguard.port);
  return once(socket, 'listening')
    .then(
      () => undefined,
      () => `UDP port ${wireguard.port} is in use; give the other WireGuard interface or program another port`,
    )
    .finally(() => socket.close());
}

/**
 * Recommends WireGuard to a machine that has a public address, or that joins through one.
 * @param isNewCluster whether this is the first run of `init`
 */
export async function wireguardAdvice(
  { host, externalIp, settings }: Machine,
  isNewCluster: boolean,
): Promise<string | undefined> {
  if (settings.wireguard?.enabled === true) return undefined;
  const { host: endpoint } = splitEndpoint(settings.controlPlaneEndpoint);
  // A name that does not resolve is no reason for this advice.
  const resolved = isNewCluster ? undefined : await lookup(endpoint, { family: 4 }).catch(() => undefined);
  const address = [host.address, externalIp, resolved?.address].find(
    (candidate) => candidate !== undefined && isPublicAddress(candidate),
  );
  if (address === undefined) return undefined;
  return (
    `${address} is a public address, but pod traffic is neither encrypted nor authenticated, and cannot cross NAT; ` +
    `unless all machines share a private network, ${isNewCluster ? 'use --wireguard, or later ' : ''}run "flotilla change wireguard on" on a control plane`
  );
}
