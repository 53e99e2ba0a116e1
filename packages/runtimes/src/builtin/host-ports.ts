import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { errorMessage, type Logger } from '@flotilla/base';
import type { SandboxRecord } from '../local/sandbox-store.js';
import type { PortMapping } from '../runtime.js';
import { feedProgram } from './feed-program.js';
import { linkName, podLinks } from './pod-network.js';

/**
 * Ports of the node that lead to pods: a table of nftables, written anew as a whole whenever a pod with such ports comes or goes.
 * Without nft(8) pods run all the same, and the log tells.
 */
export class HostPorts {
  readonly #log: Logger;
  readonly #table: string;
  /** What the kernel has, as far as this process knows. */
  #present: string | undefined;
  #last: Promise<void> = Promise.resolve();

  /** @param dir the runtime's: several kubelets may share a network */
  constructor(dir: string, log: Logger) {
    this.#log = log;
    this.#table = `flotilla-ports-${createHash('sha256').update(dir).digest('hex').slice(0, 8)}`;
  }

  /** @param pods those that run */
  async apply(pods: readonly SandboxRecord[]): Promise<void> {
    const mapped = pods.filter(({ portMappings }) => portMappings?.some(isIpv4)); // older records have none
    const text = mapped.length === 0 ? '' : renderHostPorts(this.#table, mapped);
    this.#last = this.#last.then(() => this.#write(text, mapped));
    await this.#last;
  }

  async #write(text: string, mapped: readonly SandboxRecord[]): Promise<void> {
    if (this.#present === text) return;
    try {
      await feedProgram(['nft', '-f', '-'], 'nft', `add table ip ${this.#table}\ndelete table ip ${this.#table}\n${text}`);
      // Only now, when the table keeps pods from the host's own 127.0.0.1.
      for (const { id } of mapped) await writeFile(`/proc/sys/net/ipv4/conf/${linkName(id)}/route_localnet`, '1');
      this.#present = text;
    } catch (error) {
      if (text !== '') this.#log.warn({ reason: errorMessage(error) }, 'ports of this node do not lead to pods');
    }
  }
}

function renderHostPorts(table: string, pods: readonly Pick<SandboxRecord, 'ip' | 'portMappings'>[]): string {
  const translations = pods.flatMap(({ ip, portMappings }) =>
    portMappings.filter(isIpv4).map(({ protocol, hostIp, hostPort, containerPort }) => {
      const address = isAny(hostIp) ? '' : `ip daddr ${hostIp} `;
      return `${address}${protocol.toLowerCase()} dport ${hostPort} dnat to ${ip}:${containerPort}`;
    }),
  );
  return `table ip ${table} {
comment "ports of this node that lead to pods, by flotilla kubelet"
chain translate {
${translations.join('\n')}
}
chain prerouting { type nat hook prerouting priority -101; fib daddr type local jump translate; }
chain output { type nat hook output priority -101; fib daddr type local jump translate; }
chain postrouting {
type nat hook postrouting priority 99;
ip saddr 127.0.0.0/8 oifname "${podLinks}" masquerade
${pods.map(({ ip }) => `ip saddr ${ip} ip daddr ${ip} masquerade`).join('\n')}
}
chain loopback { type filter hook prerouting priority -300; iifname "${podLinks}" ip daddr 127.0.0.0/8 drop; }
}
`;
}

function isIpv4({ hostIp }: PortMapping): boolean {
  return !hostIp.includes(':');
}

function isAny(hostIp: string): boolean {
  return hostIp === '' || hostIp === '0.0.0.0';
}
