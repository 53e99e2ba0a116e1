import type { Clock, Logger } from '@flotilla/base';
import { type Command, encodeCommand, Lessor, type LessorOptions, type MvccStore } from '@flotilla/mvcc';
import type { Member } from '../member.js';

/**
 * Runs a `Lessor` on this member's clock. While the member is the leader, it proposes the
 * revocation of expired leases and checkpoints the remaining TTL of long ones.
 */
export function startLeaseClock(
  member: Member<MvccStore>,
  clock: Clock,
  log: Logger,
  options: LessorOptions,
): { readonly lessor: Lessor; close(): void } {
  const propose = (command: Command) => {
    // Only log a failed proposal, because the lessor retries it on this member or on the next leader.
    member.propose(encodeCommand(command)).catch((error: unknown) => {
      log.debug({ err: error, command: Object.keys(command)[0] }, 'failed to propose a lease command; will retry');
    });
  };
  const lessor = new Lessor(clock, propose, options);
  member.store.observeLeases(lessor);
  const cancel = member.onLeadership(({ leading }) => lessor.setLeading(leading));
  return {
    lessor,
    close() {
      cancel();
      lessor.close();
    },
  };
}
