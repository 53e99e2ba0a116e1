// @test process=own

import '../testing/browser-globals.js';
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { Resource } from '../api/resources.js';
import { LogFollower, linesMax } from './log-follower.js';

const pods = { group: '', version: 'v1', plural: 'pods', namespaced: true } as Resource;

class FakeSocket {
  static opened = (_: FakeSocket) => {};
  readonly url: URL;
  onopen = () => {};
  onclose = () => {};
  onmessage = (_: { data: string }) => {};
  constructor(url: URL) {
    this.url = url;
    FakeSocket.opened(this);
  }
  close() {}
}
Object.assign(globalThis, { WebSocket: FakeSocket });

const nextSocket = () => new Promise<FakeSocket>((resolve) => Object.assign(FakeSocket, { opened: resolve }));

test('after an outage, a log continues without a gap or a repeated line, and its error goes away', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const pod = { status: { containerStatuses: [{ name: 'app', state: { running: {} } }] } };
  const fetched = t.mock.method(globalThis, 'fetch', async () => Response.json(pod));
  const lines: string[] = [];
  const errors = new Map<string, string | undefined>();
  const shownErrors = () => [...errors.values()].filter((error) => error !== undefined);
  const follower = new LogFollower({
    pods,
    previous: false,
    add: ({ text }) => lines.push(text),
    report: (source, error) => errors.set(source, error),
  });

  follower.follow([{ namespace: 'shop', name: 'web', uid: 'web', resourceVersion: '1' }]);
  const first = await nextSocket();
  first.onopen();
  first.onmessage({ data: '2020-01-01T00:00:01Z one\n' });
  first.onclose();
  fetched.mock.mockImplementationOnce(() => Promise.reject(new Error('offline')));
  t.mock.timers.tick(2_000);
  await setImmediate();
  assert.deepEqual(shownErrors(), ['Cannot read the log: offline']);

  t.mock.timers.tick(2_000);
  const second = await nextSocket();
  second.onopen();
  second.onmessage({ data: '2020-01-01T00:00:01Z one\n2020-01-01T00:00:02Z two\n' });
  assert.deepEqual([lines, shownErrors(), second.url.searchParams.get('tailLines')], [['one', 'two'], [], String(linesMax)]);
});
