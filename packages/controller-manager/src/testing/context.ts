import { type Random, silentLogger } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { testClock, testRandom } from '@flotilla/client/testing';
import { managerContext } from '@flotilla/controller-kit';
import type { ControllerContext } from '../controller.js';
import type { ManagerSettings } from '../settings.js';
import { ServedResources } from '../shared/served-resources.js';

const defaultSettings: ManagerSettings = {
  clusterCidrs: [],
  nodeCidrMaskSize: 24,
  allocateNodeCidrs: false,
  nodeMonitorPeriodMs: 5_000,
  nodeMonitorGracePeriodMs: 40_000,
  terminatedPodsMax: 0,
  rootCa: undefined,
  signing: undefined,
};

/** A controller context with its own informers, as a newly elected leader has. */
export function testContext(
  client: ApiClient,
  settings: Partial<ManagerSettings> = {},
  random: Random = testRandom,
): ControllerContext {
  const context = managerContext(client, { clock: testClock, random, log: silentLogger });
  return { ...context, served: new ServedResources(client, context.informers), settings: { ...defaultSettings, ...settings } };
}
