import { canaryChain } from '@flotilla/process';
import { familyWords, type IpFamily } from '../../plan/ip-address.js';

/** How the kubelet names the links of its pods. */
const podLinks = 'pod*';

const protocols = ['tcp', 'udp', 'sctp'] as const;

export const servicesTable = 'flotilla-services';

/** Slots of targets for clients inside the cluster begin here, where those for all others cannot reach. */
export const insideSlot = 65_536;

export interface ServicesTableOptions {
  /** Without it, nobody but the host itself counts as inside the cluster. */
  readonly podRange: string | undefined;
  readonly serviceRange: string | undefined;
}

/**
 * What is the same whatever Services there are. A packet's destination is looked up in maps, so that the first packet to a Service among
 * 5,000 takes as long as to one among 10:
 *
 *     services       10.96.0.17 . tcp . 80   → goto pick-tcp-3     (has three targets)
 *     endpoints-tcp  10.96.0.17 . 80 . 1     → 10.244.1.3 . 8080
 */
export function renderServicesTable(family: IpFamily, { podRange, serviceRange }: ServicesTableOptions): string {
  const { table: ip, address } = familyWords[family];
  const frontend = `${address} . inet_proto . inet_service`;
  const destination = `${ip} daddr . meta l4proto . th dport`;
  // nft knows what a port is only after the protocol.
  const original = `meta l4proto { tcp, udp, sctp } ct original ${ip} daddr . meta l4proto . ct original proto-dst`;
  const ifRange = (range: string | undefined, line: string) => (range === undefined ? [] : [line]);
  const lines = [
    `table ${ip} ${servicesTable} {`,
    'comment "Services, by flotilla proxy"',
    canaryChain,
    `map services { type ${frontend} : verdict; }`,
    `map services-inside { type ${frontend} : verdict; }`,
    // One a protocol: nft understands no maps to a port of any.
    ...protocols.map((protocol) => {
      const target = `${ip} daddr . ${protocol} dport`;
      return `map endpoints-${protocol} { typeof ${target} . numgen random mod 65536 : ${target}; }`;
    }),
    `map refused { type ${frontend} : verdict; }`,
    `map masqueraded { type ${frontend} : verdict; }`,
    `set guarded { type ${frontend}; }`,
    // One per protocol. For `meta l4proto` in the key of an interval set, nft 1.0.6 emits a byte swap of a single byte, which current kernels
    // reject. `ip6 nexthdr` is no substitute: it stops at the first extension header.
    ...protocols.map((protocol) => `set admitted-${protocol} { type ${address} . inet_service . ${address}; flags interval; }`),
    `set hairpins { type ${frontend} . ${address} . ${address}; }`,

    // Who is not answered. Before translation, while the destination is still the Service's.
    'chain refuse { reject; }',
    'chain drop-outsiders {',
    'fib saddr type local return',
    ...ifRange(podRange, `${ip} saddr ${podRange} return`),
    'drop',
    '}',
    'chain source-ranges {',
    ...protocols.map((protocol) => `${ip} daddr . ${protocol} dport . ${ip} saddr @admitted-${protocol} return`),
    'drop',
    '}',
    'chain admission {',
    `${destination} @guarded jump source-ranges`,
    `${destination} vmap @refused`,
    '}',
    'chain admission-prerouting { type filter hook prerouting priority -110; ct state new jump admission; }',
    'chain admission-output { type filter hook output priority -110; ct state new jump admission; }',

    // Who answers.
    'chain prerouting {',
    'type nat hook prerouting priority -100;',
    ...ifRange(podRange, `${ip} saddr ${podRange} ${destination} vmap @services-inside`),
    `${destination} vmap @services`,
    '}',
    'chain output {',
    'type nat hook output priority -100;',
    `${destination} vmap @services-inside`,
    `${destination} vmap @services`,
    '}',

    // Service addresses that were not translated belong to nobody.
    ...ifRange(
      serviceRange,
      `chain unknown-forward { type filter hook forward priority 0; ${ip} daddr ${serviceRange} reject; }
chain unknown-output { type filter hook output priority 0; ${ip} daddr ${serviceRange} reject; }`,
    ),

    // Whom the target sees. Answers have to come back through this host wherever the target could also reach the client directly.
    'chain masquerade-all { masquerade fully-random; }',
    'chain masquerade-host { fib saddr type local masquerade fully-random; }',
    'chain postrouting {',
    'type nat hook postrouting priority 100;',
    'ct status & dnat == 0 return',
    `${original} . ${ip} saddr . ${ip} daddr @hairpins goto masquerade-all`,
    // The kubelet's own runtime gives each pod a link that leads to this host alone: such pods may see everybody.
    `oifname "${podLinks}" return`,
    `${original} vmap @masqueraded`,
    ...ifRange(
      serviceRange,
      `ct original ${ip} daddr ${serviceRange}${podRange === undefined ? '' : ` ${ip} saddr != ${podRange}`} goto masquerade-all`,
    ),
    '}',
    '}',
  ];
  return lines.join('\n');
}
