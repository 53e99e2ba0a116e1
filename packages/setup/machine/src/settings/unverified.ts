import type { Assignment } from '@flotilla/cluster/internal/settings.js';
import { type Member, type SettingsFacts, sharedValues } from './facts.js';
import { entriesFor, sharedAssignments } from './record.js';
import { assignmentsOf, isSameValue } from './values.js';

/** Whether more than its Node's annotation, which others can write, says that a machine has a value. */
export function isVerified(member: Member, { key, value }: Assignment, { record, local }: SettingsFacts): boolean {
  if (member.name === local?.name) return true;
  const entry = entriesFor(member, record.entries).findLast((candidate) => candidate.key === key);
  return entry !== undefined && isSameValue(entry.value, value);
}

/** The values for all machines that only an unsigned `kubeadm-config` claims. */
export function unverifiedShared(facts: SettingsFacts): readonly Assignment[] {
  const { isSigned, local, record } = facts;
  if (isSigned !== false) return [];
  const recorded = sharedAssignments(record).map(({ key }) => key);
  return assignmentsOf(sharedValues(facts)).filter(
    ({ key, value }) => !recorded.includes(key) && !isSameValue(value, local?.values[key]),
  );
}
