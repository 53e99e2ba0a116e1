import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { certificateNames, type Host, storePeerUrl } from '@flotilla/cluster';
import { ConnectionPool, dial } from '@flotilla/http/dial';
import type { NamedMember } from '@flotilla/operations';
import { ConfigError, systemClock } from '@flotilla/process';
import { probePort } from '../local/probe-server.ts';
import { promotionWaitMs } from '../waiting/limits.ts';
import { type ReportMilestone, waitFor } from '../waiting/wait-for.ts';
import { BlockedJoin, type BlockingMember, type MemberRole, removalAdvice } from './blocked-join.ts';

const clientPort = 2379;
/** Longer than the store's own request timeout. A host that is off is noticed sooner, by `connectMs`. */
const responseMs = 15_000;
const connectMs = 3_000;

/** The gRPC codes of the store's errors while another member is still joining: FailedPrecondition and Unavailable. */
const untilOthersHaveJoined: readonly unknown[] = [9, 14];
const grpcNotFound = 5;

class StoreRejection extends Error {
  readonly grpcCode: number | undefined;

  constructor(message: string, grpcCode: number | undefined) {
    super(message);
    this.grpcCode = grpcCode;
  }
}

/** A host, with the ID of its member if that is known. A name and an address can pass to another machine; the ID cannot. */
type MemberHost = Host & { readonly id?: string | undefined };

/** In hexadecimal, as etcdctl and the members file have it. */
const idOf = ({ ID }: Member) => BigInt(ID).toString(16);

interface Member {
  readonly ID: string;
  /** The member's name, which is empty until the member has started. */
  readonly name?: string;
  readonly peerURLs: readonly string[];
  readonly isLearner?: boolean;
}

function identify(member: Member): NamedMember {
  return { id: idOf(member), name: member.name ?? '', address: new URL(member.peerURLs[0] ?? '').hostname };
}

async function probeMember(member: Member): Promise<BlockingMember> {
  const named = identify(member);
  const isListening = (await probePort(named.address, clientPort, connectMs)) === 'open';
  return { ...named, isLearner: member.isLearner === true, isListening };
}

/** Lists and changes the members of a running store through etcd's JSON gateway. */
export class StoreMembers {
  readonly #addresses: readonly string[];
  readonly #pool: ConnectionPool;

