// @test process=own

import '../testing/browser-globals.ts';
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { Resource } from '../api/resources.ts';
import { LogFollower, linesMax } from './log-follower.ts';
import type { LogLine } from './log-lines.ts';

const pods = { group: '', version: 'v1', plural: 'pods', namespaced: true } as Resource;

class FakeSocket {
  static opened = (_: FakeSocket) => {};
  readonly url: URL;
  onopen = () => {};
  onclose = (_: { code: number }) => {};
  onmessage = (_: { data: string }) => {};
  constructor(url: URL) {
    this.url = url;
    FakeSocket.opened(this);
  }
  close() {}
}
Object.assign(globalThis, { WebSocket: FakeSocket });

const [normal, lost] = [1_000, 1_006];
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
  first.onclose({ code: lost });
  fetched.mock.mockImplementationOnce(() => Promise.reject(new Error('offline')));
  t.mock.timers.tick(2_000);
  await setImmediate();
  assert.deepEqual(shownErrors(), ['Cannot read the log: The dashboard’s server cannot be reached.']);

  t.mock.timers.tick(2_000);
  const second = await nextSocket();
  second.onopen();
  second.onmessage({ data: '2020-01-01T00:00:01Z one\n2020-01-01T00:00:02Z two\n' });
  assert.deepEqual([lines, shownErrors(), second.url.searchParams.get('tailLines')], [['one', 'two'], [], String(linesMax)]);
});

/** @returns a function that serves one connection, and returns the lines and errors that are shown after it has closed */
function follow(t: TestContext, state: object): (data: string, code: number) => Promise<readonly string[]> {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  t.mock.method(globalThis, 'fetch', async () => Response.json({ status: { containerStatuses: [{ name: 'app', state }] } }));
  let lines: readonly LogLine[] = [];
  const errors = new Map<string, string | undefined>();
  new LogFollower({
    pods,
    previous: false,
    add(line, replaced) {
      lines = [...lines.filter((one) => one !== replaced), line];
    },
    report: (source, error) => errors.set(source, error),
  }).follow([{ namespace: 'shop', name: 'web', uid: 'web', resourceVersion: '1' }]);

  return async (data, code) => {
    const socket = await nextSocket();
    socket.onopen();
    socket.onmessage({ data });
    socket.onclose({ code });
    t.mock.timers.tick(2_000);
    return [...lines.map(({ text }) => text), ...[...errors.values()].filter((error) => error !== undefined)];
  };
}

const log = '2020-01-01T00:00:01Z one\n2020-01-01T00:00:01Z at the same time\n2020-01-01T00:00:02Z no line break';
const whole = ['one', 'at the same time', 'no line break'];

for (const [title, state] of Object.entries({ running: { running: {} }, ended: { terminated: { containerID: 'a' } } }))
  test(`wherever a connection is lost, the log of a container that is ${title} shows only whole lines, each once`, async (t) => {
    const serve = follow(t, state);
    for (let length = 0; length < log.length; length++) {
      const sent = log.slice(0, length);
      assert.deepEqual(await serve(sent, lost), whole.slice(0, sent.split('\n').length - 1), sent);
    }
    assert.deepEqual(await serve(log, normal), whole);
  });

test('a line at which the log has ended is shown, and is replaced when it continues', async (t) => {
  const serve = follow(t, { running: {} });
  assert.deepEqual(await serve(log, normal), whole);
  assert.deepEqual(await serve(log, normal), whole);
  for (const _ of [1, 2]) assert.deepEqual(await serve(`${log} yet\n`, normal), whole.with(2, 'no line break yet'));
});
