import { familyOf } from '@flotilla/base';
import { type BlockedTraffic, listsPort, type Port, perProtocol, type RequiredTraffic } from './required-traffic.js';

/**
 * Finds blocked cluster traffic in the output of `nft list table`, for firewalld's table or an
 * administrator's own.
 * @param table the family and name, such as `inet firewalld`
 */
export function blockedByNftables(table: string, listing: string, needs: RequiredTraffic): BlockedTraffic {
  const chains = new Map(
    [...listing.matchAll(/^\tchain ([\w.-]+) \{\n(.*?)^\t\}/gms)].map(([, name = '', body = '']) => [
      name,
      body.split('\n').map((rule) => rule.trim()),
    ]),
  );
  const dropping = (hook: string) =>
    [...chains].find(
      ([, rules]) =>
        rules.some((rule) => rule.startsWith(`type filter hook ${hook} `)) &&
        rules.some((rule) => /policy drop;|^(?:counter )?(?:drop|reject)/.test(rule)),
    )?.[0];
  const input = dropping('input');
  const forward = dropping('forward');
  const inputRules = rulesFrom(input, chains);
  const forwardRules = rulesFrom(forward, chains);
  const ports = input === undefined ? [] : needs.ports.filter((port) => !inputRules.some((rule) => accepts(rule, port, needs)));
  const matchesOf = (cidr: string) =>
    ['saddr', 'daddr'].map((side) => `${familyOf(cidr) === 'IPv4' ? 'ip' : 'ip6'} ${side} ${cidr}`);
  const forwards = (match: string) =>
    forwardRules.some((rule) => rule === 'accept' || (rule.includes(`${match} `) && acceptVerdict.test(rule)));
  const podCidrs = [needs.podCidr, ...(needs.podCidr6 !== undefined && table.startsWith('inet ') ? [needs.podCidr6] : [])];
  const blocked = forward === undefined ? [] : podCidrs.filter((cidr) => !matchesOf(cidr).every(forwards));
  const forwarding = blocked.length > 0;
  if (table === 'inet firewalld')
    return {
      firewall: 'firewalld',
      ports,
      forwarding,
      commands: firewalldCommands(ports, blocked, needs),
      isTemporary: false,
    };
  const insert = (chain: string | undefined, match: string) => `nft 'insert rule ${table} ${chain} ${match} accept'`;
  const commands = [
    ...perProtocol(ports, (protocol, list) => insert(input, `ip saddr ${needs.nodeCidr} ${protocol} dport { ${list} }`)),
    ...(ports.length > 0 ? [insert(input, 'ct status dnat')] : []),
    ...(forwarding ? [...blocked.flatMap(matchesOf), 'ct status dnat'].map((match) => insert(forward, match)) : []),
  ];
  return { firewall: `the nftables table "${table}"`, ports, forwarding, commands, isTemporary: true };
}

const acceptVerdict = /\baccept\b/;

/** The rules reachable from a chain, each prefixed with the conditions of the jumps that lead to it. The kernel allows no cycles. */
function rulesFrom(chain: string | undefined, chains: ReadonlyMap<string, readonly string[]>): readonly string[] {
  return (chains.get(chain ?? '') ?? []).flatMap((rule) => {
    const [, condition, target] = /^(.*?)\b(?:jump|goto) (\S+)/.exec(rule) ?? [];
    return target === undefined ? rule : rulesFrom(target, chains).map((inner) => `${condition}${inner}`);
  });
}

function accepts(rule: string, { protocol, port }: Port, { podCidr, serviceCidr }: RequiredTraffic): boolean {
  if (
    !acceptVerdict.test(rule) ||
    rule.includes(podCidr) ||
    rule.includes(serviceCidr) ||
    /"(?:lo|docker\d|br-\w+|virbr\d)"/.test(rule)
  )
    return false;
  const [, kind, list] = /\b(tcp|udp|th) dport (\{[^}]*\}|\S+)/.exec(rule) ?? [];
  if (list !== undefined) return (kind === 'th' || kind === protocol) && listsPort(list.replace(/[{}]/g, ''), port);
  return /^(?:(?:ip saddr|iifname|iif) (?:\{[^}]*\}|\S+) )*(?:counter )?accept/.test(rule);
}

function firewalldCommands(
  ports: readonly Port[],
  podCidrs: readonly string[],
  { nodeCidr }: RequiredTraffic,
): readonly string[] {
  // Use firewalld policies, because they apply whichever zone the interface is in. Each item is a separate
  // call, because firewall-cmd takes one kind of change at a time.
  const policy = (name: string, egress: string, rules: readonly string[]) => [
    `--new-policy=${name}`,
    `--policy=${name} --add-ingress-zone=ANY`,
    `--policy=${name} --add-egress-zone=${egress}`,
    `--policy=${name} ${rules.map((rule) => `--add-rich-rule='rule family=${familyOf(rule).toLowerCase()} ${rule} accept'`).join(' ')}`,
  ];
  const openPorts = [
    '--new-service=flotilla',
    `--service=flotilla ${ports.map(({ port, protocol }) => `--add-port=${port}/${protocol}`).join(' ')}`,
    ...policy('flotilla-in', 'HOST', [`source address=${nodeCidr} service name=flotilla`]),
  ];
  // firewalld applies a forwarding policy only between zones that have an interface or a source.
  const forward = (podCidr: string) => [
    `--zone=trusted --add-source=${podCidr}`,
    ...policy(familyOf(podCidr) === 'IPv4' ? 'flotilla-pods' : 'flotilla-pods6', 'ANY', [
      `source address=${podCidr}`,
      `destination address=${podCidr}`,
    ]),
  ];
  const changes = [...(ports.length > 0 ? openPorts : []), ...podCidrs.flatMap(forward)];
  return [...changes.map((args) => `firewall-cmd --permanent ${args}`), 'firewall-cmd --reload'];
}