  /** @param addresses the members' hosts; the first reachable one is used */
  constructor(addresses: readonly string[], pki: string) {
    const read = (name: string) => readFileSync(join(pki, name), 'utf8');
    this.#addresses = addresses;
    const tls = {
      ca: read(`${certificateNames.storeCa}.crt`),
      cert: read(`${certificateNames.storeClient}.crt`),
      key: read(`${certificateNames.storeClient}.key`),
    };
    this.#pool = new ConnectionPool({
      dial: (url) => dial(url, { tls, timeoutMs: connectMs }),
      timeoutMs: responseMs,
      idleMs: responseMs,
    });
  }

  async list(): Promise<readonly Member[]> {
    return (await this.#call<{ readonly members: readonly Member[] }>('cluster/member/list', {})).members;
  }

  /** The revision that the first reachable member has applied. It needs no quorum. */
  async revision(): Promise<number> {
    return Number(
      (await this.#call<{ readonly header: { readonly revision: string } }>('maintenance/status', {})).header.revision,
    );
  }

  /**
   * Runs a health check of the first reachable member.
   * @throws Error if it fails
   */
  async check(path: 'readyz' | 'readyz/linearizable_read'): Promise<void> {
    const { url, code, text } = await this.#send(path, undefined);
    if (code !== 200) throw new Error(`${url}: ${text}`);
  }

  /** The hosts whose members have started. */
  async hosts(): Promise<readonly Host[]> {
    return (await this.identified()).flatMap(({ name, address }) => (name === '' ? [] : { name, address }));
  }

  /** All members. One that has not started has an empty name. */
  async identified(): Promise<readonly NamedMember[]> {
    return (await this.list()).map(identify);
  }

  /**
   * Adds a host's member unless it exists. It is added as a learner, so that quorum is unaffected.
   * Hosts that join concurrently are added one at a time.
   * @param isReinstalled the host has no store data, so a member that has run at its address is removed first
   * @returns the new member's `--initial-cluster`
   * @throws ConfigError
   */
  async expect(host: Host, isReinstalled: boolean, role: MemberRole = 'control plane'): Promise<string> {
    const blocked = new BlockedJoin(role, systemClock);
    const own = storePeerUrl(host.address);
    const isExpected = (members: readonly Member[]) => members.some(({ peerURLs }) => peerURLs.includes(own));

    const members = await waitFor('the store to accept a new member', promotionWaitMs, async () => {
      if (!isExpected(await this.list())) await this.#refuseNamesake(host, role);
      if (isReinstalled && (await this.hosts()).some(({ address }) => address === host.address)) await this.remove(host);
      if (!isExpected(await this.list())) await this.#add(own, blocked);
      return this.list();
    });

    const others = members.filter(({ name = '', peerURLs }) => name !== '' && !peerURLs.includes(own));
    return [...others, { name: host.name, peerURLs: [own] }]
      .flatMap(({ name, peerURLs }) => peerURLs.map((url) => `${name}=${url}`))
      .join(',');
  }

  async #refuseNamesake({ name }: Host, role: MemberRole): Promise<void> {
    const namesake = (await this.identified()).find((member) => member.name === name);
    if (namesake === undefined) return;
    throw new ConfigError(
      `the store already has a member named ${name}, at ${namesake.address}; choose another name or, if that machine is gone for good, first ${removalAdvice(namesake, role)}`,
    );
  }

  async #add(peerUrl: string, blocked: BlockedJoin): Promise<void> {
    try {
      await this.#call('cluster/member/add', { peerURLs: [peerUrl], isLearner: true });
    } catch (error) {
      if (!(error instanceof StoreRejection)) throw error;
      if (!untilOthersHaveJoined.includes(error.grpcCode)) throw new ConfigError(error.message);
      const members = await this.list();
      throw blocked.explain(error.message, await Promise.all(members.map(probeMember)));
    }
  }

  /**
   * Promotes a host's learner to a voting member once it has caught up.
   * @param observe reports the new member's progress
   * @throws ConfigError if it does not catch up in time
   */
  async promote({ address }: Host, observe?: (reached: ReportMilestone) => Promise<unknown>): Promise<void> {
    await waitFor('the new store member to catch up', promotionWaitMs, async (reached) => {
      await observe?.(reached);
      const member = (await this.list()).find(({ peerURLs }) => peerURLs.includes(storePeerUrl(address)));
      if (member === undefined)
        throw new ConfigError(
          `the store no longer has a member at ${address}; run "flotilla rejoin" here, and then this command again`,
        );
      if (member.isLearner === true) await this.#call('cluster/member/promote', { ID: member.ID });
      return true;
    });
  }

  /**
   * Removes a host's member from the store.
   * @returns false, without a change, if the host has no member or its member is the only one
   */
  async remove({ address, id }: MemberHost): Promise<boolean> {
    const members = await this.list();
    const member = members.find((other) =>
      id === undefined ? other.peerURLs.includes(storePeerUrl(address)) : idOf(other) === id,
    );
    if (member === undefined || members.length === 1) return false;

    await this.#call('cluster/member/remove', { ID: member.ID }).catch((error: unknown) => {
      // A member that removes itself may exit before it responds. The request then goes to the next one, which no longer knows it.
      if (!(error instanceof StoreRejection && error.grpcCode === grpcNotFound)) throw error;
    });
    return true;
  }

  /** Gives a host's member its new address. This needs a quorum, unless the member has the address already. */
  async move({ name, address, id }: MemberHost): Promise<void> {
    const named = (await this.list()).filter((member) => member.name === name);
    if (named.length === 0) throw new Error(`the store has no member ${name}`);
    if (named.some(({ peerURLs }) => peerURLs.includes(storePeerUrl(address)))) return;

    const own = named.find((member) => id === undefined || idOf(member) === id);
    if (own === undefined)
      throw new ConfigError(
        `the store member ${name} is not the one on this machine's disk, so it was not moved; if no other machine runs it, remove it with "etcdctl member remove", and run "flotilla rejoin" here`,
      );
    await this.#call('cluster/member/update', { ID: own.ID, peerURLs: [storePeerUrl(address)] });
  }

  async close(): Promise<void> {
    this.#pool.destroy();
  }

  async #call<T>(method: string, body: object): Promise<T> {
    const { url, code, text } = await this.#send(`v3/${method}`, JSON.stringify(body));
    // The cast trusts the response format of etcd's JSON gateway.
    const answer = JSON.parse(text) as T & { readonly message?: string; readonly code?: number };
    if (code !== 200) throw new StoreRejection(`${url}: ${answer.message ?? text}`, answer.code);
    return answer;
  }

  /** Sends the request to the first reachable host. */
  async #send(path: string, body: string | undefined): Promise<{ url: string; code: number; text: string }> {
    let failure: unknown = new ConfigError('no store member is known');
    for (const address of this.#addresses) {
      const origin = `https://${address}:${clientPort}`;
      try {
        const response = await this.#pool.request({
          origin,
          path: `/${path}`,
          method: body === undefined ? 'GET' : 'POST',
          body,
        });
        return { url: `${origin}/${path}`, code: response.statusCode, text: await response.body.text() };
      } catch (error) {
        failure = error;
      }
    }
    throw failure;
  }
}

export function withStore<T>(addresses: readonly string[], pki: string, use: (store: StoreMembers) => Promise<T>): Promise<T> {
  const store = new StoreMembers(addresses, pki);
  return use(store).finally(() => store.close());
}

/** Those of the addresses whose members vote and have a quorum. */
export async function readyMembers(addresses: readonly string[], pki: string): Promise<readonly string[]> {
  const checks = await Promise.allSettled(
    addresses.map((address) => withStore([address], pki, (store) => store.check('readyz'))),
  );
  return addresses.filter((_, i) => checks[i]?.status === 'fulfilled');
}
