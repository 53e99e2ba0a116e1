// @test tier=all cluster=small

import { fileRequires, isolatedNetwork, program, systemChanges } from '@flotilla/testing';
import { startCluster } from '../harness/cluster-kinds.js';
import { describePodBehaviors } from '../harness/pod-behaviors.js';
import { machineHosts } from '../harness/requirements.js';

const tests = fileRequires(systemChanges, isolatedNetwork, machineHosts, program('busybox', 'newuidmap'));

// compose-settings.test.ts runs the same tests on its cluster.
for (const kind of ['local', 'rootless', 'machines'] as const)
  describePodBehaviors(tests, kind, () => startCluster(kind, { controlPlanes: 1, nodes: 1 }));
