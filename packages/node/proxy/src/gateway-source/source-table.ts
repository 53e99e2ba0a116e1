import { gatewaySource } from '@flotilla/api';
import { familyOf, type Ip, type IpFamily, ipOf, type SafeText, safe } from '@flotilla/base';
import { canaryChain } from '@flotilla/system';
import { KernelTable, type KernelTableDeps } from '../kernel-table/kernel-table.ts';
import { nftFamilyKeywords } from '../plan/ip-address.ts';
import { hostOriginMatch, nodeOriginMatch } from '../policies/pods-table.ts';

export const sourceTable = 'flotilla-source';

/** Gives the gateways' connections to some of this node's pods the source address `gatewaySource.addresses`, in one IP family. */
export class SourceTable {
  readonly #family: IpFamily;
  readonly #table: KernelTable;

  constructor(family: IpFamily, deps: KernelTableDeps) {
    this.#family = family;
    const name = safe`${nftFamilyKeywords[family].table} ${sourceTable}`;
    this.#table = new KernelTable({ ...deps, name, empty: renderSourceTable(family) });
  }

  /**
   * @param gateways the addresses from which the gateways' nodes connect to the pods of other nodes
   * @throws CommandError
   */
  async apply(pods: readonly Ip[], gateways: readonly Ip[]): Promise<void> {
    const elementsOf = (set: SafeText, ips: readonly Ip[]) =>
      [...new Set(ips)].filter((ip) => familyOf(ip) === this.#family).map((key) => ({ set, key }));
    const elements = [...elementsOf(safe`pods`, pods), ...elementsOf(safe`gateways`, gateways)];
    await this.#table.apply(new Map([[sourceTable, { elements, chains: [], sets: [] }]]));
  }
}

/**
 * The address exists only between this host and its pods, so no packet from it is ever forwarded to them. NetworkPolicies have judged a
 * connection before it is translated. One that came through a Service or a hostPort keeps its source, even if this host opened it.
 */
function renderSourceTable(family: IpFamily): SafeText {
  const { table: ip, address } = nftFamilyKeywords[family];
  const source = ipOf(gatewaySource.addresses[family]);
  return safe`table ${ip} ${sourceTable} {
comment "The source address of the gateway, by flotilla proxy"
${canaryChain}
set pods { type ${address}; }
set gateways { type ${address}; }
chain forged {
type filter hook forward priority 9;
${ip} saddr ${source} ${ip} daddr @pods ct state != { established, related } counter drop
iifname "pod*" ${ip} saddr @gateways counter drop
}
chain translate {
${hostOriginMatch(family)} snat to ${source}
${ip} saddr @gateways ${nodeOriginMatch(family)} snat to ${source}
}
chain to-pods {
type nat hook postrouting priority 98;
${ip} daddr != @pods return
meta l4proto != tcp return
ct status dnat return
oifname "pod*" goto translate
oifname "veth*" goto translate comment "the CNI plugin ptp; another plugin may route the replies past this table"
}
}`;
}
