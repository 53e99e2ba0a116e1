import { type ClusterOptions, withOneNodeCluster } from '../../comparisons/kubelets/one-node-cluster.js';
import { scoped } from '../../support/cleanup.js';
import type { OwnMachine } from '../../support/own-machine.js';
import type { Figures } from '../harness/rounds.js';
import { scenarios } from './scenarios.js';
import { UserSession } from './user-session.js';

/** Runs each scenario at its usual size, and at ten times that. */
export function measureInterfaces(
  plan: ClusterOptions & { readonly only: readonly string[] },
  machine: OwnMachine,
): Promise<Figures> {
  // Without rotation, a log can be read whole.
  const settings = { containerLogMaxSize: '1Gi' };
  return withOneNodeCluster({ ...plan, settings }, machine, async ({ client }, place) => {
    const session = await UserSession.open(client, place, machine.folder, plan.bundle);
    for (const name of plan.only) for (const scale of [1, 10]) await scoped(async () => scenarios[name]?.(session, scale));
    return session.figures;
  });
}
