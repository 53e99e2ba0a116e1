import { randomBytes } from 'node:crypto';
import { StatusError } from '@flotilla/api';
import type { Cancel, Clock } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { podPageIdleMs, podPageKeysMax, podPagesMax, podPagesOfPersonMax } from '../limits.js';
import type { PodPort } from './pod-connection.js';

/** A pod's port that somebody looks at, under a host name of its own. */
export interface PodPage {
  /** `<name>.localhost` is its host: an origin that shares nothing with the dashboard, nor with other pods. */
  readonly name: string;
  readonly target: PodPort;
  /** Of the person who opened it. */
  readonly client: ApiClient;
  /** What the browser that opened it shows with every request. */
  readonly cookie: string;
  /** Aborts when the page has ended; connections end with it. */
  readonly ended: AbortSignal;
}

interface Entry extends PodPage {
  /** Each lets one browser in, once. */
  readonly keys: Set<string>;
  readonly stop: AbortController;
  inUse: number;
  cancel: Cancel;
}

/** The pages of pods that are open. Each ends when nobody has used it for a while. */
export class PodPages {
  readonly #clock: Clock;
  /** By name, in the order of their last use. */
  readonly #pages = new Map<string, Entry>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** @returns its name, and a key that lets one browser in @throws StatusError when there are too many */
  open(client: ApiClient, target: PodPort): { readonly name: string; readonly key: string } {
    const own = [...this.#pages.values()].filter((page) => page.client === client);
    const same = own.find((page) => JSON.stringify(page.target) === JSON.stringify(target));
    if (same === undefined && own.length >= podPagesOfPersonMax) this.#end(own[0]);
    const page = same ?? this.#add(client, target);
    const key = secret();
    page.keys.add(key);
    for (const old of page.keys) if (page.keys.size > podPageKeysMax) page.keys.delete(old);
    return { name: page.name, key };
  }

  get(name: string): PodPage | undefined {
    return this.#pages.get(name);
  }

  /** @returns whether the key was good; it is not any more */
  enter(name: string, key: string): boolean {
    return this.#pages.get(name)?.keys.delete(key) === true;
  }

  /** Keeps the page while something goes on. @returns how to say that it has ended */
  use(name: string): () => void {
    const page = this.#pages.get(name);
    if (page === undefined) return () => {};
    this.#pages.delete(name);
    this.#pages.set(name, page);
    page.inUse += 1;
    page.cancel();
    let isOver = false;
    return () => {
      if (isOver) return;
      isOver = true;
      page.inUse -= 1;
      if (page.inUse === 0 && this.#pages.get(name) === page) this.#endLater(page);
    };
  }

  /** Ends those of one person, who has signed out. */
  endOf(client: ApiClient): void {
    for (const page of this.#pages.values()) if (page.client === client) this.#end(page);
  }

  close(): void {
    for (const page of this.#pages.values()) this.#end(page);
  }

  #add(client: ApiClient, target: PodPort): Entry {
    if (this.#pages.size >= podPagesMax)
      throw new StatusError(429, 'TooManyRequests', 'too many pod web pages are open; try again later');
    // Names of hosts know no case.
    const name = randomBytes(16).toString('hex');
    const stop = new AbortController();
    const secrets = { cookie: secret(), keys: new Set<string>() };
    const page: Entry = { name, target, client, ...secrets, stop, ended: stop.signal, inUse: 0, cancel: () => {} };
    this.#pages.set(name, page);
    this.#endLater(page);
    return page;
  }

  #endLater(page: Entry): void {
    page.cancel = this.#clock.after(podPageIdleMs, () => this.#end(page));
  }

  #end(page: Entry | undefined): void {
    if (page === undefined) return;
    page.cancel();
    this.#pages.delete(page.name);
    page.stop.abort();
  }
}

function secret(): string {
  return randomBytes(24).toString('base64url');
}
