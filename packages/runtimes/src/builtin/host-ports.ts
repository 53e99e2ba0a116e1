import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { errorMessage, type Logger } from '@flotilla/base';
import { canaryChain, hasCanary, watchRuleDeletions } from '@flotilla/process';
import type { SandboxRecord } from '../local/sandbox-store.js';
import type { PortMapping } from '../runtime.js';
import { linkName, podLinks } from './pod-network.js';
import { runProgram } from './run-program.js';

type MappedPod = Pick<SandboxRecord, 'id' | 'ip' | 'portMappings'>;

const run = promisify(execFile);

/** hostPort mappings, as the CNI portmap plugin makes them: one nftables table, rewritten whenever they change or it is flushed. */
export class HostPorts {
  readonly #log: Logger;
  readonly #table: string;
  /** What the kernel has, as far as this process knows. */
  #present: string | undefined;
  #mapped: readonly MappedPod[] = [];
  /** The UDP mappings in the kernel, as `<hostPort> <pod IP>`. */
  #udp: ReadonlySet<string> = new Set();
  #problem: string | undefined;
  #stopWatching: (() => void) | undefined;
  #last: Promise<void> = Promise.resolve();

  /** @param dir the runtime's: several kubelets may share a network */
  constructor(dir: string, log: Logger) {
    this.#log = log;
    this.#table = `flotilla-ports-${createHash('sha256').update(dir).digest('hex').slice(0, 8)}`;
  }

  /** Never rejects; see `problemOf`. @param pods those that run */
  async apply(pods: readonly MappedPod[]): Promise<void> {
    this.#mapped = pods.filter(({ portMappings }) => portMappings?.some(isIpv4)); // older records have none
    this.#last = this.#last.then(() => this.#write());
    await this.#last;
  }

  /** Why some hostPorts of a pod do not work. */
  problemOf({ portMappings = [] }: Partial<MappedPod>): string | undefined {
    if (!portMappings.every(isIpv4)) return 'a hostPort with an IPv6 hostIP is not mapped: the pod has no IPv6 address';
    return portMappings.length === 0 ? undefined : this.#problem;
  }

  /** Stops restoring the table. The mappings stay. */
  close(): void {
    this.#stopWatching?.();
    this.#stopWatching = undefined;
  }

  async #write(): Promise<void> {
    const mapped = this.#mapped;
    const text = mapped.length === 0 ? '' : renderHostPorts(this.#table, mapped);
    if (this.#present === text) return;
    try {
      await runProgram(['nft', '-f', '-'], { input: `add table ip ${this.#table}\ndelete table ip ${this.#table}\n${text}` });
      if (text === '') this.close();
      else this.#stopWatching ??= watchRuleDeletions(new RegExp(`${this.#table} canary`), () => this.#restore(), this.#log);
      await this.#deleteStaleFlows(mapped);
      // Only now, when the table keeps pods from the host's own 127.0.0.1.
      for (const { id } of mapped) await writeFile(`/proc/sys/net/ipv4/conf/${linkName(id)}/route_localnet`, '1');
      this.#present = text;
      this.#problem = undefined;
    } catch (error) {
      this.#present = undefined;
      this.#problem = `failed to set up hostPort mappings: ${errorMessage(error)}; run "flotilla doctor" on the node`;
      if (text !== '') this.#log.warn({ reason: errorMessage(error) }, 'failed to set up hostPort mappings');
    }
  }

  #restore(): void {
    this.#last = this.#last.then(async () => {
      if (await hasCanary(`ip ${this.#table}`, async (args) => (await run('nft', args)).stdout)) return;
      this.#present = undefined;
      this.#udp = new Set();
      await this.#write();
    });
  }

  /** A UDP client that keeps sending keeps its conntrack entry, which leads to the previous pod or to none. */
  async #deleteStaleFlows(mapped: readonly MappedPod[]): Promise<void> {
    const before = this.#udp;
    this.#udp = new Set(
      mapped.flatMap(({ ip, portMappings }) =>
        portMappings.flatMap(({ protocol, hostPort }) => (protocol === 'UDP' ? `${hostPort} ${ip}` : [])),
      ),
    );
    for (const mapping of [...before, ...this.#udp].filter((one) => before.has(one) !== this.#udp.has(one))) {
      const [port = '', ip = ''] = mapping.split(' ');
      const onlyToPod = before.has(mapping) ? ['--reply-src', ip] : [];
      await run('conntrack', ['-D', '-p', 'udp', '--orig-port-dst', port, ...onlyToPod]).catch((error: unknown) => {
        const reason = errorMessage(error);
        if (!reason.includes('0 flow entries')) this.#log.warn({ port, reason }, 'failed to delete stale UDP conntrack entries');
      });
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
comment "hostPort mappings, managed by flotilla kubelet"
${canaryChain}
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
