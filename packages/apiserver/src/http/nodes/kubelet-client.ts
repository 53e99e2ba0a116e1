import { readFileSync } from 'node:fs';
import type { Logger } from '@flotilla/base';
import { ConfigError, type ReloadingTls, reloadingTls } from '@flotilla/process';
import { kubeletClientsMax } from '../../limits.js';
import { BackendClient } from './backend-client.js';
import { verifyKubelet } from './verify-kubelet.js';

export interface KubeletTls {
  readonly cert: string | undefined;
  readonly key: string | undefined;
  /** Without it, kubelets' certificates are not verified. */
  readonly ca: string | undefined;
}

/** Names of hosts may not resolve where the API server runs, addresses always work. */
export const addressTypesByDefault = ['InternalIP', 'ExternalIP', 'Hostname', 'InternalDNS', 'ExternalDNS'];

/** HTTPS to kubelets, as the API server's own identity. */
export class KubeletClient {
  /** Additional headers of every request to a kubelet. */
  moreHeaders: BackendClient['moreHeaders'] = () => ({});
  /** By which of a node's addresses its kubelet is reached: the first that the node has. */
  readonly addressTypes: readonly string[];
  /** To pods, and to what else a host serves: they learn nothing of who we are, and nobody vouches for their certificates. */
  readonly strangers = new BackendClient({ rejectUnauthorized: false });

  readonly #material: ReloadingTls | undefined;
  readonly #ca: Buffer | undefined;
  readonly #nodes = new Map<string, BackendClient>();

  /** @throws ConfigError when a file cannot be read */
  constructor(tls: KubeletTls, log: Logger, addressTypes: readonly string[] = addressTypesByDefault) {
    const { cert, key, ca } = tls;
    this.addressTypes = addressTypes;
    this.#material =
      cert === undefined || key === undefined ? undefined : reloadingTls({ cert, key, ...(ca === undefined ? {} : { ca }) }, log);
    this.#ca = this.#material === undefined && ca !== undefined ? read(ca) : undefined;
    this.#material?.onChange(() => {
      for (const client of this.#nodes.values()) client.retire();
      this.#nodes.clear();
    });
  }

  /** Each node has its own connections, since they are verified against its name. */
  of(nodeName: string): BackendClient {
    const client = this.#nodes.get(nodeName) ?? this.#open(nodeName);
    this.#nodes.delete(nodeName);
    this.#nodes.set(nodeName, client);
    const [oldest] = this.#nodes;
    if (oldest !== undefined && this.#nodes.size > kubeletClientsMax) {
      this.#nodes.delete(oldest[0]);
      oldest[1].retire();
    }
    return client;
  }

  async close(): Promise<void> {
    this.#material?.close();
    await Promise.all([...this.#nodes.values(), this.strangers].map((client) => client.close()));
  }

  #open(nodeName: string): BackendClient {
    const material = this.#material?.current();
    const ca = material?.ca ?? this.#ca;
    const client = new BackendClient({
      ...material,
      rejectUnauthorized: ca !== undefined,
      ...(ca !== undefined && { ca, verify: (socket, host) => verifyKubelet(socket, host, nodeName, ca) }),
    });
    client.moreHeaders = () => this.moreHeaders();
    return client;
  }
}

function read(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    throw new ConfigError(`open ${path}: ${error instanceof Error && 'code' in error ? String(error.code) : String(error)}`);
  }
}
