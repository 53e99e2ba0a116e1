/** The member's place in the order of IDs, from 0 to below 1. Members spread their periodic work by it. */
export function turnOf(member: { readonly id: bigint; members(): readonly { readonly id: bigint }[] }): number {
  const others = member.members().filter(({ id }) => id !== member.id);
  return others.filter(({ id }) => id < member.id).length / (others.length + 1);
}
