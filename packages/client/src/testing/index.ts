export { eventually } from '@flotilla/testing';
export { FakeCluster, type Fault } from './fake-cluster.js';
export { type FakeEvent, FakeStorage } from './fake-storage.js';
export { OddObjects } from './odd-objects.js';
export { testClock, testRandom } from './test-clock.js';
