import { join } from 'node:path';
import { compiledPath } from '../runner/test-files.js';
import type { Mutant } from './mutants.js';
import type { PassedTest, TestProcess } from './test-process.js';

export type Verdict = 'killed' | 'survived' | 'not reached';

/** A test file, and what it did without a mutant. */
interface Baseline {
  readonly path: string;
  readonly tests: readonly PassedTest[];
  readonly reachedOutsideTests: ReadonlySet<string>;
  /** Set once a test has failed without those before it. */
  needsAllTests: boolean;
}

const baselineDeadlineMs = 600_000;
const hooksMs = 15_000;
/** A mutant that makes a test wait this long counts as killed. */
const timeoutMs = ({ ms }: PassedTest) => Math.ceil(3 * ms + 2_000);

/** Decides whether tests notice a mutant. */
export class Judge {
  readonly #checkout: string;
  readonly #process: TestProcess;
  readonly #baselines = new Map<string, Baseline>();
  readonly #reachedByLoad = new Set<string>();
  /** By source, the test file that killed its latest mutant, which is likely to kill the next. */
  readonly #lastKillers = new Map<string, string>();

  constructor(checkout: string, testProcess: TestProcess) {
    this.#checkout = checkout;
    this.#process = testProcess;
  }

  /** @param filesMax how many of the files that reach the mutant are tried, the nearest first */
  async decide(mutant: Mutant, testPaths: readonly string[], filesMax: number): Promise<Verdict> {
    const lastKiller = this.#lastKillers.get(mutant.source);
    const nearness = (path: string) => (path === lastKiller ? path.length : commonPrefixLength(path, mutant.source));

    let tried = 0;
    for (const path of testPaths.toSorted((a, b) => nearness(b) - nearness(a))) {
      const baseline = await this.#baselineOf(path);
      if (this.#testsFor(mutant, baseline).length === 0) continue;
      if (await this.#kills(baseline, mutant)) {
        this.#lastKillers.set(mutant.source, path);
        return 'killed';
      }
      if (++tried === filesMax) break;
    }
    return tried === 0 ? 'not reached' : 'survived';
  }

  async #baselineOf(path: string): Promise<Baseline> {
    const known = this.#baselines.get(path);
    if (known !== undefined) return known;

    const result = await this.#process.run({ file: this.#fileOf(path) }, baselineDeadlineMs);
    const { passed = [], failed = 0, reachedByLoad = [], reachedByHooks = [] } = result ?? {};
    if (failed > 0 || passed.length === 0)
      console.error(
        `Warning: only ${passed.length} tests pass without a mutant, and only those are used. Run "scripts/test ${path}".`,
      );

    for (const id of reachedByLoad) this.#reachedByLoad.add(id);
    const baseline = { path, tests: passed, reachedOutsideTests: new Set(reachedByHooks), needsAllTests: false };
    this.#baselines.set(path, baseline);
    return baseline;
  }

  #testsFor({ id }: Mutant, { tests, reachedOutsideTests, needsAllTests }: Baseline): readonly PassedTest[] {
    if (reachedOutsideTests.has(id) || this.#reachedByLoad.has(id)) return tests;
    const reaching = tests.filter(({ reached }) => reached.includes(id));
    return needsAllTests && reaching.length > 0 ? tests : reaching;
  }

  /** A failure counts only if the test then passes without the mutant. Otherwise its cause may be a test that did not run. */
  async #kills(baseline: Baseline, mutant: Mutant): Promise<boolean> {
    const tests = this.#testsFor(mutant, baseline);
    const failure = await this.#failureWith(mutant, baseline, tests);
    if (failure === undefined) return false;

    const control = baseline.needsAllTests ? tests.filter(({ index }) => index <= failure.index) : [failure];
    if ((await this.#firstFailure(baseline, control)) === undefined) return true;

    // A mutant may have damaged the process.
    this.#process.stop();
    if ((await this.#firstFailure(baseline, control)) === undefined) {
      const failsAgain = (await this.#failureWith(mutant, baseline, tests)) !== undefined;
      this.#process.stop();
      return failsAgain;
    }

    if (baseline.needsAllTests) return false;
    baseline.needsAllTests = true;
    return this.#kills(baseline, mutant);
  }

  /** Code that runs while a module loads needs a process of its own. */
  async #failureWith({ id }: Mutant, baseline: Baseline, tests: readonly PassedTest[]): Promise<PassedTest | undefined> {
    if (!this.#reachedByLoad.has(id)) return this.#firstFailure(baseline, tests, id);
    this.#process.stop();
    return this.#firstFailure(baseline, tests, id).finally(() => this.#process.stop());
  }

  async #firstFailure({ path }: Baseline, tests: readonly PassedTest[], mutant?: string): Promise<PassedTest | undefined> {
    const timeoutsMs = Object.fromEntries(tests.map((test) => [test.index, timeoutMs(test)]));
    const deadlineMs = tests.reduce((sum, { ms }) => sum + 3 * ms, hooksMs);
    const result = await this.#process.run({ file: this.#fileOf(path), mutant, timeoutsMs }, deadlineMs);
    return tests.find(({ index }) => !result?.passed.some((test) => test.index === index));
  }

  #fileOf(path: string): string {
    return join(this.#checkout, compiledPath(path));
  }
}

function commonPrefixLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}
