// @test tier=all cluster=large timeout=90m

import assert from 'node:assert/strict';
import { fileRequires, isolatedNetwork, privileged, program, releaseRun, requires, systemChanges } from '@flotilla/testing';
import { namespaceHosts } from '../../harness/requirements.ts';
import { deliberate } from './deliberate.ts';
import { judge } from './judge.ts';

const programs = program('busybox', 'docker', 'docker-buildx', 'docker-compose', 'dockerd', 'iptables', 'nft', 'runc');
const { test } = fileRequires(systemChanges, privileged, isolatedNetwork, namespaceHosts, programs);

const chosenSeed = process.env['FLOTILLA_TEST_SEED'];
const fewSeeds = chosenSeed === undefined ? [28, 86] : [Number(chosenSeed)];
const batchSize = 50;

/** @returns the names of the listed differences that have occurred */
async function assertAlike(...batches: readonly (readonly number[])[]): Promise<ReadonlySet<string>> {
  const trials = [];
  for (const seeds of batches) trials.push(...(await judge(seeds)));
  const verdicts = trials.flatMap((trial) => trial.verdict() ?? []);
  assert.ok(verdicts.length === 0, verdicts.join('\n'));
  return new Set(trials.flatMap(({ excused }) => [...excused]));
}

test(`the projects of the seeds ${fewSeeds.join(', ')} live as under Docker Compose`, async () => {
  await assertAlike(fewSeeds);
});

test('100 projects differ from Docker Compose in each listed way, and in no other', requires(releaseRun), async () => {
  const seedsFrom = (first: number) => Array.from({ length: batchSize }, (_, index) => first + index);
  assert.deepEqual(await assertAlike(seedsFrom(1), seedsFrom(1 + batchSize)), new Set(Object.keys(deliberate)));
});
