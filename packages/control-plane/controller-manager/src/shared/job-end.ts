import type { Job, JobCondition } from '@flotilla/api';

/** The Job's true `Complete` or `Failed` condition, or undefined if it has not finished. */
export function jobFinishedCondition({ status }: Job): JobCondition | undefined {
  return status?.conditions?.find(({ type, status: value }) => ['Complete', 'Failed'].includes(type) && value === 'True');
}
