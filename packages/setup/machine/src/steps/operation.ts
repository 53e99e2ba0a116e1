import { existsSync } from 'node:fs';
import { identify, type StateDir } from '@flotilla/cluster';
import { ConfigError } from '@flotilla/process';
import { isDiskFull } from '@flotilla/system';
import { isRunningElsewhere, type JournalEntry, readEntries, readEntry, removeEntry, writeEntry } from './journal.js';

export type Print = (line: string) => void;

/** One change. It can be interrupted at any point, so it must be safe to run again. */
export interface Step {
  /** An imperative sentence that is unique in its operation. It identifies the step in the journal. */
  readonly title: string;
  /** Whether there is nothing to do. A dry run calls this too, without having run the earlier steps. */
  isDone?(): boolean | Promise<boolean>;
  run(): unknown;
}

/** A procedure that changes a machine or its cluster. */
export interface Operation<Input = void> {
  /** Names the journal's file, and prefixes the printed lines. */
  readonly name: string;
  /** What the user runs to resume, without secrets. An unfinished run is resumed only by the same command. */
  readonly command: string;
  /** A resumed run starts from the first step, because its flags may differ. The steps print their own output. */
  readonly restarts?: true;
  /**
   * Checks the preconditions and changes nothing. A resumed run skips this, and gets the stored result.
   * @param abandoned an unfinished run of this operation with another command, which this run replaces
   * @returns what the steps need to know of the state before them, as JSON
   */
  prepare(abandoned: JournalEntry<Input> | undefined): Input | Promise<Input>;
  steps(input: Input): readonly Step[];
}

export interface RunOptions {
  readonly print: Print;
  readonly dryRun?: boolean;
}

/** For tests: the process kills itself after the first run of each step, before that is recorded. Without a journal, after that many steps. */
const killVariable = 'FLOTILLA_KILL_AFTER_STEPS';

/**
 * Runs an operation, or resumes it at the step where it stopped.
 * @throws ConfigError if another operation is running on this machine; any error of a step
 */
export async function runOperation<Input>(
  state: StateDir,
  operation: Operation<Input>,
  { print, dryRun = false }: RunOptions,
): Promise<void> {
  const { name, command, restarts = false } = operation;
  const unfinished = readEntry<Input>(state, name);
  const earlier = unfinished?.command === command ? unfinished : undefined;
  const resumed = restarts ? undefined : earlier;
  const input = resumed === undefined ? await operation.prepare(unfinished) : resumed.input;
  const started = resumed?.started.slice(0, -1) ?? [];
  const pending = operation.steps(input).filter(({ title }) => !started.includes(title));
  if (dryRun) return printPlan(pending, print);
  const rival = readEntries(state).find(isRunningElsewhere);
  if (rival !== undefined)
    throw new ConfigError(`"${rival.command}" is running on this machine as process ${rival.owner?.pid}; wait until it ends`);
  for (const step of pending) {
    started.push(step.title);
    try {
      // A first step that fails on a new machine must leave nothing behind.
      if (!restarts || existsSync(state.root)) writeEntry(state, name, { command, input, started, owner: identify(process.pid) });
    } catch (error) {
      // An operation that restarts does not depend on its journal, and "reset" must work on a full disk.
      if (!restarts || !isDiskFull(error)) throw error;
    }
    if (await step.isDone?.()) continue;
    if (!restarts) print(`[${name}] ${step.title}`);
    await step.run();
    if (process.env[killVariable] === '1' && !earlier?.started.includes(step.title)) process.kill(process.pid, 'SIGKILL');
  }
  removeEntry(state, name);
}

/** Runs the steps of `flotilla COMMAND`, which start from the first one on every run and print their own output. */
export function runSteps(state: StateDir, command: string, steps: readonly Step[], options: RunOptions): Promise<void> {
  const name = command.replaceAll(' ', '-');
  return runOperation(state, { name, command: `flotilla ${command}`, restarts: true, prepare() {}, steps: () => steps }, options);
}

/** Runs steps from the first one. They need no state directory, and do not wait for another operation. */
export async function runWithoutJournal(steps: readonly Step[], { print, dryRun = false }: RunOptions): Promise<void> {
  if (dryRun) return printPlan(steps, print);
  for (const [i, step] of steps.entries()) {
    if (!(await step.isDone?.())) await step.run();
    if (process.env[killVariable] === String(i + 1)) process.kill(process.pid, 'SIGKILL');
  }
}

async function printPlan(steps: readonly Step[], print: Print): Promise<void> {
  for (const step of steps) if (!(await step.isDone?.())) print(`[dry-run] ${step.title}`);
  print('[dry-run] Nothing was changed');
}
