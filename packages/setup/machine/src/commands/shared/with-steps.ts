import type { StateDir } from '@flotilla/cluster';
import type { Operation, Print, Step } from '../../local/operation.js';
import { runOperation } from './run-operation.js';

/** An operation that also has the two methods which every operation had in release 0.5. */
export type OperationWithSteps = Operation & {
  /** Checks the preconditions and changes nothing. */
  prepare(abandoned?: unknown): Promise<void>;
  steps(input?: unknown): readonly Step[];
};

/**
 * Serves programs that take an operation's steps themselves. A controller plans each step after the one before it,
 * and holds the cluster's lock throughout, so such a program gets one step that runs the whole operation.
 */
export function withSteps(state: StateDir, operation: Operation, print: Print): OperationWithSteps {
  return {
    ...operation,
    prepare: () => runOperation(state, operation, { print: () => {}, dryRun: true }),
    steps: () => [{ id: 'run', title: `Run "${operation.command}"`, run: () => runOperation(state, operation, { print }) }],
  };
}
