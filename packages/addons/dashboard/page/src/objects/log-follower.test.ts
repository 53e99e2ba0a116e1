// @test process=own

import '../testing/browser-globals.js';
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Resource } from '../api/resources.js';
import { LogFollower } from './log-follower.js';

const pods = { group: '', version: 'v1', plural: 'pods', kind: 'Pod', namespaced: true } as Resource;
let sockets: FakeSocket[] = [];

class FakeSocket {
  isClosed = false;
  onopen = () => {};
  onmessage = (_: { data: string }) => {};
  onclose = () => {};
  constructor() {
    sockets.push(this);
  }
  close() {
    this.isClosed = true;
  }
}
Object.assign(globalThis, { WebSocket: FakeSocket });

/** Follows one pod, whose log cannot be read over HTTP. */
function follow(t: TestContext) {
  sockets = [];
  t.mock.timers.enable({ apis: ['setTimeout'] });
  let status = {};
  t.mock.method(globalThis, 'fetch', async (path: string) => {
    const isLog = path.includes('/log');
    const body = isLog ? { message: 'forbidden' } : { status: { containerStatuses: [{ name: 'app', ...status }] } };
    return { ok: !isLog, status: 403, headers: new Map(), text: async () => JSON.stringify(body) };
  });

  const lines: string[] = [];
  const follower = new LogFollower({ pods, previous: false, add: ({ text }) => lines.push(text) });
  const change = (next: object) => {
    status = next;
    follower.follow([{ name: 'web', uid: 'web', resourceVersion: JSON.stringify(next) }]);
    return nextTurn();
  };
  /** Sends data on the newest connection, closes it, and lets the follower retry. */
  const serve = (data: string) => {
    const socket = sockets.at(-1);
    socket?.onopen();
    socket?.onmessage({ data });
    socket?.onclose();
    t.mock.timers.tick(10_000);
    return nextTurn();
  };
  return { follower, lines, change, serve };
}

test('a lost connection is opened again, and shows only the new lines', async (t) => {
  const { follower, lines, change, serve } = follow(t);
  await change({ state: { waiting: {} } });
  assert.equal(sockets.length, 0);

  await change({ state: { running: {} } });
  await serve('2026-01-01T00:00:01.5Z one\n');
  await serve('2026-01-01T00:00:01.5Z one\n2026-01-01T00:00:01.51Z two');
  assert.deepEqual(lines, ['one', 'two']);

  follower.follow([]);
  assert.equal(sockets.at(-1)?.isClosed, true);
});

test('a run that has ended is read once', async (t) => {
  const { lines, change, serve } = follow(t);
  await change({ state: { waiting: {} }, lastState: { terminated: { containerID: '1' } } });
  await serve('2026-01-01T00:00:01Z crash\n');
  assert.equal(sockets.length, 1);

  await change({ state: { terminated: { containerID: '2' } } });
  await serve('2026-01-01T00:00:09Z crash\n');
  assert.deepEqual([lines, sockets.length], [['crash', 'crash'], 2]);
});

test('a user who may not read the log is told, and the request is not repeated', async (t) => {
  const { lines, change } = follow(t);
  await change({ state: { running: {} } });
  sockets[0]?.onclose();
  await nextTurn();
  t.mock.timers.tick(10_000);
  await nextTurn();
  assert.deepEqual([lines, sockets.length], [['Cannot read the log: forbidden'], 1]);
});
