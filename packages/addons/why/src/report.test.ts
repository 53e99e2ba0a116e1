import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { type Persisted, type Pod, resourceTypes, statusErrors } from '@flotilla/api';
import { type Clock, ManualClock, sleep } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { diagnose, diagnoseCluster, diagnoseConnection, type Report } from './report.ts';
import { clientOf } from './testing/client.ts';
import { make } from './testing/objects.ts';

const broken = make('Pod', 'broken', { spec: {}, status: { phase: 'Failed', reason: 'Evicted' } }, { namespace: 'shop' });

function userOf(allowedPaths: RegExp, defaultNamespace = 'shop'): ApiClient {
  async function request({ path }: { readonly path: string }) {
    if (!allowedPaths.test(path)) throw statusErrors.forbidden(undefined, '', path);
    return { items: path.endsWith('/pods') ? [broken] : [] };
  }
  return { clock: { wallMs: () => 0 }, defaultNamespace, request } as unknown as ApiClient;
}

test('the user of one namespace gets a report on it, even if the user may also list nodes', async () => {
  for (const allowed of [/shop/, /shop|nodes/]) {
    const { summary, skipped, incomplete } = await diagnoseCluster(userOf(allowed));
    assert.equal(incomplete, undefined);
    assert.equal(summary, '1 problem found in namespace shop.');
    assert.match(skipped.join('\n'), /^namespaces other than shop.*$/);
  }
});

test("a user who may list all pods is not confined to the kubeconfig's namespace", async () => {
  const { summary } = await diagnoseCluster(userOf(/pods/, 'other'));
  assert.equal(summary, '1 problem found in the resources that you may read.');
});

test("a report on another user's namespace says that it checked nothing", async () => {
  const { summary, checkedNothing } = await diagnoseCluster(userOf(/shop/), { namespace: 'other' });
  assert.match(summary, /^Nothing was checked.* namespace other/);
  assert.equal(checkedNothing, true);
});

/** Runs a diagnosis on a manual clock. */
async function withApi(intercept: (path: string, clock: Clock) => unknown, isPartialUseful = true) {
  const clock = new ManualClock();
  const client = clientOf([broken], (path) => intercept(path, clock), clock);
  const report = diagnoseCluster(client, { isPartialUseful });
  const outcome = Promise.allSettled([report]).then(() => clock.monotonicMs());
  for (let seconds = 0; seconds < 60; seconds++) {
    await setImmediate();
    clock.advance(1_000);
  }
  return { ...(await report), tookMs: await outcome };
}

test('a slow cluster gets the findings so far, and the names of what was not checked', async () => {
  const { summary, skipped, incomplete, tookMs } = await withApi((path) => {
    if (path.endsWith('/ingresses')) throw statusErrors.serviceUnavailable('busy');
    return /componentstatuses|events|services/.test(path) ? new Promise(() => {}) : undefined;
  });
  assert.equal(summary, '1 problem found in what could be checked.');
  assert.equal(incomplete, true);
  assert.match(skipped.join('\n'), /^ingresses: busy$/m);
  assert.match(skipped.join('\n'), /^(?=.*events)(?=.*services).*: the API did not respond in time$/m);
  assert.ok(tookMs <= 40_000, `${tookMs} ms`);
});

test('a request that is only slow is awaited', async () => {
  const { summary, skipped } = await withApi((path, clock) => path.endsWith('/pods') && sleep(clock, 15_000));
  assert.deepEqual([summary, skipped], ['1 problem found.', []]);
});

test('a failing API is an error if nothing was checked, or if the caller needs a whole report', async () => {
  const failing = (paths: RegExp) => (path: string) =>
    paths.test(path) && Promise.reject(statusErrors.serviceUnavailable('busy'));
  await assert.rejects(withApi(failing(/./)), /busy/);
  await assert.rejects(withApi(failing(/ingresses/), false), /busy/);
});

const partial = { isPartialUseful: true };
const busyFor = (paths: RegExp, ...objects: readonly Persisted[]) =>
  clientOf(
    objects,
    (path) => {
      if (path.includes('gateway.networking.k8s.io')) throw statusErrors.notFoundPath();
      if (paths.test(path)) throw statusErrors.serviceUnavailable('busy');
    },
    new ManualClock(),
  );

test('a kind that is not installed does not count as checked', () =>
  assert.rejects(diagnoseCluster(busyFor(/./), { ...partial, namespace: 'shop' }), /busy/));

test('an incomplete report on an object or a connection claims nothing about what it could not read', async () => {
  const gist = ({ summary, incomplete }: Report) => incomplete && summary;
  const set = make('StatefulSet', 'db', { spec: { replicas: 3 } });
  assert.equal(
    gist(await diagnose(busyFor(/pods/), resourceTypes.statefulSets, set, partial)),
    'No problems found for StatefulSet db in what could be checked.',
  );

  const pod = make('Pod', 'a', { status: { phase: 'Running' } }) as Persisted<Pod>;
  const to = { namespace: 'default', name: 'db', port: 80 };
  assert.equal(
    gist(await diagnoseConnection(busyFor(/services|networkpolicies/), pod, to, partial)),
    'No problems found for the connection from pod a to Service db in what could be checked.',
  );
});
