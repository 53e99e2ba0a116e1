import type { Cancel, Clock, Logger } from '@flotilla/base';
import { readIfPossible, routeProtocol, vxlan, watchMonitor, wireguard } from '@flotilla/system';
import { hostSettleMs, sysctlPollMs } from '../limits.ts';

/** The kernel settings that the proxy sets, below `/proc/sys/net`. */
const sysctls = [
  `ipv4/conf/${wireguard.device}/rp_filter`,
  'ipv6/conf/all/forwarding',
  'bridge/bridge-nf-call-iptables',
  'bridge/bridge-nf-call-ip6tables',
];
const conntrackSysctls = [
  'netfilter/nf_conntrack_max',
  'netfilter/nf_conntrack_tcp_timeout_established',
  'netfilter/nf_conntrack_tcp_timeout_close_wait',
];
/** The interfaces of pods, containers and the network probes, which come and go all the time. */
const containerLink = / (?:pod[0-9a-f]|pod-probe|veth|cali|lxc)/;
const ownRule = new RegExp(` proto (?:${routeProtocol}|${routeProtocol + 1})\\b`);
/** What the proxy adds itself, and what router advertisements refresh. */
const routine = new RegExp(
  ` proto (?:${routeProtocol}|ra) | expires | inet6 .* dynamic | table local | ${wireguard.device} +inet`,
);

/** Whether a line of `ip -o monitor label` may have changed what the proxy has set, or must set. */
export function isHostChange(line: string): boolean {
  const isDeletion = line.includes(']Deleted ');
  if (line.startsWith('[NEIGH]')) return isDeletion && line.includes(` ${vxlan.device} `);
  if (line.startsWith('[RULE]')) return isDeletion || !ownRule.test(line);
  return !containerLink.test(line) && (isDeletion || !routine.test(line));
}

interface HostListeners {
  /** Links, addresses, routes or routing rules have changed. */
  onNetwork(): void;
  onSysctl(): void;
  onConntrackSysctl(): void;
  /** iptables-legacy is in use, whose changes cannot be watched. */
  onLegacyPoll(): void;
}

/** Reports when something else may have changed what the proxy has set on its host. */
export function watchHost(listeners: HostListeners, { clock, log }: { readonly clock: Clock; readonly log: Logger }): Cancel {
  let cancelSettling: Cancel | undefined;
  const settle = () => {
    cancelSettling ??= clock.after(hostSettleMs, () => {
      cancelSettling = undefined;
      listeners.onNetwork();
    });
  };
  const stopMonitor = watchMonitor(
    ['ip', '-o', 'monitor', 'label', 'link', 'address', 'route', 'rule', 'neigh'],
    isHostChange,
    settle,
    log,
  );

  const checks = [sysctlCheck(sysctls, listeners.onSysctl), sysctlCheck(conntrackSysctls, listeners.onConntrackSysctl)];
  const poll = (): void => {
    cancelPoll = clock.after(sysctlPollMs, poll);
    for (const check of checks) check();
    if (readIfPossible('/proc/net/ip_tables_names')?.includes('filter')) listeners.onLegacyPoll();
  };
  let cancelPoll: Cancel = clock.after(sysctlPollMs, poll);

  return () => {
    stopMonitor();
    cancelPoll();
    cancelSettling?.();
  };
}

/** Returns a function that calls the listener if one of the settings has changed since its last call. */
function sysctlCheck(names: readonly string[], onChanged: () => void): () => void {
  // Such a file is missing without its kernel module, and may be unreadable in a user namespace.
  const read = () => names.map((name) => readIfPossible(`/proc/sys/net/${name}`)).join();
  let known = read();
  let hadChanged = false;
  return () => {
    const before = known;
    known = read();
    // The listener may restore a value that is changed again before the next poll, so it is called until two polls agree.
    if (known !== before || hadChanged) onChanged();
    hadChanged = known !== before;
  };
}
