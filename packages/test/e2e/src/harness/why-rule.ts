import assert from 'node:assert/strict';
import { isReady, type Pod, podIsTerminal } from '@flotilla/api';
import { eventually, recordDuration, releaseRun, requires } from '@flotilla/testing';
import type { CommandResult } from './command.ts';

/** The rule: a fault that lasts is named within `namedMs`, and nothing is within `clearedMs` of its repair. */
const limits = { namedMs: 30_000, clearedMs: 60_000 } as const;
/** Only catches a violation that lasts. `pnpm bench limits` and `pnpm soak` check the times. */
const hangMs = 150_000;
const pollMs = 3_000;

/** Waiting for findings to clear after each of many faults takes minutes, so `scripts/test all` leaves it out. */
export const checksEachRepair: boolean = !requires(releaseRun).skip;

export interface WhyFinding {
  readonly reason: string;
  readonly cause: string;
  readonly chain: readonly { readonly namespace?: string }[];
  readonly affected: readonly { readonly kind: string; readonly namespace?: string; readonly name: string }[];
  readonly fix: { readonly command?: string };
}

/** A node accepts no pods for some seconds after its disk has space again, and evicted pods stay until they are deleted. */
const outlastsRepair = ({ reason }: WhyFinding) => reason === 'DiskPressure' || reason === 'Evicted';

const causesOf = (findings: readonly WhyFinding[]) => findings.map(({ cause }) => cause).join('\n');

/** Checks `flotilla why` against the faults that a test injects. */
export class WhyRule {
  /** The checks that passed after their time limit. */
  readonly late: string[] = [];
  readonly #ask: (args: readonly string[]) => Promise<CommandResult>;

  /** @param ask runs `flotilla why` with these arguments, on a host that the fault has spared */
  constructor(ask: (args: readonly string[]) => Promise<CommandResult>) {
    this.#ask = ask;
  }

  /**
   * Waits until the cause of a finding matches `place`. The fault must last until then.
   * @returns all findings at that time
   */
  names(fault: string, place: RegExp, injectedMs = Date.now()): Promise<readonly WhyFinding[]> {
    return this.#until(`why names ${fault}`, injectedMs, limits.namedMs, (findings) => assert.match(causesOf(findings), place));
  }

  /** Runs the part of a test during which a fault lasts. If that takes long enough for the rule to apply, `why` must name the fault. */
  async during<T>(fault: string, place: RegExp, body: () => Promise<T>): Promise<T> {
    const injectedMs = Date.now();
    let named: Promise<unknown> | undefined;
    const timer = setTimeout(() => {
      named = this.names(fault, place, injectedMs);
      named.catch(() => {}); // It is awaited below, unless the test has failed already.
    }, limits.namedMs - pollMs);
    const result = await body().finally(() => clearTimeout(timer));
    await named;
    return result;
  }

  /** Waits until there is no finding, apart from those that `isExpected` accepts. */
  async namesNone(fault: string, repairedMs = Date.now(), isExpected = (_: WhyFinding) => false): Promise<void> {
    await this.#until(`why names nothing after ${fault}`, repairedMs, limits.clearedMs, (findings) =>
      assert.equal(causesOf(findings.filter((one) => !outlastsRepair(one) && !isExpected(one))), ''),
    );
  }

  /**
   * Waits until the whole cluster has a problem, and each narrower question gets the same causes.
   * @param isHarmful false if the questions are about objects that the fault spares, and so must get no cause
   */
  async agrees(fault: string, questions: readonly string[], isHarmful: boolean): Promise<void> {
    const causesFor = async (question: string) => {
      const { stdout, stderr } = await this.#ask([...question.split(' ').filter(Boolean), '-o', 'json']);
      assert.notEqual(stdout, '', stderr);
      const { findings }: { findings: readonly WhyFinding[] } = JSON.parse(stdout);
      return findings.map(({ cause }) => cause).sort();
    };
    const attempt = async () => {
      const [ofCluster = [], ...others] = await Promise.all(['', ...questions].map(causesFor));
      assert.notDeepEqual(ofCluster, []);
      assert.deepEqual(others, Array(questions.length).fill(isHarmful ? ofCluster : []));
    };
    await eventually(`why gives one answer about ${fault}`, attempt, limits.clearedMs, pollMs);
  }

  #until(what: string, sinceMs: number, limitMs: number, check: (findings: readonly WhyFinding[]) => void) {
    const attempt = async (): Promise<readonly WhyFinding[]> => {
      const tookMs = Date.now() - sinceMs;
      const { code, stdout, stderr } = await this.#ask(['-o', 'json']);
      assert.equal(code, 0, stderr);
      const { findings } = JSON.parse(stdout);
      check(findings);
      recordDuration(what, tookMs, limitMs);
      if (tookMs >= limitMs) this.late.push(`${what} only after ${Math.round(tookMs / 1_000)} s`);
      return findings;
    };
    return eventually(what, attempt, hangMs, pollMs);
  }
}

/** A `TestCluster`, or a function that runs a line of shell and returns what it prints. */
type Target =
  | { readonly namespace: string | undefined; flotilla(verb: string, ...args: readonly string[]): Promise<CommandResult> }
  | ((line: string) => Promise<string>);

interface Expectation {
  /** Defaults to the test's namespace in a shared cluster, and otherwise to the whole cluster. */
  readonly namespace?: string;
  /** The reasons of what the test has broken on purpose. */
  readonly problems?: readonly string[];
}

async function jsonOf<T>(target: Target, verb: string, ...args: readonly string[]): Promise<T> {
  if (typeof target === 'function') return JSON.parse(await target(`flotilla ${verb} ${args.join(' ')} -o json 2>/dev/null`));
  const { code, stdout, stderr } = await target.flotilla(verb, ...args, '-o', 'json');
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout);
}

/**
 * Waits until `why` reports exactly the expected problems, and every pod is ready, finished or named by one of them.
 * In a cluster that has settled, that takes two commands.
 */
export async function whyIsRight(target: Target, expected: Expectation = {}): Promise<void> {
  const namespace = expected.namespace ?? (typeof target === 'function' ? undefined : target.namespace);
  const scope = namespace === undefined ? [] : ['-n', namespace];
  const check = async () => {
    const { items } = await jsonOf<{ items: readonly Pod[] }>(
      target,
      'get',
      'pods',
      ...(namespace === undefined ? ['-A'] : scope),
    );
    const { findings } = await jsonOf<{ findings: readonly WhyFinding[] }>(target, 'why', ...scope);
    // The disk is shared with other tests, which can make it slow.
    const reasons = findings.map(({ reason }) => reason).filter((reason) => reason !== 'SlowStoreDisk');
    assert.deepEqual(reasons.sort(), [...(expected.problems ?? [])].sort(), `why reports: ${causesOf(findings) || 'nothing'}`);
    const named = findings.flatMap(({ affected }) => affected).filter(({ kind }) => kind === 'Pod');
    const overlooked = items
      .filter((pod) => !isReady(pod) && !podIsTerminal(pod) && pod.metadata.deletionTimestamp === undefined)
      .filter(({ metadata }) => !named.some((pod) => pod.name === metadata.name && pod.namespace === metadata.namespace))
      .map(({ metadata }) => metadata.name);
    assert.deepEqual(overlooked, [], `why overlooks the unready pods ${overlooked}`);
  };
  await eventually('why agrees with the state of the cluster', check, hangMs, pollMs);
}
