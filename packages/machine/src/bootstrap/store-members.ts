import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage } from '@flotilla/base';
import { certificateNames, type Host, storePeerUrl } from '@flotilla/cluster';
import { ConfigError } from '@flotilla/process';
import { Agent, request } from 'undici';
import { promotionWaitMs } from '../limits.js';
import { type Reached, waitFor } from '../wait-for.js';

const clientPort = 2379;

/** What the store answers while it takes in another member. */
const untilOthersHaveJoined = /too many learner members|not enough started members|unhealthy cluster/;

interface Member {
  readonly ID: string;
  /** Empty until it has started. */
  readonly name?: string;
  readonly peerURLs: readonly string[];
  readonly isLearner?: boolean;
}

/** The members of a running store, asked and changed through one of them: etcd's JSON calls. */
export class StoreMembers {
  readonly #addresses: readonly string[];
  readonly #agent: Agent;

  /** @param addresses of hosts with members; the first that answers is asked */
  constructor(addresses: readonly string[], pki: string) {
    const read = (name: string) => readFileSync(join(pki, name), 'utf8');
    this.#addresses = addresses;
    this.#agent = new Agent({
      connect: {
        ca: read(`${certificateNames.storeCa}.crt`),
        cert: read(`${certificateNames.storeClient}.crt`),
        key: read(`${certificateNames.storeClient}.key`),
      },
    });
  }

  async list(): Promise<readonly Member[]> {
    return (await this.#call<{ readonly members: readonly Member[] }>('list', {})).members;
  }

  /** The hosts whose members have started. */
  async hosts(): Promise<readonly Host[]> {
    const started = (await this.list()).filter(({ name = '' }) => name !== '');
    return started.map(({ name = '', peerURLs }) => ({ name, address: new URL(peerURLs[0] ?? '').hostname }));
  }

  /**
   * Makes sure that the member on a host is expected; it learns before it votes, so that the others go on meanwhile. Of hosts that join at once
   * each waits for its turn.
   * @returns `--initial-cluster` of that member
   * @throws ConfigError
   */
  async expect(host: Host): Promise<string> {
    const own = storePeerUrl(host.address);
    const isExpected = (members: readonly Member[]) => members.some(({ peerURLs }) => peerURLs.includes(own));
    const members = await waitFor('the store to accept a new member', promotionWaitMs, async () => {
      if (!isExpected(await this.list())) await this.#add(own);
      return this.list();
    });
    const others = members.filter(({ name = '', peerURLs }) => name !== '' && !peerURLs.includes(own));
    return [...others, { name: host.name, peerURLs: [own] }]
      .flatMap(({ name, peerURLs }) => peerURLs.map((url) => `${name}=${url}`))
      .join(',');
  }

  async #add(peerUrl: string): Promise<void> {
    try {
      await this.#call('add', { peerURLs: [peerUrl], isLearner: true });
    } catch (error) {
      const text = errorMessage(error);
      if (!untilOthersHaveJoined.test(text)) throw new ConfigError(text);
      throw new Error(
        `${text}; if no other machine is joining now, an earlier join was interrupted: resume it, or run "flotilla reset" on that machine`,
      );
    }
  }

  /**
   * Lets the member on a host vote, once it has caught up.
   * @param observe reports the new member's progress
   * @throws ConfigError when it does not
   */
  async promote({ address }: Host, observe?: (reached: Reached) => Promise<unknown>): Promise<void> {
    await waitFor('the new store member to catch up', promotionWaitMs, async (reached) => {
      await observe?.(reached);
      const member = (await this.list()).find(({ peerURLs }) => peerURLs.includes(storePeerUrl(address)));
      if (member === undefined)
        throw new ConfigError(`the store no longer has a member at ${address}; run "flotilla reset" here and join again`);
      if (member.isLearner === true) await this.#call('promote', { ID: member.ID });
      return true;
    });
  }

  /** @returns false when it is the last one, or none */
  async remove({ address }: Host): Promise<boolean> {
    const members = await this.list();
    const member = members.find(({ peerURLs }) => peerURLs.includes(storePeerUrl(address)));
    if (member === undefined || members.length === 1) return false;
    await this.#call('remove', { ID: member.ID });
    return true;
  }

  close(): Promise<void> {
    return this.#agent.destroy();
  }

  /** The first host that can be reached answers. */
  async #call<T>(verb: string, body: object): Promise<T> {
    let failure: unknown = new ConfigError('no store member is known');
    for (const address of this.#addresses) {
      const url = `https://${address}:${clientPort}/v3/cluster/member/${verb}`;
      let text: string;
      let code: number;
      try {
        const response = await request(url, { method: 'POST', body: JSON.stringify(body), dispatcher: this.#agent });
        [code, text] = [response.statusCode, await response.body.text()];
      } catch (error) {
        failure = error;
        continue;
      }
      const answer = JSON.parse(text) as T & { readonly message?: string }; // etcd's gateway
      if (code !== 200) throw new Error(`${url}: ${answer.message ?? text}`);
      return answer;
    }
    throw failure;
  }
}
