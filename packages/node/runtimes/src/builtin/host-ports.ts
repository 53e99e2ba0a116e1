import { createHash } from 'node:crypto';
import { networkInterfaces } from 'node:os';
import {
  errorMessage,
  type Ip,
  type IpFamily,
  ipOf,
  joinSafe,
  type Logger,
  type Port,
  type SafeText,
  safe,
  safeName,
} from '@flotilla/base';
import { isNoFlowDeleted, runProgram, TableStamp, watchRuleDeletions } from '@flotilla/system';
import type { SandboxRecord } from '../local/sandbox-store.ts';
import { checkPod, families, fibProbe, type PodPorts, renderHostPorts } from './host-port-rules.ts';
import { runHostTool } from './host-tools.ts';
import { LoopbackRouting } from './loopback-routing.ts';

type MappedPod = Pick<SandboxRecord, 'id' | 'ip' | 'secondaryIp' | 'portMappings'>;

interface UdpMapping {
  readonly port: Port;
  readonly ip: Ip;
}

/** How often a kernel without `fib` has the host's addresses checked for changes. */
const addressPollMs = 2_000;
/** How often a node without hostPorts deletes a table that a saved ruleset may have brought back. Watching would cost every node a process. */
const strayPollMs = 60_000;

/** The hostPort mappings of one IP family, as the CNI portmap plugin makes them: one nftables table, rewritten whenever they change or it is flushed or replaced. */
export class HostPorts {
  readonly family: IpFamily;
  readonly #log: Logger;
  readonly #loopback: LoopbackRouting;
  readonly #table: SafeText;
  readonly #stamp: TableStamp;
  /** The nftables script that was last applied; undefined if the kernel's state is unknown. */
  #present: string | undefined;
  #mapped: readonly PodPorts[] = [];
  /** The UDP mappings in the kernel, by hostPort and pod IP. */
  #udp: ReadonlyMap<string, UdpMapping> = new Map();
  /** Why the kernel rejected the mappings of a pod, by sandbox ID. */
  readonly #rejected = new Map<string, string>();
  #problem: string | undefined;
  #stopWatching: (() => void) | undefined;
  #hasFib = false;
  #addressPoll: NodeJS.Timeout | undefined;
  #strayPoll: NodeJS.Timeout | undefined;
  #isWriteQueued = false;
  #last: Promise<void> = Promise.resolve();

  /** @param dir the runtime's directory; it names the table, since kubelets may share a network */
  constructor(dir: string, log: Logger, family: IpFamily = 'IPv4') {
    this.family = family;
    this.#log = log;
    this.#loopback = new LoopbackRouting(log);
    this.#table = safeName(`flotilla-ports-${createHash('sha256').update(dir).digest('hex').slice(0, 8)}`);
    this.#stamp = new TableStamp(safe`${families[family].word} ${this.#table}`, (args) => runHostTool(['nft', ...args]));
  }

  /**
   * Applies the mappings. Never rejects; see `problemOf`.
   * @param pods the running pods
   */
  async apply(pods: readonly MappedPod[]): Promise<void> {
    this.#mapped = pods.flatMap((pod) => checkPod(pod, this.family).ports ?? []);
    for (const id of this.#rejected.keys()) if (!pods.some((pod) => pod.id === id)) this.#rejected.delete(id);
    // A write that has yet to begin uses the newest mappings, so none pile up behind an nft that hangs.
    if (!this.#isWriteQueued)
      this.#last = this.#last.then(() => {
        this.#isWriteQueued = false;
        return this.#write();
      });
    this.#isWriteQueued = true;
    await this.#last;
  }

  /** Why some hostPorts of a pod do not work. */
  problemOf(pod: MappedPod): string | undefined {
    const { ports, problem } = checkPod(pod, this.family);
    return problem ?? this.#rejected.get(pod.id) ?? (ports === undefined ? undefined : this.#problem);
  }

