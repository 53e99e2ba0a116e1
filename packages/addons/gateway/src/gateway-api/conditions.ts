import type { Condition } from '@flotilla/api';

/** Truncates condition messages, which could otherwise list hundreds of missing Services. */
const messageLengthMax = 2_000;

/** A condition without `lastTransitionTime` and `observedGeneration`. */
export interface ConditionDraft {
  readonly type: string;
  readonly isTrue: boolean;
  readonly reason: string;
  readonly message: string;
}

/** A True condition whose reason equals its type. */
export function trueCondition(type: string, message = ''): ConditionDraft {
  return { type, isTrue: true, reason: type, message };
}

export function falseCondition(type: string, reason: string, message: string): ConditionDraft {
  return { type, isTrue: false, reason, message };
}

/**
 * Merges newly computed conditions into the existing ones. Other conditions are kept, unless their type is in
 * `outdated`. `lastTransitionTime` becomes `now` only when the status changes.
 */
export function mergeConditions(
  old: readonly Condition[] | undefined,
  verdicts: readonly ConditionDraft[],
  {
    generation = 0,
    now,
    outdated = [],
  }: { readonly generation?: Condition['observedGeneration']; readonly now: string; readonly outdated?: readonly string[] },
): readonly Condition[] {
  const kept = (old ?? []).filter(({ type }) => !outdated.includes(type) || verdicts.some((verdict) => verdict.type === type));
  const made = verdicts.map(({ type, isTrue, reason, message }): Condition => {
    const status = isTrue ? 'True' : 'False';
    const before = kept.find((condition) => condition.type === type);
    const lastTransitionTime = before?.status === status ? before.lastTransitionTime : now;
    return {
      type,
      status,
      reason,
      message: message.slice(0, messageLengthMax),
      observedGeneration: generation,
      lastTransitionTime,
    };
  });
  const isNew = ({ type }: Condition) => !kept.some((condition) => condition.type === type);
  return [...kept.map((condition) => made.find(({ type }) => type === condition.type) ?? condition), ...made.filter(isNew)];
}
