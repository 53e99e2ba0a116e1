import assert from 'node:assert/strict';
import { eventually, recordDuration, releaseRun, requires } from '@flotilla/testing';
import type { CommandResult } from './command.js';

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
  readonly fix: { readonly command?: string };
}

/** A node accepts no pods for five minutes after its disk has space again, and evicted pods stay until they are deleted. */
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
