import type { ClusterMember } from './member.js';

/** Where members ask each other, on their peer listeners, whether their disks have room. */
export const roomPath = '/members/room';

/** What `GET /members/room` answers. */
export interface Room {
  readonly hasRoom: boolean;
}

/**
 * Whether the others could go on without this member: a majority of all is there, and has room.
 * @param ask GETs a path from another member's peer listener; who does not answer counts as not there
 */
export async function canBeSpared(
  member: { readonly id: bigint; members(): readonly ClusterMember[] },
  ask: (member: ClusterMember, path: string) => Promise<unknown>,
): Promise<boolean> {
  const voters = member.members().filter(({ isLearner }) => !isLearner);
  const others = voters.filter(({ id }) => id !== member.id);
  const majority = Math.floor(voters.length / 2) + 1;
  if (others.length < majority) return false;
  const hasRoom = (other: ClusterMember) =>
    ask(other, roomPath).then(
      (answer) => (answer as Room).hasRoom, // ours
      () => false,
    );
  const answers = await Promise.all(others.map(hasRoom));
  return answers.filter((one) => one === true).length >= majority;
}
