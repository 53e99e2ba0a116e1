import type { ApiClient } from '@flotilla/client';
import type { StateDir } from '@flotilla/cluster';
import type { Plan } from '@flotilla/operations';
import { connectAsAdmin, withClient } from '../bootstrap/api-clients.js';
import { readyMembers } from '../bootstrap/store-members.js';
import { controlPlaneWaitMs } from '../limits.js';
import { changedMachines } from '../settings/changed-machines.js';
import { checkValues, type LoadDaemon } from '../settings/check-values.js';
import { observeSettings, refuseWorker, type SettingsFacts } from '../settings/facts.js';
import { tokenSteps } from '../settings/keep-tokens.js';
import { planRollout, planWithdrawal, type RolloutActions } from '../settings/plan-rollout.js';
import { type ProposedChange, propose } from '../settings/propose.js';
import { nextNumber, writeRecord } from '../settings/record-store.js';
import type { SettingsRequest } from '../settings/request.js';
import { setSchedulable } from '../settings/schedulable.js';
import { sectionOf } from '../settings/values.js';
import type { Operation, RunOptions } from '../steps/operation.js';
import { waitFor } from '../wait-for.js';
import { rollout } from './rollout.js';
import { runOperation } from './run-operation.js';

type Options = RunOptions & { readonly loadDaemon: LoadDaemon };

/** Shows what a request changes, and applies it on one machine at a time. After a failure or Ctrl-C, it takes the change back. */
export async function changeSettings(state: StateDir, request: SettingsRequest, options: Options): Promise<void> {
  refuseWorker(state);
  let rest: SettingsRequest | undefined;
  await runChange(state, options, async (proposeFor, facts) => {
    const proposal = proposeFor(request);
    const machines = changedMachines(proposal, facts);
    const lines = await checkValues(machines, options.loadDaemon);
    const steps = tokenSteps(request, machines);
    rest = options.dryRun ? undefined : steps?.rest;
    const first = steps === undefined || options.dryRun ? proposal : proposeFor(steps.accept);
    return { ...first, lines: [...first.lines, ...lines, ...(steps === undefined ? [] : [steps.line])] };
  });
  if (rest !== undefined) await runChange(state, options, async (proposeFor) => proposeFor(rest ?? request));
}

/** @param choose decides on the change, once all machines have the same settings */
function runChange(
  state: StateDir,
  options: RunOptions,
  choose: (proposeFor: (request: SettingsRequest) => ProposedChange, facts: SettingsFacts) => Promise<ProposedChange>,
): Promise<void> {
  let proposal: ProposedChange | undefined;
  const operation: Operation = {
    ...rollout,
    name: 'settings',
    command: 'flotilla change settings',
    async next() {
      const { facts, act } = await observe(state);
      // A command that was killed has left its trial, and this one must start from settings that all machines have.
      if (proposal === undefined && facts.record.trial !== undefined) return planWithdrawal(facts, act);
      if (proposal === undefined) {
        proposal = await choose((request) => propose(request, facts, nextNumber(facts.record)), facts);
        for (const line of proposal.lines) options.print(`[${options.dryRun ? 'dry-run' : 'settings'}] ${line}`);
      }
      if (!proposal.entries.some(({ key }) => sectionOf(key) === 'etcdArgs')) return planRollout(proposal, facts, act);
      const addresses = facts.members.filter(({ controlPlane }) => controlPlane).map(({ address }) => address);
      return planRollout(proposal, { ...facts, servingStores: await readyMembers(addresses, state.pki) }, act);
    },
    undo: () => planCallingOffSettings(state),
  };
  return runOperation(state, operation, options);
}

export async function planCallingOffSettings(state: StateDir): Promise<Plan> {
  const { facts, act } = await observe(state);
  return planWithdrawal(facts, act);
}

async function observe(state: StateDir) {
  const withApi = <T>(use: (client: ApiClient) => Promise<T>) => withClient(connectAsAdmin(state.pki), use);
  // A bad setting can make this machine's API server reject even the administrator, until the supervisor takes it back.
  const facts = await waitFor('the API server of this machine', controlPlaneWaitMs, () =>
    withApi((client) => observeSettings(state, client)),
  );
  const act: RolloutActions = {
    write: (record) => withApi((client) => writeRecord(state, client, facts, record)),
    setSchedulable: (name, isWanted) => withApi((client) => setSchedulable(client, name, isWanted)),
  };
  return { facts, act };
}
