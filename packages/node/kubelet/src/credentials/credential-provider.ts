import type { Clock } from '@flotilla/base';
import {
  type Credentials,
  credentialsFor,
  matchesImage,
  parseReference,
  parseSecretJson,
  runCredentialProgram,
} from '@flotilla/images';
import { parseDuration } from '@flotilla/process';
import type { ProviderConfig } from './provider-config.js';

interface Response {
  readonly apiVersion: string;
  readonly kind: string;
  readonly cacheKeyType: string;
  readonly cacheDuration: string;
  readonly auth: object;
}

/** A kubelet credential provider (KEP-2133): a program that returns short-lived registry credentials. */
export class CredentialProvider {
  readonly #config: ProviderConfig;
  readonly #clock: Clock;
  /** Responses in the format of `.dockerconfigjson`, by repository, by registry, or under the empty key for all images. */
  readonly #cache = new Map<string, { readonly auths: string; readonly untilMs: number }>();
  /** Provider calls in flight. Concurrent pulls, as by the replicas of a Deployment, share one call. */
  readonly #running = new Map<string, Promise<string>>();

  constructor(config: ProviderConfig, clock: Clock) {
    this.#config = config;
    this.#clock = clock;
  }

  /** @throws Error if the program fails */
  async credentials(image: string): Promise<readonly Credentials[]> {
    if (!this.#config.matchImages.some((pattern) => matchesImage(pattern, image))) return [];
    const { repository, domain } = parseReference(image);
    for (const [key, { untilMs }] of this.#cache) if (untilMs <= this.#clock.wallMs()) this.#cache.delete(key);
    const cached = this.#cache.get(repository) ?? this.#cache.get(domain) ?? this.#cache.get('');
    if (cached !== undefined) return credentialsFor(image, [cached.auths]);
    const running =
      this.#running.get(repository) ?? this.#run(repository, domain).finally(() => this.#running.delete(repository));
    this.#running.set(repository, running);
    return credentialsFor(image, [await running]);
  }

  async #run(image: string, domain: string): Promise<string> {
    const { program, apiVersion, args, env, defaultCacheMs } = this.#config;
    const request = JSON.stringify({ kind: 'CredentialProviderRequest', apiVersion, image });
    const { stdout, failure } = await runCredentialProgram(program, args, `${request}\n`, { ...process.env, ...env });
    if (failure !== undefined) throw new Error(failure);
    const response = parseSecretJson<Response>(stdout, `the output of ${program}`);
    const key = { Image: image, Registry: domain, Global: '' }[response.cacheKeyType ?? ''];
    if (response.kind !== 'CredentialProviderResponse' || response.apiVersion !== apiVersion || key === undefined)
      throw new Error(`${program} must return a CredentialProviderResponse of ${apiVersion} with a cacheKeyType`);
    const auths = JSON.stringify({ auths: response.auth ?? {} });
    const cacheMs = response.cacheDuration ? parseDuration(response.cacheDuration) : defaultCacheMs;
    this.#cache.set(key, { auths, untilMs: this.#clock.wallMs() + cacheMs });
    return auths;
  }
}
