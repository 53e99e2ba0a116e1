import { generateKeyPairSync } from 'node:crypto';
import { acmeNames, ignoreNotFound, resourceTypes, type Secret } from '@flotilla/api';
import { type ApiClient, joinKey } from '@flotilla/client';
import type { KeyPair } from '@flotilla/pki';
import { AcmeError } from './acme-error.js';
import { namespaceOrders } from './limits.js';
import type { OrderOptions } from './order.js';
import type { CertificateRequest } from './requests.js';
import { issuedSecret, renewalTime } from './secrets.js';
import type { AcmeSettings } from './settings.js';

export type OrderCertificate = (options: OrderOptions) => Promise<KeyPair>;

/** Orders certificates with the cluster's account, one at a time, and stores them. */
export class Issuer {
  readonly #client: ApiClient;
  readonly #order: OrderCertificate;
  readonly #signal: AbortSignal;
  /** Certificates whose Secret could not be written, by its key. They are reused, because a CA issues few duplicates. */
  readonly #unsaved = new Map<string, { readonly pair: KeyPair; readonly secret: Secret }>();
  #recentOrders: readonly { readonly namespace: string; readonly atMs: number }[] = [];

  constructor(client: ApiClient, order: OrderCertificate, signal: AbortSignal) {
    this.#client = client;
    this.#order = order;
    this.#signal = signal;
  }

  /**
   * @param isWanted is checked again before the Secret is written, because an order takes a while
   * @returns whether the Secret was written
   */
  async issue(request: CertificateRequest, settings: AcmeSettings, isWanted: () => boolean): Promise<boolean> {
    const { namespace, secretName, hosts } = request;
    const secrets = this.#client.resource(resourceTypes.secrets);
    const options = { namespace, signal: this.#signal };
    const nowMs = () => this.#client.clock.wallMs();
    const isDue = (secret: Secret | undefined) => renewalTime(secret, hosts, settings.server) <= nowMs();
    const existing = await secrets.get(secretName, options).catch(ignoreNotFound);
    if (existing !== undefined && existing.type !== 'kubernetes.io/tls')
      throw new Error(`Secret ${secretName} exists with the type ${existing.type}; delete it, or name another Secret`);
    if (!isDue(existing)) return false;

    for (const [key, { secret }] of this.#unsaved) if (renewalTime(secret, [], undefined) <= nowMs()) this.#unsaved.delete(key);
    const key = joinKey(namespace, secretName);
    const unsaved = this.#unsaved.get(key);
    const pair = unsaved !== undefined && !isDue(unsaved.secret) ? unsaved.pair : await this.#obtain(request, settings);
    const secret = issuedSecret(request, pair, settings.server, existing);
    this.#unsaved.set(key, { pair, secret });
    if (!isWanted()) return false;
    await (existing === undefined ? secrets.create(secret, options) : secrets.update(secret, options));
    this.#unsaved.delete(key);
    if (isDue(secret)) throw new Error("the new certificate is already due for renewal; check the control plane's clock");
    return true;
  }

  async #obtain(request: CertificateRequest, settings: AcmeSettings): Promise<KeyPair> {
    this.#countOrder(request.namespace);
    const { clock, log } = this.#client;
    const signal = this.#signal;
    const configMaps = this.#client.resource(resourceTypes.configMaps);
    const { namespace, challenges: name } = acmeNames;
    const withdraw = () => configMaps.delete(name, { namespace, signal }).catch(ignoreNotFound);
    const publish = async (data: Readonly<Record<string, string>>) => {
      await withdraw();
      await configMaps.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace, name }, data }, { signal });
    };
    try {
      return await this.#order({ settings, accountKey: await this.#accountKey(), hosts: request.hosts, publish, clock, signal });
    } finally {
      await withdraw().catch((err: unknown) => log.debug({ err }, 'failed to delete the ACME challenges; the next order does'));
    }
  }

  /** @throws AcmeError if the namespace has used up its share of orders */
  #countOrder(namespace: string): void {
    const { count, windowMs } = namespaceOrders;
    const nowMs = this.#client.clock.wallMs();
    const recent = this.#recentOrders.filter(({ atMs }) => atMs + windowMs > nowMs);
    const oldest = recent.filter((one) => one.namespace === namespace).at(-count);
    if (oldest !== undefined)
      throw new AcmeError('RateLimited', `a namespace may place ${count} orders per hour`, oldest.atMs + windowMs);
    this.#recentOrders = [...recent, { namespace, atMs: nowMs }];
  }

  async #accountKey(): Promise<string> {
    const secrets = this.#client.resource(resourceTypes.secrets);
    const { namespace, account: name } = acmeNames;
    const options = { namespace, signal: this.#signal };
    const existing = await secrets.get(name, options).catch(ignoreNotFound);
    if (existing !== undefined) {
      const key = atob(existing.data?.['key'] ?? '');
      if (key.includes('PRIVATE KEY')) return key;
      throw new Error(`Secret ${namespace}/${name} has no PEM private key in "key"; delete it to register a new account`);
    }
    const key = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
    await secrets.create({ apiVersion: 'v1', kind: 'Secret', metadata: { name }, data: { key: btoa(key) } }, options);
    return key;
  }
}
