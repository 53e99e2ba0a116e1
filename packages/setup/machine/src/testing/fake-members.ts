import type { TestContext } from 'node:test';
import { storePeerUrl } from '@flotilla/cluster';
import { ConnectionPool } from '@flotilla/http/dial';

/** The member `cpN` has the ID N, and the address 192.0.2.N. */
export interface FakeMember {
  id: string;
  name: string;
  address: string;
  state: 'ready' | 'no quorum' | 'down' | 'untrusted';
  revision: number;
  isLearner?: boolean;
}

export function fakeMember(number: number, changes: Partial<FakeMember> = {}): FakeMember {
  return { id: String(number), name: `cp${number}`, address: `192.0.2.${number}`, state: 'ready', revision: 1, ...changes };
}

type Request = Parameters<ConnectionPool['request']>[0];

interface Body {
  readonly ID?: string;
  readonly peerURLs?: readonly string[];
  readonly isLearner?: boolean;
}

/** Responds in memory to the requests that `StoreMembers` sends during a test. */
export class FakeMembers {
  members: FakeMember[];
  /** The changes so far, such as `remove 2`. */
  readonly changes: string[] = [];
  /** The addresses to which requests were sent. */
  readonly contacted = new Set<string>();
  /** The gRPC codes with which the next changes fail. */
  readonly rejections: number[] = [];

  constructor(t: TestContext, members: FakeMember[]) {
    this.members = members;
    const { request } = ConnectionPool.prototype;
    const send = async (options: Request) => this.#send(options);
    t.mock.method(ConnectionPool.prototype, 'request', function (this: ConnectionPool, ...args: Parameters<typeof request>) {
      return args[0].origin.endsWith(':2379') ? send(args[0]) : request.apply(this, args);
    });
  }

  #send(options: Request) {
    const { hostname } = new URL(options.origin);
    this.contacted.add(hostname);
    const member = this.members.find(({ address }) => address === hostname);
    if (member === undefined || member.state === 'down' || member.state === 'untrusted') {
      const code = member?.state === 'untrusted' ? 'UNABLE_TO_VERIFY_LEAF_SIGNATURE' : 'ECONNREFUSED';
      throw Object.assign(new Error(code), { code });
    }

    if (options.path.startsWith('/readyz') && options.method !== 'GET') throw new Error('a health check must use GET');
    const [status, response] = this.#respond(member, options.path, JSON.parse(String(options.body ?? '{}')));
    return { statusCode: status, body: { text: async () => JSON.stringify(response) } };
  }

  #respond({ state, revision }: FakeMember, path: string, body: Body): readonly [number, object] {
    if (path.startsWith('/readyz')) return [state === 'ready' ? 200 : 503, {}];
    if (path.endsWith('/status')) return [200, { header: { revision: String(revision) } }];
    if (path.endsWith('/list')) {
      const listed = this.members.map(({ id, name, address, isLearner }) => ({
        ID: id,
        name: name || undefined,
        peerURLs: [storePeerUrl(address)],
        isLearner,
      }));
      return [200, { members: listed }];
    }

    const code = this.rejections.shift();
    if (code !== undefined) return [400, { code, message: `rejected with ${code}` }];
    this.#change(path.slice(path.lastIndexOf('/') + 1), body);
    return [200, {}];
  }

  #change(verb: string, { ID, peerURLs: [url] = [], isLearner = false }: Body): void {
    const address = url && new URL(url).hostname;
    this.changes.push([verb, ID, address].filter(Boolean).join(' '));
    if (verb === 'remove') this.members = this.members.filter(({ id }) => id !== ID);
    if (verb === 'add' && address) this.members.push(fakeMember(9, { name: '', address, state: 'down', isLearner }));
  }
}
