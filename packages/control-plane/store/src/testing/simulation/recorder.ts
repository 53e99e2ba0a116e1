import { assert, type Logger } from '@flotilla/base';
import type { ApplyResult } from '@flotilla/mvcc';
import { type EventQueue, type KvOperation, RaftChecker, type TimedCommand, type WatchRecord } from '@flotilla/sim';

const tailLength = 120;

/** What all clusters of one simulation share. */
interface Run {
  readonly faults: Map<string, number>;
  readonly tail: string[];
  failure: unknown;
}

/** Records one cluster's history for the checkers, and the most recent events for debugging a failure. */
export class Recorder {
  readonly raft = new RaftChecker();
  readonly operations: KvOperation[] = [];
  readonly watches: WatchRecord[] = [];
  /** When the leadership last changed. */
  lastElectionMs = 0;
  readonly #queue: EventQueue;
  readonly #commands = new Map<number, TimedCommand & { readonly answer: string }>();
  /** What the previous cluster applied after the fork. A forced member replays some of it from its log. */
  readonly #inherited = new Map<number, TimedCommand>();
  readonly #run: Run;

  constructor(queue: EventQueue, run: Run = { faults: new Map(), tail: [], failure: undefined }) {
    this.#queue = queue;
    this.#run = run;
  }

  /** Returns the recorder of a new cluster that starts from this one's state at a log index. */
  fork(appliedIndex: number): Recorder {
    const fork = new Recorder(this.#queue, this.#run);
    for (const [index, command] of this.#commands) if (index <= appliedIndex) fork.#commands.set(index, command);
    for (const [index, command] of [...this.#inherited, ...this.#commands]) fork.#inherited.set(index, command);
    return fork;
  }

  /** Number of injected faults by name. */
  get faults(): Map<string, number> {
    return this.#run.faults;
  }

  /** The first invariant violation detected during the run. */
  get failure(): unknown {
    return this.#run.failure;
  }

  /** The commands that the cluster has applied, in Raft log order. */
  get commands(): readonly TimedCommand[] {
    return [...this.#commands.values()].sort((a, b) => a.index - b.index);
  }

  get tail(): readonly string[] {
    return this.#run.tail;
  }

  /**
   * Records an applied command, and asserts that all members apply the same command with the same
   * result at this index.
   */
  executed(member: string, index: number, command: Uint8Array, result: ApplyResult): void {
    const answer = summary(result);
    const known = this.#commands.get(index);
    if (known === undefined) {
      const earlier = this.#inherited.get(index);
      const isReplay = earlier !== undefined && Buffer.compare(earlier.command, command) === 0;
      if (!isReplay) this.#inherited.clear();
      this.#commands.set(index, { index, command, atMs: isReplay ? earlier.atMs : this.#queue.nowMs, answer });
      return;
    }
    const same = Buffer.compare(known.command, command) === 0 && known.answer === answer;
    assert(same, `state machine equality: ${member} applied ${index} and answered ${answer}, another ${known.answer}`);
  }

  fault(name: string, detail = ''): void {
    this.faults.set(name, (this.faults.get(name) ?? 0) + 1);
    this.note('nemesis', `${name} ${detail}`);
  }

  note(who: string, what: string): void {
    const { tail } = this.#run;
    tail.push(`${(this.#queue.nowMs / 1_000).toFixed(4)} ${who}: ${what}`);
    if (tail.length > tailLength) tail.shift();
  }

  fail(error: unknown): void {
    this.#run.failure ??= error;
  }

  /** Returns a logger that writes a member's messages to the tail of recent events. */
  logger(member: string): Logger {
    const write = (fields: object, message = '') => this.note(member, `${message} ${describeFields(fields)}`);
    const silent = () => {};
    const logger: Logger = { trace: silent, debug: silent, info: write, warn: write, error: write, child: () => logger };
    return logger;
  }
}

/**
 * Summarises a result enough to detect diverging state machines. Client responses are checked in
 * full elsewhere.
 */
function summary(result: ApplyResult): string {
  if ('error' in result) return result.error.code;
  const [answer] = Object.entries(result.response);
  return answer === undefined ? '' : `${answer[0]} ${answer[1].revision}`;
}

function describeFields(fields: object): string {
  return Object.entries(fields)
    .map(([name, value]) => `${name}=${value instanceof Error ? value.message : String(value)}`)
    .join(' ');
}
