import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { defined } from '@flotilla/base';
import { Cache, type PluginArgs, podInfo } from '@flotilla/scheduling';
import { makeNode, makePod, user } from '@flotilla/scheduling/testing';
import { SimulatedCluster } from '../testing/simulated-cluster.js';
import { readPluginArgs } from './plugin-args.js';
import { checkProfiles } from './profiles.js';
import { apiVersion, configKind, defaultConfig, readSchedulerConfig, type SchedulerConfig } from './read-config.js';

function readProfiles(t: TestContext, profiles: readonly object[]): Promise<SchedulerConfig> {
  const directory = mkdtempSync(join(tmpdir(), 'scheduler-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'config.json');
  writeFileSync(file, JSON.stringify({ apiVersion, kind: configKind, profiles }));
  return readSchedulerConfig(file);
}

function readArgs(plugin: string, args: Record<string, unknown>): PluginArgs {
  return readPluginArgs({ schedulerName: 'test', plugins: {}, args: new Map([[plugin, args]]) });
}

test('an empty profile list and null fields yield the default profile', async (t) => {
  assert.deepEqual(await readProfiles(t, []), defaultConfig);
  assert.deepEqual(await readProfiles(t, [{ schedulerName: null, plugins: null, pluginConfig: null }]), defaultConfig);
});

test('a profile may enable PrioritySort and disable DynamicResources', async (t) => {
  const multiPoint = { enabled: [{ name: 'PrioritySort' }], disabled: [{ name: 'DynamicResources' }] };
  const config = await readProfiles(t, [{ plugins: { multiPoint } }]);
  assert.doesNotThrow(() => checkProfiles(config));
});

test('disabling preFilter does not bypass the enabled filters', async (t) => {
  const config = await readProfiles(t, [{ plugins: { preFilter: { disabled: [{ name: '*' }] } } }]);
  const cluster = new SimulatedCluster(1, undefined, config);
  t.after(() => cluster.stop());
  cluster.scheduler.nodeAppeared(makeNode('a'));
  cluster.create(user('p', 'missing'));
  await cluster.settle();
  assert.equal(cluster.failures[0]?.reason, 'Unschedulable');
});

test('defaultingType List without constraints disables default spreading', () => {
  assert.deepEqual(readArgs('PodTopologySpread', { defaultingType: 'List' }).spreadDefaults.constraints, []);
  assert.equal(readArgs('PodTopologySpread', { defaultConstraints: [] }).spreadDefaults.constraints.length, 2);
});

test('empty and zero fields of a scoring strategy get their defaults', () => {
  const cache = new Cache();
  cache.setNode(makeNode('a'));
  const node = defined(cache.get('a'), 'the node exists');
  const pod = podInfo(makePod('p', { cpu: '2', memory: '4Gi' }));
  for (const scoringStrategy of [
    { resources: [] },
    { resources: [{ name: 'cpu', weight: 0 }] },
    { type: 'RequestedToCapacityRatio', requestedToCapacityRatio: { shape: [{ score: 10 }, { utilization: 100 }] } },
  ]) {
    assert.equal(readArgs('NodeResourcesFit', { scoringStrategy }).scoring(pod, node), 50);
  }
});

test('a shape with a score above 10 is rejected at startup', () => {
  const requestedToCapacityRatio = { shape: [{ utilization: 100, score: 100 }] };
  const scoringStrategy = { type: 'RequestedToCapacityRatio', requestedToCapacityRatio };
  assert.throws(() => readArgs('NodeResourcesFit', { scoringStrategy }), /scores from 0 to 10/);
});
