/** One store member's view of the Raft state. */
export interface Member {
  readonly name?: string;
  readonly address: string;
  /** Absent if the member does not respond. */
  readonly state?: {
    readonly id: string;
    readonly role: string;
    readonly term: number;
    readonly votedFor?: string;
    readonly log: Readonly<Record<string, number>>;
    readonly match: Readonly<Record<string, number>>;
  };
}

/** A member reports its own ID, so an unknown one is that of a member that does not respond. */
export function memberName(members: readonly Member[], id: string): string {
  const silent = members.filter(({ state }) => state === undefined);
  const member = members.find(({ state }) => state?.id === id) ?? (silent.length === 1 ? silent[0] : undefined);
  return member?.name ?? member?.address ?? 'an unreachable member';
}

/** Describes the changes between two polls: votes first, then reachability, role and term. */
export function changes(before: readonly Member[], now: readonly Member[]): readonly string[] {
  const lines = now.flatMap(({ address, name = address, state }) => {
    const old = before.find((one) => one.address === address);
    if (old === undefined) return [];
    if (state === undefined) return old.state === undefined ? [] : [`${name} is unreachable`];
    const role = `${name} is ${state.role} in term ${state.term}`;
    // A busy member can miss a poll and win an election meanwhile.
    if (old.state === undefined) return [`${name} is reachable again`, role];
    return old.state.role === state.role && old.state.term === state.term ? [] : [role];
  });
  const votes = now.flatMap(({ address, name = address, state }) => {
    const old = before.find((one) => one.address === address)?.state;
    if (old === undefined || state?.votedFor === undefined) return [];
    if (state.votedFor === old.votedFor && state.term === old.term) return [];
    const candidate = memberName(now, state.votedFor);
    return [`${name} voted for ${candidate} in term ${state.term}`];
  });
  return [...votes, ...lines];
}
