import { type Logger, sleep, subnetOf } from '@flotilla/base';
import type { Machine } from '@flotilla/cluster';
import { systemClock } from '@flotilla/process';
import { runTrial, type SupervisedDir } from '@flotilla/supervisor';
import { canaryChain, wireguard } from '@flotilla/system';

/** Long enough to try each endpoint of a peer twice. */
const handshakeWaitSeconds = 45;

/** After a boot, pods may start before the proxy. This blocks their traffic until the proxy replaces the table. */
export async function blockPodsUntilEncrypted({ settings }: Machine, log: Logger): Promise<void> {
  if (settings.wireguard?.enabled !== true) return;
  for (const cidr of settings.podSubnet.split(',').map((text) => subnetOf(text.trim()))) {
    const ip = cidr.includes(':') ? 'ip6' : 'ip';
    if ((await runTrial(['nft', `list chain ${ip} ${wireguard.table} canary`])).output.includes('return')) continue;
    const table = `table ${ip} ${wireguard.table} {
      ${canaryChain}
      chain boot-forward { type filter hook forward priority 0; ${ip} saddr ${cidr} drop; ${ip} daddr ${cidr} drop; }
      chain boot-output { type filter hook postrouting priority 0; ${ip} daddr ${cidr} rt ${ip} nexthop != ${cidr} drop; }
    }`;
    const { error } = await runTrial(['nft', table]);
    if (error !== undefined) log.error({ reason: error }, 'failed to block unencrypted pod traffic; run "flotilla doctor"');
  }
}

/** Waits a while for this node's tunnel to reach the other nodes. If it does not, the caller's warnings say why. */
export async function waitForWireguard(state: SupervisedDir, { settings }: Machine): Promise<void> {
  if (settings.wireguard?.enabled !== true) return;
  for (let seconds = 0; seconds < handshakeWaitSeconds; seconds++) {
    await sleep(systemClock, 1_000);
    if (!(await state.control.checks()).some(({ name, ok }) => name === 'wireguard' && !ok)) return;
  }
}
