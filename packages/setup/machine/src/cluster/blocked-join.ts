import type { Clock } from '@flotilla/base';
import type { NamedMember } from '@flotilla/operations';
import { ConfigError } from '@flotilla/process';

/** A member that only restarts listens again within this time. */
const restartMs = 8_000;
/** Machines that join together wait for each other. Until then, their progress lines do not suggest removing a member. */
const otherJoinMs = 60_000;

export type MemberRole = 'control plane' | 'store host';

export interface BlockingMember extends NamedMember {
  readonly isLearner: boolean;
  readonly isListening: boolean;
}

/** Explains why the store admits no new member, and decides whether waiting can help. */
export class BlockedJoin {
  readonly #role: MemberRole;
  readonly #clock: Clock;
  readonly #startMs: number;
  #downSinceMs: ReadonlyMap<string, number> = new Map();

  constructor(role: MemberRole, clock: Clock) {
    this.#role = role;
    this.#clock = clock;
    this.#startMs = clock.monotonicMs();
  }

  /** @returns a ConfigError if a dead member is the cause; any other error is worth a retry */
  explain(rejection: string, members: readonly BlockingMember[]): Error {
    // The store admits one learner at a time, and that one does not listen until its machine has started it.
    const learner = members.find(({ isLearner }) => isLearner);
    if (learner !== undefined) return new Error(this.#learnerText(learner));

    const nowMs = this.#clock.monotonicMs();
    const down = members.filter(({ isListening }) => !isListening);
    this.#downSinceMs = new Map(down.map(({ id }) => [id, this.#downSinceMs.get(id) ?? nowMs]));
    if (down.length === 0) return new Error(`${rejection}; "flotilla status" on a ${this.#role} names the cause`);

    const message = `the store admits no new member while another is down. ${down.map((member) => this.#advice(member)).join(' ')} Then run this command again`;
    const isDead = [...this.#downSinceMs.values()].some((sinceMs) => nowMs - sinceMs >= restartMs);
    return isDead ? new ConfigError(message) : new Error(message);
  }

  #learnerText({ name, address, id }: NamedMember): string {
    const cause = `the machine at ${address} has not finished joining`;
    if (this.#clock.monotonicMs() - this.#startMs < otherJoinMs) return cause;
    const removal =
      this.#role === 'control plane'
        ? `with "flotilla retire ${name || address}"`
        : `with: eval "$(flotilla env)"; etcdctl member remove ${id}`;
    return `${cause}; if it was interrupted, repeat its command, or give it up on a ${this.#role} ${removal}`;
  }

  #advice(member: NamedMember): string {
    return `Start ${member.name} (${member.address}) or, if it is gone for good, ${removalAdvice(member, this.#role)}.`;
  }
}

/** A store host has no Node, so `flotilla replace` does not know it. */
export function removalAdvice({ name, id }: NamedMember, role: MemberRole): string {
  const command = role === 'control plane' ? `flotilla replace ${name}` : `etcdctl member remove ${id}`;
  return `run "${command}" on a working ${role}`;
}
