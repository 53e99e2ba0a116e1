import { syncBuiltinESMExports } from 'node:module';
import type { Mock, TestContext } from 'node:test';

type AnyFunction = (...args: never[]) => unknown;

/** For each test, the steps that undo its mocks, the latest first, because a test may mock one function twice. */
const undoSteps = new WeakMap<TestContext, (() => void)[]>();

/** Replaces a function of a built-in module until the test ends, also for the modules that import it by name. */
export function mockBuiltin<Name extends string, Fake extends AnyFunction>(
  t: TestContext,
  module: Record<Name, AnyFunction>,
  name: Name,
  fake: Fake,
): Mock<Fake> {
  const original = module[name];
  const use = (implementation: AnyFunction) => {
    module[name] = implementation;
    syncBuiltinESMExports();
  };
  undoStepsOf(t).unshift(() => use(original));

  const mocked = t.mock.fn(fake);
  use(mocked);
  return mocked;
}

function undoStepsOf(t: TestContext): (() => void)[] {
  const known = undoSteps.get(t);
  if (known !== undefined) return known;

  const steps: (() => void)[] = [];
  undoSteps.set(t, steps);
  const undoAll = () => {
    for (const undo of steps.splice(0)) undo();
  };
  t.after(undoAll);
  // node:test skips the remaining `after` hooks when one throws, but aborts the signal whenever a test ends.
  t.signal.addEventListener('abort', undoAll, { once: true });
  return steps;
}
