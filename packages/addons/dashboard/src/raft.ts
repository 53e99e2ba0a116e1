import type { ApiClient } from '@flotilla/client';
import { requirePermission } from './access-review.ts';
import { memberTimeoutMs } from './limits.ts';

const metrics = {
  spec: { nonResourceAttributes: { path: '/metrics', verb: 'get' } },
  denial: 'viewing the store members requires the permission to get /metrics',
};

/** One store member's view of the Raft state. */
export interface RaftMember {
  readonly name?: string;
  readonly address: string;
  /** Absent if the member does not respond. */
  readonly state?: {
    readonly id: string;
    readonly role: string;
    readonly term: number;
    readonly votedFor: string | undefined;
    readonly log: Readonly<Record<string, number>>;
    /** On the leader: the match index of each member. */
    readonly match: Readonly<Record<string, number>>;
  };
}

/**
 * Reads the Raft state of every store member.
 * @throws StatusError if the user may not read the cluster's metrics, which expose the same data
 */
export async function raftMembers(urls: readonly string[], client: ApiClient): Promise<readonly RaftMember[]> {
  await requirePermission(metrics, client);
  return Promise.all(urls.map(readMember));
}

/**
 * Reads one store member's Raft state from its metrics.
 * @param entry the member's metrics address, as `URL` or `NAME=URL`
 */
async function readMember(entry: string): Promise<RaftMember> {
  const [, name, url = entry] = /^([\w.-]+)=(.*)$/.exec(entry) ?? [];
  const member = { ...(name !== undefined && { name }), address: new URL(url).host };
  try {
    const answer = await fetch(`${url}/metrics`, { signal: AbortSignal.timeout(memberTimeoutMs) });
    return answer.ok ? { ...member, state: stateOf(await answer.text()) } : member;
  } catch {
    // The page shows the member as unreachable.
    return member;
  }
}

/** @param text metrics in Prometheus' format */
export function stateOf(text: string): NonNullable<RaftMember['state']> {
  const found: Record<string, Record<string, number>> = {};
  for (const [, name = '', label = '', value = ''] of text.matchAll(/^flotilla_raft_(\w+)(?:\{\w+="([^"]*)"\})? (\d+)$/gm)) {
    found[name] = { ...found[name], [label]: Number(value) };
  }
  const only = (name: string) => Object.keys(found[name] ?? {})[0];
  return {
    id: only('member') ?? '',
    role: only('role') ?? '',
    term: found['term']?.[''] ?? 0,
    votedFor: only('vote'),
    log: found['log_index'] ?? {},
    match: found['match_index'] ?? {},
  };
}
