export { eventually } from '@flotilla/testing';
export { admittedPodSpec } from './admitted-pod.js';
export type { Fault } from './fake-api.js';
export { FakeCluster } from './fake-cluster.js';
export { type FakeEvent, FakeStorage } from './fake-storage.js';
export { OddObjects } from './odd-objects.js';
export { testClock, testRandom } from './test-clock.js';
