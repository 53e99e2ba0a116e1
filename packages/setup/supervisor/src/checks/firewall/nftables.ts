import { type Blocked, listsPort, type Needs, type Port, perProtocol } from './required-traffic.js';

/**
 * Finds blocked cluster traffic in the output of `nft list table`, for firewalld's table or an
 * administrator's own.
 * @param table the family and name, such as `inet firewalld`
 */
export function blockedByNftables(table: string, listing: string, needs: Needs): Blocked {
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
  const forwards = (side: string) =>
    forwardRules.some((rule) => rule.includes(`ip ${side} ${needs.podCidr} `) && acceptVerdict.test(rule));
  const forwarding = forward !== undefined && !(forwards('saddr') && forwards('daddr')) && !forwardRules.includes('accept');
  if (table === 'inet firewalld')
    return {
      firewall: 'firewalld',
      ports,
      forwarding,
      commands: firewalldCommands(ports, forwarding, needs),
      isTemporary: false,
    };
  const insert = (chain: string | undefined, match: string) => `nft 'insert rule ${table} ${chain} ${match} accept'`;
  const commands = [
    ...perProtocol(ports, (protocol, list) => insert(input, `ip saddr ${needs.nodeCidr} ${protocol} dport { ${list} }`)),
    ...(ports.length > 0 ? [insert(input, 'ct status dnat')] : []),
    ...(forwarding
      ? [`ip saddr ${needs.podCidr}`, `ip daddr ${needs.podCidr}`, 'ct status dnat'].map((match) => insert(forward, match))
      : []),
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

function accepts(rule: string, { protocol, port }: Port, { podCidr, serviceCidr }: Needs): boolean {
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

function firewalldCommands(ports: readonly Port[], forwarding: boolean, { nodeCidr, podCidr }: Needs): readonly string[] {
  // Use firewalld policies, because they apply whichever zone the interface is in. Each item is a separate
  // call, because firewall-cmd takes one kind of change at a time.
  const policy = (name: string, egress: string, rules: readonly string[]) => [
    `--new-policy=${name}`,
    `--policy=${name} --add-ingress-zone=ANY`,
    `--policy=${name} --add-egress-zone=${egress}`,
    `--policy=${name} ${rules.map((rule) => `--add-rich-rule='rule family=ipv4 ${rule} accept'`).join(' ')}`,
  ];
  const openPorts = [
    '--new-service=flotilla',
    `--service=flotilla ${ports.map(({ port, protocol }) => `--add-port=${port}/${protocol}`).join(' ')}`,
    ...policy('flotilla-in', 'HOST', [`source address=${nodeCidr} service name=flotilla`]),
  ];
  // firewalld applies a forwarding policy only between zones that have an interface or a source.
  const forward = [
    `--zone=trusted --add-source=${podCidr}`,
    ...policy('flotilla-pods', 'ANY', [`source address=${podCidr}`, `destination address=${podCidr}`]),
  ];
  const changes = [...(ports.length > 0 ? openPorts : []), ...(forwarding ? forward : [])];
  return [...changes.map((args) => `firewall-cmd --permanent ${args}`), 'firewall-cmd --reload'];
}