  /** Stops watching for flushes of the nftables table. The hostPort mappings stay in the kernel. */
  close(): void {
    this.#loopback.close();
    this.#stopWatching?.();
    this.#stopWatching = undefined;
    clearInterval(this.#addressPoll);
    this.#addressPoll = undefined;
    clearInterval(this.#strayPoll);
    this.#strayPoll = undefined;
  }

  async #write(): Promise<void> {
    const mapped = this.#mapped.filter(({ id }) => !this.#rejected.has(id));
    if (mapped.length > 0) await this.#followAddresses();
    const text = this.#render(mapped);
    if (this.#present === text) return;
    try {
      await (mapped.length === 0 ? this.#deleteTable(text) : this.#writeTable(text));
      await this.#deleteStaleFlows(mapped);
      // Enable route_localnet only after the table blocks pod traffic to the host's 127.0.0.0/8.
      if (this.family === 'IPv4') this.#loopback.keep(mapped.map(({ id }) => id));
      this.#present = text;
      this.#problem = undefined;
    } catch (error) {
      this.#present = undefined;
      this.#loopback.close();
      if (await this.#findRejected(mapped)) return this.#write();
      this.#problem = `failed to set up hostPort mappings: ${errorMessage(error)}; run "flotilla doctor" on the node`;
      if (mapped.length > 0) this.#log.warn({ reason: errorMessage(error) }, 'failed to set up hostPort mappings');
    }
  }

  async #writeTable(text: SafeText): Promise<void> {
    await runHostTool(['nft', '-f', '-'], { input: joinSafe([text, ...this.#stamp.renew()], '\n') });
    await this.#stamp.recordHandle();
    this.#stopWatching ??= watchRuleDeletions(
      (line) => line.includes(`${this.#table} canary`),
      () => this.#restore(),
      this.#log,
    );
  }

  async #deleteTable(text: SafeText): Promise<void> {
    await runHostTool(['nft', '-f', '-'], { input: text });
    this.close();
    this.#strayPoll = setInterval(() => this.#restore(), strayPollMs).unref();
  }

  #render(pods: readonly PodPorts[]): SafeText {
    return renderHostPorts(this.family, this.#table, pods, this.#hasFib ? undefined : ownAddresses(this.family));
  }

  /** Probes for `fib`. Without it the rules list the host's addresses, so they are rewritten when those change. */
  async #followAddresses(): Promise<void> {
    if (this.#hasFib || this.#addressPoll !== undefined) return;
    this.#hasFib = await runHostTool(['nft', '--check', '-f', '-'], { input: fibProbe(this.family) }).then(
      () => true,
      () => false,
    );
    if (this.#hasFib) return;
    let known = ownAddresses(this.family).join();
    this.#addressPoll = setInterval(() => {
      const before = known;
      known = ownAddresses(this.family).join();
      if (known !== before) this.#last = this.#last.then(() => this.#write());
    }, addressPollMs).unref();
  }

  /**
   * Checks each pod on its own, so that one whose protocol the kernel lacks does not affect the
   * others.
   * @returns whether it found any
   */
  async #findRejected(mapped: readonly PodPorts[]): Promise<boolean> {
    const errorOf = (pods: readonly PodPorts[]) =>
      runHostTool(['nft', '--check', '-f', '-'], { input: this.#render(pods) }).then(() => '', errorMessage);
    const [first] = mapped;
    if (first === undefined || (await errorOf([{ ...first, mappings: [] }])) !== '') return false;
    for (const pod of mapped) {
      const [, cause] = /Error: (.*)/.exec(await errorOf([pod])) ?? [];
      if (cause !== undefined) this.#rejected.set(pod.id, `nftables rejected the hostPort mappings of the pod: ${cause}`);
    }
    return mapped.some(({ id }) => this.#rejected.has(id));
  }

  #restore(): void {
    this.#last = this.#last.then(async () => {
      if (await this.#isAsWritten()) return;
      this.#present = undefined;
      this.#udp = new Map();
      await this.#write();
    });
  }

  async #isAsWritten(): Promise<boolean> {
    if (this.#stopWatching !== undefined) return this.#stamp.isIntact();
    // If nft fails, the next poll looks again.
    const tables = await runHostTool(['nft', 'list', 'tables']).catch(() => '');
    return !tables.split('\n').includes(`table ${families[this.family].word} ${this.#table}`);
  }

  /**
   * Deletes the conntrack entries of UDP hostPorts whose mapping changed. Otherwise a client that keeps
   * sending would stay directed to the previous pod, or to none.
   */
  async #deleteStaleFlows(mapped: readonly PodPorts[]): Promise<void> {
    const before = this.#udp;
    const udp = mapped.flatMap(({ ip, mappings }) =>
      mappings.filter(({ protocol }) => protocol === 'udp').map(({ hostPort }) => ({ port: hostPort, ip })),
    );
    this.#udp = new Map(udp.map((mapping) => [`${mapping.port} ${mapping.ip}`, mapping]));
    for (const [key, { port, ip }] of [...before, ...this.#udp]) {
      if (before.has(key) === this.#udp.has(key)) continue;
      const onlyToPod = before.has(key) ? ['--reply-src', ip] : [];
      const args = ['-D', '-f', this.family.toLowerCase(), '-p', 'udp', '--orig-port-dst', safe`${port}`, ...onlyToPod];
      await runProgram(['conntrack', ...args]).catch((error: unknown) => {
        const reason = errorMessage(error);
        if (!isNoFlowDeleted(error)) this.#log.warn({ port, reason }, 'failed to delete stale UDP conntrack entries');
      });
    }
  }
}

function ownAddresses(wanted: IpFamily): readonly Ip[] {
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  const own = all.filter(({ family, address }) => family === wanted && !/^(?:127\.|::1$|fe80:)/.test(address));
  return [...new Set(own.map(({ address }) => ipOf(address)))].sort();
}
