import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { ManualClock } from '@flotilla/base';
import { StoreError } from '@flotilla/store-client';
import { setupLock } from '../limits.js';
import { registryWith, silentReporter } from '../testing/fixtures.js';
import { exclusively } from './exclusively.js';

async function pass(ms: number, ...clocks: ManualClock[]): Promise<void> {
  for (let passedMs = 0; passedMs < ms; passedMs += setupLock.pollMs) {
    await turn();
    for (const clock of clocks) clock.advance(setupLock.pollMs);
  }
  await turn();
}

test('a command waits for as long as the holder lives, and a holder that has been replaced is stopped', async () => {
  const registry = await registryWith({});
  const signals: AbortSignal[] = [];
  const start = () => {
    const clock = new ManualClock();
    void exclusively(
      { registry, client: { clock } as never },
      silentReporter,
      (signal) => new Promise(() => signals.push(signal)),
    );
    return clock;
  };
  const [first, second] = [start(), start()];
  await pass(3 * setupLock.expiryMs, first, second);
  assert.equal(signals.length, 1);

  await pass(2 * setupLock.expiryMs, second);
  await pass(2 * setupLock.renewMs, first, second);
  assert.deepEqual(
    signals.map(({ aborted }) => aborted),
    [true, false],
  );
});

test('neither a failed command nor a full store holds up the next command', async (t) => {
  const plane = { registry: await registryWith({}), client: { clock: new ManualClock() } as never };
  await assert.rejects(exclusively(plane, silentReporter, () => Promise.reject(new Error('failed'))));
  assert.equal(await exclusively(plane, silentReporter, async () => 'done'), 'done');
  t.mock.method(plane.registry.store, 'txn', () => Promise.reject(new StoreError('no-space', 'full')));
  assert.equal(await exclusively(plane, silentReporter, async () => 'done'), 'done');
});
