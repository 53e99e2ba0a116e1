import { storeLearnersAnnotation } from '@flotilla/api';
import { errorMessage, type Logger } from '@flotilla/base';
import { ConnectionPool, dial } from '@flotilla/http/dial';
import { type MemberReport, memberReportPath } from '@flotilla/store-client';
import { readLimitedAsync } from '@flotilla/system';
import type { ApiServerFlags } from '../config.ts';
import { componentProbeTimeoutMs } from '../limits.ts';

/** A store member, in the format of the member list of etcd's JSON gateway. */
export interface Member {
  /** Absent until the member has started. */
  readonly name?: string;
  readonly peerURLs?: readonly string[];
  readonly clientURLs?: readonly string[];
  readonly isLearner?: boolean;
}

export interface StoreTarget {
  readonly endpoint: string;
  /**
   * ComponentStatus annotations with the store member's name, the number of voters, and the learners. The `flotilla
   * why` command reads them.
   */
  readonly annotations: Readonly<Record<string, string>>;
}

type StoreFlags = Pick<ApiServerFlags, 'etcdServers' | 'etcdCafile' | 'etcdCertfile' | 'etcdKeyfile'>;

/** Returns a function that lists the store's members. If no endpoint responds, it returns the last list. */
export function memberLister(flags: StoreFlags, log: Logger): () => Promise<readonly Member[]> {
  let known: readonly Member[] = [];
  return async () => {
    try {
      known = await listMembers(flags);
    } catch (error) {
      log.debug({ reason: errorMessage(error) }, 'failed to list the store members');
    }
    return known;
  };
}

async function openPool({ etcdCafile, etcdCertfile, etcdKeyfile }: StoreFlags): Promise<ConnectionPool> {
  const [ca, cert, key] = await Promise.all(
    [etcdCafile, etcdCertfile, etcdKeyfile].map((path) => path && readLimitedAsync(path)),
  );
  const timeoutMs = componentProbeTimeoutMs;
  return new ConnectionPool({ dial: (url) => dial(url, { tls: { ca, cert, key }, timeoutMs }), timeoutMs, idleMs: timeoutMs });
}

/** A member's Status in the format of etcd's JSON gateway, and its report if it is Flotilla's store. */
export interface MemberState extends MemberReport {
  readonly dbSizeInUse?: string;
  /** Absent without a quota, and before etcd 3.6. */
  readonly dbSizeQuota?: string;
  readonly errors?: readonly string[];
}

/** Returns as much as the member responds with in time. */
export async function readMemberState(flags: StoreFlags, origin: string): Promise<MemberState> {
  const pool = await openPool(flags);
  const signal = AbortSignal.timeout(componentProbeTimeoutMs);
  const read = async (request: { path: string; method: 'GET' | 'POST'; body?: string }) => {
    const { body } = await pool.request({ origin, signal, ...request });
    return JSON.parse(await body.text());
  };
  // The first request to the gateway loads its code, which can time out on a slow disk. The report must arrive even then.
  const parts = await Promise.allSettled([
    read({ path: memberReportPath, method: 'GET' }),
    read({ path: '/v3/maintenance/status', method: 'POST', body: '{}' }),
  ]);
  pool.destroy();
  return Object.assign({}, ...parts.map((part) => (part.status === 'fulfilled' ? part.value : {})));
}

async function listMembers(flags: StoreFlags): Promise<readonly Member[]> {
  const pool = await openPool(flags);
  const signal = AbortSignal.timeout(componentProbeTimeoutMs);
  const listAt = async (origin: string) => {
    const { body } = await pool.request({ origin, path: '/v3/cluster/member/list', method: 'POST', body: '{}', signal });
    const { members }: { readonly members?: readonly Member[] } = JSON.parse(await body.text());
    if (!Array.isArray(members)) throw new Error(`${origin} returned no members`);
    return members;
  };
  try {
    return await Promise.any(flags.etcdServers.map(listAt));
  } finally {
    pool.destroy();
  }
}

/**
 * The endpoints to probe: those of `--etcd-servers`. In a stacked topology that flag names only the
 * member on this host, so the other voting members are added.
 */
export function storeTargets(
  configured: readonly string[],
  members: readonly Member[],
  ownAddress: string,
): readonly StoreTarget[] {
  const voters = members.filter(({ isLearner }) => isLearner !== true);
  const learners = members
    .filter(({ isLearner }) => isLearner === true)
    .map(({ name = '', peerURLs = [] }) => `${name}=${hostOf(peerURLs[0] ?? '')}`);
  const memberAt = (endpoint: string) =>
    members.find(({ clientURLs = [] }) => clientURLs.includes(endpoint)) ??
    members.find(({ peerURLs = [] }) => peerURLs.some((url) => hostOf(url) === hostOf(endpoint)));
  const [first = ''] = configured;
  const own = configured.length === 1 && hostOf(first) === ownAddress ? memberAt(first) : undefined;
  const others = own === undefined ? [] : voters.flatMap((member) => (member === own ? [] : (member.clientURLs?.[0] ?? [])));
  return [...configured, ...others].map((endpoint) => {
    const name = memberAt(endpoint)?.name;
    const annotations = {
      'flotilla.local/store-endpoint': endpoint,
      ...(name && { 'flotilla.local/store-member': name }),
      ...(voters.length > 0 && { 'flotilla.local/store-voters': String(voters.length) }),
      ...(learners.length > 0 && { [storeLearnersAnnotation]: learners.join(',') }),
    };
    return { endpoint, annotations };
  });
}

function hostOf(url: string): string {
  return URL.canParse(url) ? new URL(url).hostname : url;
}
