import { randomBytes, timingSafeEqual } from 'node:crypto';
import { hasReason, statusErrors } from '@flotilla/api';
import type { Cancel } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';

/** How long a link works, and then its session. */
const lifetimeMs = 12 * 3_600_000;
/** Timers stand still while a workstation sleeps, so one timer for the whole lifetime could be days late. */
const expiryCheckMs = 60_000;
/** Tells a token of this or an earlier run from one that an API server must check. */
const tokenPrefix = 'flotilla-dashboard.';

interface Grant {
  /** A link's code until that is used, and then the session's token. */
  readonly kind: 'code' | 'token';
  readonly secret: string;
  readonly untilMs: number;
}

/**
 * Lets one browser act with the credentials of the dashboard's kubeconfig, which never leave this process. The session is a
 * bearer token and not a cookie, so a browser adds it to no request of another page, and sends it to no other port.
 */
export class KubeconfigSession {
  readonly #client: ApiClient;
  readonly #onEnd: () => void;
  #cancelCheck: Cancel = () => {};
  #printCode: (code: string) => void = () => {};
  /** Nothing is granted until `offer` is called. */
  #grant: Grant | undefined;

  /** @param onEnd closes what a session has opened with the client */
  constructor(client: ApiClient, onEnd: () => void) {
    this.#client = client;
    this.#onEnd = onEnd;
  }

  /** @param printCode gets the code of the first link, and another whenever a link or its session has ended */
  offer(printCode: (code: string) => void): void {
    this.#printCode = printCode;
    this.#renew();
    this.#watchExpiry();
  }

  /**
   * @returns the session's token, or undefined unless this is the code of the unused link
   * @throws StatusError or ConnectionError if the kubeconfig does not work; the link then stays valid
   */
  async redeem(code: string): Promise<string | undefined> {
    if (!this.#holds('code', code)) return undefined;
    await this.#client.request({ method: 'GET', path: '/api' }).catch((error: unknown) => {
      if (!hasReason(error, 'Unauthorized')) throw error;
      throw statusErrors.serviceUnavailable("the cluster does not accept the credentials in the dashboard's kubeconfig");
    });

    // A concurrent request may have used it since.
    return this.#holds('code', code) ? this.#issue('token', tokenPrefix) : undefined;
  }

  /**
   * @returns the client with the kubeconfig's credentials, or undefined for a token of the cluster
   * @throws StatusError for the token of a session that has ended
   */
  clientOf(token: string): ApiClient | undefined {
    if (!token.startsWith(tokenPrefix)) return undefined;
    if (!this.#holds('token', token)) throw statusErrors.unauthorized();
    return this.#client;
  }

  end(token: string): void {
    if (this.#holds('token', token)) this.#renew();
  }

  close(): void {
    this.#cancelCheck();
  }

  #watchExpiry(): void {
    this.#renewIfExpired();
    this.#cancelCheck = this.#client.clock.after(expiryCheckMs, () => this.#watchExpiry());
  }

  #renewIfExpired(): void {
    if (this.#grant !== undefined && this.#grant.untilMs <= this.#client.clock.wallMs()) this.#renew();
  }

  #holds(kind: Grant['kind'], secret: string): boolean {
    this.#renewIfExpired();
    if (this.#grant === undefined) return false;

    const [given, expected] = [Buffer.from(secret), Buffer.from(this.#grant.secret)];
    return this.#grant.kind === kind && given.length === expected.length && timingSafeEqual(given, expected);
  }

  #renew(): void {
    this.#onEnd();
    this.#printCode(this.#issue('code', ''));
  }

  #issue(kind: Grant['kind'], prefix: string): string {
    const secret = `${prefix}${randomBytes(24).toString('base64url')}`;
    this.#grant = { kind, secret, untilMs: this.#client.clock.wallMs() + lifetimeMs };
    return secret;
  }
}
