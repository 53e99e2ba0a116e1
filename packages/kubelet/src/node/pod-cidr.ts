import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage } from '@flotilla/base';
import { ConfigError, writeFileAtomic } from '@flotilla/process';
import { makeRangeLocal } from './machine.js';
import type { RuntimeMonitor } from './runtime-monitor.js';

export interface PodCidrOptions {
  readonly rootDir: string;
  readonly monitor: RuntimeMonitor;
  /** Addresses of pods are the host's own. */
  readonly isLocal: boolean;
  /** Pods of this node start before the API can be asked: the range is kept for the next kubelet. */
  readonly isKept: boolean;
}

/** The node's range of pod addresses, on its way from the API to the container runtime. */
export class PodCidr {
  readonly #options: PodCidrOptions;
  readonly #file: string;
  #cidr: string | undefined;

  constructor(options: PodCidrOptions) {
    this.#options = options;
    this.#file = join(options.rootDir, 'pod-cidr');
  }

  /** Uses the range that the node had last, if it is known: the API may be one of the pods that want it. @throws ConfigError */
  async recall(): Promise<void> {
    try {
      this.#cidr = readFileSync(this.#file, 'utf8').trim();
    } catch {
      return; // the node has never had one
    }
    if (this.#cidr !== '') await this.#tell(this.#cidr);
  }

  /** @param cidr as the Node has it; empty as long as it has none @throws ConfigError */
  async use(cidr: string): Promise<void> {
    if (cidr === '' || cidr === this.#cidr) return this.#options.monitor.check();
    this.#cidr = cidr;
    if (this.#options.isKept) writeFileAtomic(this.#file, `${cidr}\n`);
    await this.#tell(cidr);
  }

  async #tell(cidr: string): Promise<void> {
    try {
      if (this.#options.isLocal) makeRangeLocal(cidr);
    } catch (error) {
      throw new ConfigError(`--pod-network=host-routes: ip route replace local ${cidr} dev lo: ${errorMessage(error)}`);
    }
    await this.#options.monitor.usePodCidr(cidr);
  }
}
