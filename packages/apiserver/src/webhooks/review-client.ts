import { createHash } from 'node:crypto';
import { isRecord } from '@flotilla/api';
import { type Clock, networkErrorText } from '@flotilla/base';
import { LazyAgent, requestWith } from '@flotilla/http';
import { reviewCacheEntriesMax, webhookAnswerBytesMax } from '../limits.js';
import type { RemoteServer } from './kubeconfig.js';

/** The `status` of a TokenReview or SubjectAccessReview, as a webhook sent it. */
export type ReviewStatus = Readonly<Record<string, unknown>>;

export interface ReviewClientOptions {
  readonly server: RemoteServer;
  readonly apiVersion: string;
  readonly kind: string;
  readonly timeoutMs: number;
  /** How long a response is cached. */
  ttlMs(status: ReviewStatus): number;
  readonly clock: Clock;
}

interface Entry {
  readonly status: Promise<ReviewStatus>;
  expiresAtMs: number;
}

/** Sends reviews to an authentication or authorization webhook. Identical concurrent reviews share a request; failures are not cached. */
export class ReviewClient {
  readonly #options: ReviewClientOptions;
  readonly #agent: LazyAgent;
  /** By digest, so that no token is kept. */
  readonly #cache = new Map<string, Entry>();

  constructor(options: ReviewClientOptions) {
    this.#options = options;
    this.#agent = new LazyAgent({ connect: options.server.tls, maxResponseSize: webhookAnswerBytesMax });
  }

  /** @throws Error when the webhook gives no valid response */
  review(spec: object): Promise<ReviewStatus> {
    const { apiVersion, kind, clock, ttlMs } = this.#options;
    const body = JSON.stringify({ apiVersion, kind, metadata: {}, spec });
    const key = createHash('sha256').update(body).digest('base64');
    const known = this.#cache.get(key);
    if (known !== undefined && known.expiresAtMs > clock.monotonicMs()) return known.status;
    const entry: Entry = { status: this.#post(body), expiresAtMs: Number.POSITIVE_INFINITY };
    entry.status.then(
      (status) => {
        entry.expiresAtMs = clock.monotonicMs() + ttlMs(status);
      },
      () => this.#cache.delete(key),
    );
    this.#cache.delete(key);
    this.#cache.set(key, entry);
    const [oldest = ''] = this.#cache.keys();
    if (this.#cache.size > reviewCacheEntriesMax) this.#cache.delete(oldest);
    return entry.status;
  }

  close(): Promise<void> {
    return this.#agent.destroy();
  }

  async #post(body: string): Promise<ReviewStatus> {
    const { url, authorization } = this.#options.server;
    const { host, origin, pathname, search } = new URL(url);
    const headers = { 'content-type': 'application/json', accept: 'application/json', ...(authorization && { authorization }) };
    const signal = AbortSignal.timeout(this.#options.timeoutMs);
    const send = () => requestWith(this.#agent, { origin, path: pathname + search, method: 'POST', headers, body, signal });
    // The second attempt covers an idle connection that the webhook has just closed.
    const response = await send()
      .catch(send)
      .catch((error: unknown) => {
        throw new Error(`Post "${url}": ${signal.aborted ? 'context deadline exceeded' : networkErrorText(error, host)}`);
      });
    const text = await response.body.text();
    if (response.statusCode < 200 || response.statusCode > 299)
      throw new Error(`Post "${url}": status code ${response.statusCode}`);
    const review: unknown = JSON.parse(text);
    if (!isRecord(review)) throw new Error(`Post "${url}": the response is not a ${this.#options.kind}`);
    return isRecord(review['status']) ? review['status'] : {};
  }
}
