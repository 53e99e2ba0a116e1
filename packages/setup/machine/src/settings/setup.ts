import type { ApiClient } from '@flotilla/client';
import { controlPlaneTaint, type Machine, type StateDir } from '@flotilla/cluster';
import { saveMachine } from '../bootstrap/configure-machine.js';
import { markControlPlane } from '../bootstrap/publish-cluster-config.js';
import { loadMachine } from '../steps/preconditions.js';
import { setSchedulable } from './schedulable.js';

/** Labels a control plane's Node. A repeated command that does not mention taints leaves them, also those set with kubectl. */
export async function markOwnNode(client: ApiClient, { host, taints, setup }: Machine): Promise<void> {
  await markControlPlane(client, host.name, setup?.setsTaints === false ? [] : taints);
  if (setup?.setsTaints && !taints.includes(controlPlaneTaint)) await setSchedulable(client, host.name, true);
}

/** Records that the daemons work with the settings of `init` or `join`, so that later commands keep them. */
export async function confirmSetup(state: StateDir): Promise<void> {
  saveMachine(state, { ...loadMachine(state), setup: undefined });
}
