import type { UnfinishedOperation } from '@flotilla/api';
import { unlessAborted } from '@flotilla/base';
import { type Controller, printPlan, runController } from '@flotilla/operations';
import { progressPrinter, systemClock } from '@flotilla/process';

export type Print = (line: string) => void;

/** One change. It can be interrupted at any point, so it must be safe to run again. */
export interface Step {
  readonly title: string;
  /** Whether there is nothing to do. A dry run calls this too, without having run the earlier steps. */
  isDone?(): boolean | Promise<boolean>;
  /** What the user should know before the step, such as that it stops the API. */
  warning?(): Promise<string | undefined> | string | undefined;
  run(): unknown;
}

export type NamedStep = Step & { readonly id: string };

/** Steps whose effects cannot all be observed, such as a restart. Every run checks again, and begins with the first. */
interface Procedure<Input> extends Omit<Controller, 'next' | 'undo'> {
  /** Checks the preconditions and changes nothing. */
  prepare(unfinished: UnfinishedOperation | undefined): Input | Promise<Input>;
  steps(input: Input): readonly NamedStep[];
}

export type Operation<Input = void> = (Controller | Procedure<Input>) & {
  /** On a control plane, it takes the cluster's lock, and keeps its journal there. */
  readonly isClusterWide?: boolean;
  /** It waits for this machine's supervisor, which otherwise does not follow the cluster during an operation. */
  readonly needsFollower?: boolean;
};

export interface RunOptions {
  readonly print: Print;
  readonly dryRun?: boolean;
  readonly signal?: AbortSignal;
}

/** Runs steps that need no state directory, and must not wait for another operation. */
export function runWithoutJournal(steps: readonly Step[], options: RunOptions): Promise<void> {
  const nothing = async () => undefined;
  const journal = { read: async () => [], lock: nothing, write: nothing, remove: nothing, unlock: nothing };
  const named = steps.map((step, i) => ({ ...step, id: String(i) }));
  const controller = controllerOf({ name: '', command: '', isQuiet: true, prepare() {}, steps: () => named }, options);

  const { print, dryRun, signal = new AbortController().signal } = options;
  const context = { journal, clock: systemClock, signal, print, progress: progressPrinter(systemClock) };
  return dryRun ? printPlan(controller, context) : runController(controller, context);
}

/** Lets the runner of controllers run a procedure: each plan has the next step that is not done, or in a dry run all of them. */
export function controllerOf<Input>(procedure: Procedure<Input>, { dryRun = false }: RunOptions): Controller {
  let pending: NamedStep[] | undefined;
  return {
    ...procedure,
    async next(unfinished) {
      pending ??= [...procedure.steps(await procedure.prepare(unfinished))];

      const due: NamedStep[] = [];
      for (const step of [...pending]) {
        if (due.length > 0 && !dryRun) break;
        if (await step.isDone?.()) pending.splice(pending.indexOf(step), 1);
        else due.push(step);
      }

      const warnings = (await Promise.all(due.map((step) => step.warning?.()))).filter((text) => text !== undefined);
      const steps = due.map((step) => ({
        id: step.id,
        title: step.title,
        async run(signal: AbortSignal) {
          await unlessAborted(Promise.resolve(step.run()), signal);
          pending?.shift();
          return undefined;
        },
      }));
      return { kind: 'steps', steps, warnings };
    },
  };
}
