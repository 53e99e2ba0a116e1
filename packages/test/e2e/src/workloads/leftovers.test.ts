// @test tier=release cluster=small

import assert from 'node:assert/strict';
import { eventually, fileRequires, privileged, releaseRun, requires } from '@flotilla/testing';
import { TestCluster } from '../harness/cluster.ts';
import { countHostResources, type HostResources } from '../harness/host-resources.ts';
import { namespaceHosts, recentKubectl } from '../harness/requirements.ts';

const { after, before, test } = fileRequires(privileged, namespaceHosts, recentKubectl);

/**
 * How many batches of pods are created and deleted. Two are enough to show a leak, because resources are
 * counted exactly; `scripts/test release` runs more to find rare races.
 */
const rounds = requires(releaseRun).skip ? 2 : 5;
const podsPerRound = requires(releaseRun).skip ? 10 : 100;
let cluster: TestCluster;

before(
  async () => {
    cluster = await TestCluster.start({ hosts: 'namespaces', controlPlanes: 1, nodes: 2, bare: true });
  },
  { timeout: 200_000 },
);
after(() => cluster?.wipe());

test('deleted pods leave no process, mount, Linux namespace, network link or file behind', {
  timeout: 600_000,
}, async () => {
  const kubectl = (...args: string[]) => cluster.kubectl(args, { timeoutMs: 130_000 });
  const round = async (count: number) => {
    await kubectl('create', 'deployment', 'many', '--image=flotilla/pause', `--replicas=${count}`);
    await kubectl('rollout', 'status', 'deployment/many', '--timeout=120s');
    await kubectl('delete', 'deployment', 'many');
    await kubectl('wait', '--for=delete', 'pod', '-l', 'app=many', '--timeout=120s');
  };
  await round(2); // warm-up: creates the resources that all pods share
  const before = await countHostResources(cluster);
  for (let i = 0; i < rounds; i++) await round(podsPerRound);
  await eventually(
    'all host resources of the pods are released',
    async () => {
      const now = Object.entries(await countHostResources(cluster));
      const more = now.filter(([what, count]) => count > before[what as keyof HostResources]);
      assert.deepEqual(more, [], `before: ${JSON.stringify(before)}`);
    },
    60_000,
  );
});
