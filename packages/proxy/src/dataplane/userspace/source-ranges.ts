import { inRange, parseIpv4Range } from '@flotilla/base';
import type { Rule } from '../../plan/rule.js';

/** Whether a client may use a rule. */
export function isAdmitted({ sourceRanges }: Rule, client: string): boolean {
  return (
    sourceRanges.length === 0 || sourceRanges.map(parseIpv4Range).some((range) => range !== undefined && inRange(range, client))
  );
}
