import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { kinds, type StatusError } from '@flotilla/api';
import { failure, type Loose, pod, Registries } from '../../testing/registries.js';

function boundMember(target: object, name: string | symbol): unknown {
  const value: unknown = Reflect.get(target, name);
  return typeof value === 'function' ? value.bind(target) : value;
}

describe('pods/eviction and disruption budgets', () => {
  /** A hook with which a test simulates a concurrent change. It runs once, just before the next write to the store. */
  let interfere: (() => Promise<void>) | undefined;
  const registries = new Registries(2, undefined, (store) => {
    const txn: typeof store.txn = async (...args) => {
      const work = interfere;
      interfere = undefined;
      await work?.();
      return store.txn(...args);
    };
    return new Proxy(store, { get: (_, name) => (name === 'txn' ? txn : boundMember(store, name)) });
  });
  const client = registries.at();
  before(() => client.namespace());
  after(() => registries.close());

  async function running(name: string, app: string): Promise<void> {
    await client.create(kinds.pods, pod(name, { metadata: { labels: { app } }, spec: { nodeName: 'n' } }));
    const conditions = [{ type: 'Ready', status: 'True' }];
    await client.patch(kinds.pods, name, { status: { phase: 'Running', conditions } }, { subresource: 'status' });
  }

  async function budget(app: string, status: Loose): Promise<void> {
    const spec = { minAvailable: 1, selector: { matchLabels: { app } } };
    await client.create(kinds.podDisruptionBudgets, { metadata: { name: app }, spec });
    await client.patch(kinds.podDisruptionBudgets, app, { status }, { subresource: 'status' });
  }

  const evict = (name: string, at = 0): Promise<Loose> => {
    const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } };
    return registries.at(at).create(kinds.pods, body, { name, subresource: 'eviction' });
  };

  test("a rejected eviction names the budget's sync failure", async () => {
    await running('unsynced', 'unsynced');
    const condition = { type: 'DisruptionAllowed', status: 'False', reason: 'SyncFailed', message: 'no controller' };
    await budget('unsynced', {
      observedGeneration: 1,
      conditions: [{ ...condition, lastTransitionTime: '2026-01-01T00:00:00Z' }],
    });
    await assert.rejects(evict('unsynced'), ({ details }: StatusError) =>
      /because it failed sync: no controller$/.test(details?.causes?.[0]?.message ?? ''),
    );
  });

  test('concurrent evictions through two API servers each consume one allowed disruption', async () => {
    for (const name of ['a', 'b', 'c', 'd']) await running(name, 'web');
    await budget('web', { observedGeneration: 1, disruptionsAllowed: 2, currentHealthy: 4, desiredHealthy: 2, expectedPods: 4 });
    const results = await Promise.allSettled(['a', 'b', 'c', 'd'].map((name, i) => evict(name, i % 2)));
    assert.equal(results.filter(({ status }) => status === 'fulfilled').length, 2);
    const { status } = await client.get(kinds.podDisruptionBudgets, 'web');
    assert.deepEqual([status.disruptionsAllowed ?? 0, Object.keys(status.disruptedPods).length], [0, 2]);
    const [allowed] = status.conditions;
    assert.deepEqual([allowed.type, allowed.status, allowed.reason], ['DisruptionAllowed', 'False', 'InsufficientPods']);
    const left = results.findIndex((result) => result.status === 'rejected');
    await assert.rejects(
      evict(['a', 'b', 'c', 'd'][left] ?? ''),
      ({ details }: StatusError) => details?.retryAfterSeconds === undefined,
      'clients ask again when they see fit',
    );
    assert.match(
      await failure(evict(['a', 'b', 'c', 'd'][left] ?? '')),
      /^429 TooManyRequests: Cannot evict pod as it would violate the pod's disruption budget\.$/,
    );
  });

  test('rejects an eviction with 429 until the controller has observed the budget', async () => {
    await running('young', 'young');
    await budget('young', {});
    await assert.rejects(evict('young'), ({ code, details }: StatusError) => code === 429 && details?.retryAfterSeconds === 10);
    assert.equal((await client.get(kinds.pods, 'young')).metadata.deletionTimestamp, undefined);
  });

  test('evicts pending pods and pods without a budget', async () => {
    await client.create(kinds.pods, pod('pending', { metadata: { labels: { app: 'young' } }, spec: { nodeName: 'n' } }));
    await running('free', 'free');
    for (const name of ['pending', 'free']) {
      assert.equal((await evict(name)).status, 'Success');
      const { metadata, status } = await client.get(kinds.pods, name);
      assert.ok(metadata.deletionTimestamp);
      const target = status.conditions.find(({ type }: Loose) => type === 'DisruptionTarget');
      assert.deepEqual(
        [target.status, target.reason, target.message],
        ['True', 'EvictionByEvictionAPI', 'Eviction API: evicting'],
      );
    }
    assert.match(await failure(evict('nobody')), /^404 NotFound: pods "nobody" not found$/);
    assert.match(
      await failure(client.create(kinds.pods, { metadata: { name: 'other' } }, { name: 'free', subresource: 'eviction' })),
      /^400 BadRequest: name in URL does not match name in Eviction object$/,
    );
  });

  test('checks preconditions against the pod before eviction, and a dry run changes nothing', async () => {
    const running = await client.create(kinds.pods, pod('picky', { spec: { nodeName: 'n' } }));
    const evictIf = (resourceVersion: string, more: Loose = {}) =>
      client.create(
        kinds.pods,
        {
          apiVersion: 'policy/v1',
          kind: 'Eviction',
          metadata: { name: 'picky' },
          deleteOptions: { preconditions: { resourceVersion }, ...more },
        },
        { name: 'picky', subresource: 'eviction' },
      );
    assert.match(await failure(evictIf('1')), /^409 Conflict: /);
    const { resourceVersion } = running.metadata;
    await evictIf(resourceVersion, { dryRun: ['All'] });
    assert.equal((await client.get(kinds.pods, 'picky')).metadata.resourceVersion, resourceVersion);
    await evictIf(resourceVersion);
    assert.ok((await client.get(kinds.pods, 'picky')).metadata.deletionTimestamp);
  });

  test('a budget without a spec blocks no eviction', async () => {
    await running('unselected', 'unselected');
    await client.create(kinds.podDisruptionBudgets, { metadata: { name: 'no-spec' } });
    assert.equal((await evict('unselected')).status, 'Success');
  });

  test('fails with 500 if two budgets match the pod', async () => {
    await running('torn', 'torn');
    await budget('torn', { observedGeneration: 1, disruptionsAllowed: 1 });
    await client.create(kinds.podDisruptionBudgets, {
      metadata: { name: 'torn-2' },
      spec: { minAvailable: 1, selector: { matchLabels: { app: 'torn' } } },
    });
    assert.match(await failure(evict('torn')), /^500 : This pod has more than one PodDisruptionBudget/);
  });

  test('checks the budget again if a pending pod becomes ready during its eviction', async () => {
    await client.create(kinds.pods, pod('starting', { metadata: { labels: { app: 'starting' } }, spec: { nodeName: 'n' } }));
    await budget('starting', { observedGeneration: 1, currentHealthy: 1, desiredHealthy: 1 });
    const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
    interfere = () => client.patch(kinds.pods, 'starting', { status }, { subresource: 'status' });
    assert.match(await failure(evict('starting')), /^429 /);
    assert.equal((await client.get(kinds.pods, 'starting')).metadata.deletionTimestamp, undefined);
  });

  test('checks the budget again if the pod is replaced during its eviction', async () => {
    await running('db-0', 'none');
    await budget('db', { observedGeneration: 1, currentHealthy: 1, desiredHealthy: 1 });
    interfere = async () => {
      await client.delete(kinds.pods, 'db-0', { gracePeriodSeconds: 0 });
      await running('db-0', 'db');
    };
    assert.match(await failure(evict('db-0')), /^429 /);
    assert.equal((await client.get(kinds.pods, 'db-0')).metadata.deletionTimestamp, undefined);
  });

  test('fails with 429 if a pending pod changes during every attempt', async () => {
    await client.create(kinds.pods, pod('busy', { spec: { nodeName: 'n' } }));
    let changes = 0;
    const change = async (): Promise<void> => {
      await client.patch(kinds.pods, 'busy', { metadata: { labels: { change: String(changes++) } } });
      interfere = change;
    };
    interfere = change;
    const message = await failure(evict('busy'));
    interfere = undefined;
    assert.match(message, /^429 .*keeps changing/);
  });

  test('validates deleteOptions as for a delete, and honors orphanDependents', async () => {
    await running('options', 'options');
    const evictWith = (deleteOptions: Loose) =>
      client.create(kinds.pods, { metadata: { name: 'options' }, deleteOptions }, { name: 'options', subresource: 'eviction' });
    assert.match(await failure(evictWith({ dryRun: ['all'] })), /^422 .*dryRun: Unsupported value/);
    assert.match(await failure(evictWith({ ignoreStoreReadErrorWithClusterBreakingPotential: true })), /^422 .*pod eviction/);
    assert.equal((await client.get(kinds.pods, 'options')).metadata.deletionTimestamp, undefined);
    await evictWith({ orphanDependents: true });
    assert.deepEqual((await client.get(kinds.pods, 'options')).metadata.finalizers, ['orphan']);
  });
});
