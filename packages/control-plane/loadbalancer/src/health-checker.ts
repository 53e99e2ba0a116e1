import { connect as connectTcp } from 'node:net';
import { connect as connectTls, createSecureContext, type SecureContext } from 'node:tls';
import { type Cancel, type Clock, errorMessage, hasCode, type Logger } from '@flotilla/base';
import { ConnectionPool, dial } from '@flotilla/http/dial';
import { socketLookup } from '@flotilla/system';
import type { Backend, CheckResult, Transition } from './backend.ts';
import { checkBodyBytesMax, startupChecks, transitionSpeedup } from './limits.ts';

export interface HealthCheck {
  /** `tcp` connects, `tls` also completes a handshake, `none` always passes. Default: `https`. */
  readonly protocol?: 'none' | 'tcp' | 'tls' | 'http' | 'https';
  /** The port for health checks. Defaults to the backend's port. */
  readonly port?: number | undefined;
  /** The HTTP method for health checks. Defaults to GET. */
  readonly method?: string;
  /** The status codes that pass. Default: 2xx. */
  readonly statuses?: readonly (readonly [min: number, max: number])[];
  readonly path: string;
  readonly timeoutMs: number;
  /**
   * The PEM CA bundle that verifies the backends' certificates. If unset, health checks skip verification,
   * which is safe because they carry no secret and clients verify the server themselves.
   */
  readonly ca: string | undefined;
}

interface Verification {
  readonly secureContext: SecureContext;
  readonly rejectUnauthorized: boolean;
}

/** Parses the bundle once, since every check of a backend that is down or starting opens a connection. */
function verificationBy(ca: string | undefined): Verification {
  return { secureContext: createSecureContext({ ca: ca ?? [] }), rejectUnauthorized: ca !== undefined };
}

/** Checks one backend repeatedly. HTTP checks share one connection. */
export class HealthChecker {
  readonly #backend: Backend;
  readonly #check: HealthCheck;
  readonly #clock: Clock;
  readonly #log: Logger;
  readonly #onChecked: (backend: Backend, transition: Transition | undefined) => void;
  #tls: Verification;
  #pool: ConnectionPool;
  #cancel: Cancel = () => {};
  #running = false;
  #again = false;
  #startupChecks = 0;
  #closed = false;

  constructor(
    backend: Backend,
    check: HealthCheck,
    deps: { clock: Clock; log: Logger },
    onChecked: (backend: Backend, transition: Transition | undefined) => void,
  ) {
    this.#backend = backend;
    this.#check = check;
    this.#clock = deps.clock;
    this.#log = deps.log;
    this.#onChecked = onChecked;
    this.#tls = verificationBy(check.ca);
    this.#pool = this.#openPool();
  }

  /** Replaces the PEM CA bundle that verifies the backend's certificate, starting with the next health check. */
  trust(ca: string): void {
    const before = this.#pool;
    this.#tls = verificationBy(ca);
    this.#pool = this.#openPool();
    before.close();
  }

  #openPool(): ConnectionPool {
    const { timeoutMs } = this.#check;
    const { interMs, downinterMs = interMs } = this.#backend.options;
    const tls = this.#tls;
    const idleMs = Math.max(interMs, downinterMs) * 2 + timeoutMs;
    return new ConnectionPool({ dial: (url) => dial(url, { tls, timeoutMs }), timeoutMs, idleMs });
  }

  /** Runs a check now, or right after the one in progress. */
  run(): void {
    if (this.#closed) return;
    if (this.#running) {
      this.#again = true;
      return;
    }
    this.#cancel();
    this.#running = true;
    this.#probe().then((result) => this.#done(result));
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#cancel();
    this.#pool.destroy();
  }

  #done(result: CheckResult): void {
    this.#running = false;
    if (this.#closed) return;
    this.#log.trace({ backend: this.#backend.name, ...result }, 'health check');
    const transition = this.#backend.observe(result, this.#clock.wallMs());
    this.#onChecked(this.#backend, transition);
    if (this.#again) {
      this.#again = false;
      this.run();
      return;
    }
    this.#cancel = this.#clock.after(this.#delayMs(), () => this.run());
  }

  #delayMs(): number {
    const { interMs, fastinterMs = interMs / transitionSpeedup, downinterMs = interMs } = this.#backend.options;
    if (!this.#backend.everUp && this.#startupChecks++ < startupChecks.count) return Math.min(interMs, startupChecks.everyMs);
    if (this.#backend.inTransition) return fastinterMs;
    return this.#backend.state === 'down' ? downinterMs : interMs;
  }

  /** Performs one health check. A failure is returned as a result, never thrown. */
  async #probe(): Promise<CheckResult> {
    const startMs = this.#clock.monotonicMs();
    const result = (outcome: CheckResult['outcome'], detail: string): CheckResult => ({
      outcome,
      detail,
      latencyMs: this.#clock.monotonicMs() - startMs,
    });
    const { protocol, port = this.#backend.port, method = 'GET', path, statuses = [[200, 299]] } = this.#check;
    if (protocol === 'none') return result('ok', 'not checked');
    try {
      if (protocol === 'tcp' || protocol === 'tls') return result('ok', await this.#connect(protocol));
      const origin = `${protocol ?? 'https'}://${this.#backend.name.replace(/\d+$/, String(port))}`;
      const { statusCode, statusText, body } = await this.#pool.request({ origin, method, path });
      await body.dump(checkBodyBytesMax);
      const passes = statuses.some(([min, max]) => statusCode >= min && statusCode <= max);
      return result(passes ? 'ok' : 'unready', `${statusCode} ${statusText}`.trim());
    } catch (error) {
      // A server that shuts down gracefully refuses new connections while it finishes the open ones.
      const hasResponded = hasCode(error, 'ECONNREFUSED') || isCertificateProblem(error);
      return result(hasResponded ? 'unready' : 'unreachable', errorMessage(error));
    }
  }

  /**
   * Performs a TCP or TLS health check.
   * @returns a description of the successful result
   */
  #connect(protocol: 'tcp' | 'tls'): Promise<string> {
    const { timeoutMs, port = this.#backend.port } = this.#check;
    const target = { host: this.#backend.host, port, lookup: socketLookup };
    const socket = protocol === 'tcp' ? connectTcp(target) : connectTls({ ...target, ...this.#tls });
    const cancel = this.#clock.after(timeoutMs, () =>
      socket.destroy(new Error(`no ${protocol} connection within ${timeoutMs} ms`)),
    );
    return new Promise<string>((resolve, reject) => {
      socket.on('error', reject).once(protocol === 'tcp' ? 'connect' : 'secureConnect', () => resolve(`${protocol} connection`));
    }).finally(() => {
      cancel();
      socket.destroy();
    });
  }
}

/** Whether the error is a certificate verification failure, which makes the backend unready rather than unreachable. */
function isCertificateProblem(error: unknown): boolean {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  return /CERT|SELF_SIGNED|ALTNAME|ISSUER|UNABLE_TO_VERIFY/.test(code);
}
