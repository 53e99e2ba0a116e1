import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import type { Draft, KubernetesObject } from '@flotilla/api';
import type { Clock } from '@flotilla/base';
import { anonymousUser, type UserInfo } from '../requests/user-info.js';
import type { Request, Response } from './message.js';
import { parseRequestInfo, type RequestInfo } from './request-info.js';

export interface Upgrade {
  readonly request: IncomingMessage;
  readonly socket: Duplex;
  readonly head: Buffer;
  detach(): void;
}

/** What is recorded of a request while it is answered: the audit log's side of it. */
export interface RequestRecord {
  /** Whether the answer is to be given to `responseText`. */
  readonly wantsResponse: boolean;
  impersonated(user: UserInfo): void;
  decided(decision: { readonly verdict: string; readonly reason: string }): void;
  annotate(key: string, value: string, level?: 'Request'): void;
  requestObject(value: unknown): void;
  responseText(text: string): void;
  succeeded(answer: object): void;
  started(): void;
  failed(error: unknown): void;
  completed(isLongRunning: boolean): void;
}

/** A request's span; see tracing/request-trace.ts. */
export interface ExchangeTrace {
  headers(): { readonly traceparent?: string };
  run<T>(work: () => T): T;
  uidFor(object: Draft<KubernetesObject>): string;
  end(code: number): void;
}

/** One request on its way through the pipeline, with what the steps have found out so far. */
export class Exchange {
  readonly request: Request;
  readonly response: Response;
  readonly method: string;
  readonly query: URLSearchParams;
  readonly info: RequestInfo;
  readonly auditId: string;
  readonly clock: Clock;
  readonly startMs: number;
  /** Of a request that asks to leave HTTP: the connection, what was read after the headers, and how to take it from `response`. */
  readonly upgrade: Upgrade | undefined;
  /** Set by authentication, and again by impersonation. */
  user: UserInfo = anonymousUser;
  /** Set by authentication, which precedes `audit`: audit annotations about the credential. */
  credentialAnnotations: Readonly<Record<string, string>> | undefined;
  /** Set once the sender is known, when something is recorded of the request. */
  audit: RequestRecord | undefined;
  /** Set once the sender is known, when the request is traced. */
  trace: ExchangeTrace | undefined;
  /** Set by the pipeline: what is to be done when an answer that lasts has begun. */
  onStarted: (() => void) | undefined;
  /** Set by routing: the resource is one that is served. */
  known = false;
  /** Of the answer's body, before it is compressed; unknown for what passes through. */
  sentBytes = 0;
  /** How long it was waited for others: in a queue, and for webhooks. */
  elsewhereMs = 0;
  /** What the answer warns of. */
  readonly warnings = new Set<string>();
  /** Run when the request is complete. */
  readonly cleanups: (() => void)[] = [];
  #abort: AbortController | undefined;

  /** @throws URIError when the path is not valid percent-encoding */
  constructor(request: Request, response: Response, auditId: string, clock: Clock, upgrade?: Upgrade) {
    this.request = request;
    this.response = response;
    this.method = request.method ?? 'GET';
    this.auditId = auditId;
    this.clock = clock;
    this.startMs = clock.monotonicMs();
    this.upgrade = upgrade;
    const url = request.url ?? '/';
    const questionMark = url.indexOf('?');
    const path = questionMark < 0 ? url : url.slice(0, questionMark);
    this.query = questionMark < 0 ? noQuery : new URLSearchParams(url.slice(questionMark + 1));
    this.info = parseRequestInfo(this.method, path.includes('%') ? decodeURIComponent(path) : path, this.query);
  }

  /** Aborts when the client goes away before it has its answer. */
  get signal(): AbortSignal {
    if (this.#abort === undefined) {
      const abort = new AbortController();
      this.#abort = abort;
      if (this.#isClientGone()) abort.abort(clientGone());
      else {
        const closed = () => {
          if (!this.response.writableFinished) abort.abort(clientGone());
        };
        if (this.upgrade === undefined) this.response.once('close', closed);
        else this.upgrade.socket.once('close', closed);
      }
    }
    return this.#abort.signal;
  }

  /** @throws ClientGoneError. Unlike `signal`, this allocates nothing. */
  throwIfClientGone(): void {
    if (this.#isClientGone()) throw clientGone();
  }

  /** Waits for others, whose time this is. */
  async elsewhere<T>(work: Promise<T>): Promise<T> {
    const startMs = this.clock.monotonicMs();
    try {
      return await work;
    } finally {
      this.elsewhereMs += this.clock.monotonicMs() - startMs;
    }
  }

  warn(text: string): void {
    this.warnings.add(text);
  }

  annotate(key: string, value: string, level?: 'Request'): void {
    this.audit?.annotate(key, value, level);
  }

  uidFor(object: Draft<KubernetesObject>): string | undefined {
    return this.trace?.uidFor(object);
  }

  /** The headers of an answer that lasts have gone out. */
  started(): void {
    this.audit?.started();
    this.trace?.end(this.response.statusCode); // whoever looks for it does not want to wait for hours
    this.onStarted?.();
  }

  /** Ends the work on the request from this side. */
  abort(reason: Error): void {
    if (this.#abort === undefined) void this.signal;
    this.#abort?.abort(reason);
  }

  header(name: string): string | undefined {
    const value = this.request.headers[name];
    return Array.isArray(value) ? value.join(', ') : value;
  }

  #isClientGone(): boolean {
    return this.response.destroyed || this.request.socket.destroyed;
  }
}

const noQuery = new URLSearchParams();

/** Why a request's signal aborts when the connection closes: nobody is left to answer. */
export class ClientGoneError extends Error {
  override readonly name = 'ClientGoneError';
}

function clientGone(): ClientGoneError {
  return new ClientGoneError('the client closed the connection');
}

export type SubresourceHandler = (exchange: Exchange) => Promise<void>;
