import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { resourceTypes, StatusError } from '@flotilla/api';
import { ManualClock, seededRandom, silentLogger } from '@flotilla/base';
import { ApiClient } from './api-client.ts';

const lagging = new StatusError(504, 'Timeout', 'Timeout: Too large resource version: 9, current: 7', {
  causes: [{ reason: 'ResourceVersionTooLarge', message: 'Too large resource version' }],
});

/** Lists pods from a server whose watch cache lags for `lagMs`. */
async function listDuringLag(t: TestContext, lagMs: number, commandTimeoutMs: number | undefined): Promise<string> {
  const clock = new ManualClock();
  const startMs = clock.monotonicMs();
  const connection = { servers: ['http://unused.invalid'] };
  const client = new ApiClient({ connection, clock, random: seededRandom(1), log: silentLogger, commandTimeoutMs });
  t.after(() => client.close());
  t.mock.method(client, 'request', async () => {
    if (clock.monotonicMs() - startMs < lagMs) throw lagging;
    return { items: [] };
  });

  let outcome: string | undefined;
  const after = (text: string) => () => {
    outcome = `${text} after ${clock.monotonicMs() - startMs} ms`;
  };
  client.resource(resourceTypes.pods).list().then(after('listed'), after('failed'));
  for (await setImmediate(); outcome === undefined; await setImmediate()) await clock.advance(1_000);
  return outcome;
}

test("a command's list outlasts a watch cache that lags", async (t) => {
  assert.equal(await listDuringLag(t, 20_000, 300_000), 'listed after 20000 ms');
});

test("a command's list gives up at its timeout, and after a minute at the latest", async (t) => {
  assert.equal(await listDuringLag(t, Infinity, 10_000), 'failed after 10000 ms');
  assert.equal(await listDuringLag(t, Infinity, 300_000), 'failed after 60000 ms');
});

test("a daemon's list is not repeated", async (t) => {
  assert.equal(await listDuringLag(t, 20_000, undefined), 'failed after 0 ms');
});
