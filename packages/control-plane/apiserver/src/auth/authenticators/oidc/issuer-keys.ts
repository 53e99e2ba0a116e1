import { isRecord } from '@flotilla/api';
import type { Clock } from '@flotilla/base';
import type { JSONWebKeySet } from 'jose';
import { Agent, fetch, type Response } from 'undici';
import { oidcDiscoveryRetryMs, oidcKeysMaxAgeMs, oidcKeysRefreshMinMs, oidcRequestTimeoutMs } from '../../../limits.js';
import { webhookConnector } from '../../../webhooks/connector.js';
import type { JwksObserver } from './jwks-metrics.js';

const redirectsMax = 10;

export interface IssuerOptions {
  readonly url: string;
  /** The URL of the discovery document, if it is not at the well-known path under `url`. */
  readonly discoveryUrl: string | undefined;
  /** The CA bundle as PEM. If absent, the default root CAs are used. */
  readonly authority: string | undefined;
  readonly clock: Clock;
  readonly onFetch?: JwksObserver | undefined;
}

/**
 * The keys of an OpenID provider, found by its discovery document. They are fetched again when a
 * token names an unknown key, or when they are old. While the provider is down, the last ones apply.
 */
export class IssuerKeys {
  readonly #options: IssuerOptions;
  readonly #agent: Agent;
  #keysUrl: string | undefined;
  #known: { readonly keys: JSONWebKeySet['keys']; readonly fetchedAtMs: number } | undefined;
  /** The latest fetch of the issuer's keys. Until `#refreshAtMs`, `refresh` returns it instead of fetching again. */
  #refresh: Promise<void> = Promise.resolve();
  #refreshAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: IssuerOptions) {
    this.#options = options;
    const timeouts = { headersTimeout: oidcRequestTimeoutMs, bodyTimeout: oidcRequestTimeoutMs };
    this.#agent = new Agent({
      ...timeouts,
      connect: webhookConnector(options.authority === undefined ? {} : { ca: options.authority, allowPartialTrustChain: true }),
    });
  }

  /**
   * Returns the issuer's keys with the given key ID, and refreshes the cache if it has none.
   * @param id the token's `kid` header; a missing or empty one matches every key
   * @throws Error when the provider cannot be reached and no known key matches
   */
  async candidates(id: unknown): Promise<JSONWebKeySet['keys']> {
    const matching = () => (this.#known?.keys ?? []).filter(({ kid }) => !id || kid === id);
    if (matching().length === 0) await this.refresh();
    else if (this.#options.clock.monotonicMs() - (this.#known?.fetchedAtMs ?? 0) > oidcKeysMaxAgeMs) {
      // Refresh in the background, so that a hanging provider delays no request.
      this.refresh().catch(() => {}); // the known keys stay in use, and a later request retries
    }
    return matching();
  }

  /** Fetches the keys. Calls before `#refreshAtMs` share the previous fetch. */
  refresh(): Promise<void> {
    const { clock, url, onFetch } = this.#options;
    if (clock.monotonicMs() < this.#refreshAtMs) return this.#refresh;
    this.#refreshAtMs = Number.POSITIVE_INFINITY;
    this.#refresh = this.#fetchKeys().then(
      (keys) => {
        onFetch?.(url, JSON.stringify(keys), clock.wallMs());
        this.#known = { keys, fetchedAtMs: clock.monotonicMs() };
        this.#refreshAtMs = clock.monotonicMs() + oidcKeysRefreshMinMs;
      },
      (error: unknown) => {
        onFetch?.(url, undefined, clock.wallMs());
        this.#refreshAtMs = clock.monotonicMs() + oidcDiscoveryRetryMs;
        throw error;
      },
    );
    return this.#refresh;
  }

  async #fetchKeys(): Promise<JSONWebKeySet['keys']> {
    this.#keysUrl ??= await this.#discover();
    const { keys } = await this.#json(this.#keysUrl);
    if (!Array.isArray(keys) || !keys.every(isRecord)) throw new Error(`oidc: ${this.#keysUrl}: not a key set`);
    return keys;
  }

  /** @returns the URL of the keys */
  async #discover(): Promise<string> {
    const { url, discoveryUrl } = this.#options;
    const document = await this.#json(discoveryUrl ?? `${url.replace(/\/$/, '')}/.well-known/openid-configuration`);
    if (document['issuer'] !== url)
      throw new Error(`oidc: issuer did not match: want ${url}, found ${String(document['issuer'])}`);
    const keysUrl = document['jwks_uri'];
    if (typeof keysUrl !== 'string' || !keysUrl.startsWith('https://'))
      throw new Error('oidc: the discovery document has no https jwks_uri');
    return keysUrl;
  }

  async #json(address: string): Promise<Record<string, unknown>> {
    const response = await this.#get(address);
    if (!response.ok) throw new Error(`oidc: ${address}: ${response.status}`);
    const value = await response.json();
    if (!isRecord(value)) throw new Error(`oidc: ${address}: not an object`);
    return value;
  }

  /** Follows redirects only over HTTPS: a plaintext hop could choose where the keys come from. */
  async #get(address: string): Promise<Response> {
    const signal = AbortSignal.timeout(oidcRequestTimeoutMs);
    let url = new URL(address);
    for (let redirects = 0; redirects <= redirectsMax; redirects++) {
      if (url.protocol !== 'https:') throw new Error(`oidc: ${address}: redirected to a URL that is not https`);
      const response = await fetch(url, { signal, dispatcher: this.#agent, redirect: 'manual' });
      const location = response.headers.get('location');
      if (location === null || ![301, 302, 303, 307, 308].includes(response.status)) return response;
      await response.body?.cancel();
      url = new URL(location, url);
    }
    throw new Error(`oidc: ${address}: more than ${redirectsMax} redirects`);
  }
}
