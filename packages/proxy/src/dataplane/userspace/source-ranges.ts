import { isInCidr } from '../../plan/ip-address.js';
import type { Rule } from '../../plan/rule.js';

/** Whether a client may use a rule. */
export function isAdmitted({ sourceRanges }: Rule, client: string): boolean {
  return sourceRanges === undefined || sourceRanges.some((range) => isInCidr(client, range));
}
