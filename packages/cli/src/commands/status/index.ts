import { hasAdminKubeconfig, isMachine, openCluster, StateDir } from '@flotilla/cluster';
import { lostTrustText, machineProblem, rebootReason, replacedProblem } from '@flotilla/machine';
import { flotillaVersion, systemClock, unnumberedVersion } from '@flotilla/process';
import { ControlClient, lastProblem, type ProcessStatus, warningText, wasPlaced } from '@flotilla/supervisor';
import type { Warning } from '@flotilla/why';
import { withSelectedCluster } from '../../cluster-name.ts';
import { renderColumns } from '../columns.ts';
import { defineCommand, type SelectionFlags } from '../command.ts';

type Flags = SelectionFlags & { readonly output?: string };

export const status = defineCommand<Flags>({
  name: 'status',
  description:
    'Show every process of the cluster with its role, health, memory and restarts, the last and the next backup, and any degraded modes',
  options: (command) => void command.option('-o, --output <format>', 'output format: json'),
  async run(_, options) {
    if (options.output !== undefined && options.output !== 'json')
      console.error(`Warning: unknown output format "${options.output}", so a table is printed; use json`);

    const state = new StateDir(options.stateDir);
    const hint = (text: string) => withSelectedCluster(text, options.selection);
    const control = new ControlClient(state);
    const [running, checks, supervisor, replaced, lostTrust] = await Promise.all([
      control.processes(),
      control.checks(),
      control.supervisor(),
      replacedProblem(state),
      options.output === 'json' ? undefined : lostTrustText(state),
    ]);
    const version = running && (supervisor?.version ?? unnumberedVersion);
    const processes = running ?? stopped(state);

    if (options.output === 'json') console.log(JSON.stringify({ version, processes, checks }, null, 2));
    else if (processes.length > 0) console.log(renderColumns(processes.map(row)));
    else if (!isMachine(state.load())) console.log(hint(`No cluster in ${state.root}; create one with "flotilla up".`));

    // Every other finding would follow from this one, and its advice would be wrong.
    if (replaced !== undefined) {
      console.error(`\nError: ${replaced}`);
      return 1;
    }

    if (running !== undefined && options.output !== 'json') {
      console.log(
        `\nFlotilla ${version}${version === flotillaVersion ? '' : ` is running, and ${flotillaVersion} is installed`}`,
      );
      printProcessProblems(state, running);
      await printClusterProblems(state);
    }

    if (options.output !== 'json') await printHostWarnings(state, hint);
    const warnings = warningText(state, checks);
    if (warnings !== undefined && options.output !== 'json') console.error(warnings);
    if (running === undefined && processes.length > 0) {
      console.error(
        isMachine(state.load())
          ? 'This machine is stopped; start it with "flotilla start".'
          : hint('The cluster is not running; start it with "flotilla up".'),
      );
    }

    const problem = machineProblem(state);
    if (problem !== undefined) console.error(`\nError: ${problem}`);
    else if (lostTrust !== undefined) console.error(`\nWarning: ${lostTrust}`);
    return problem === undefined && running !== undefined && processes.every(({ healthy }) => healthy) ? 0 : 1;
  },
});

async function printHostWarnings(state: StateDir, hint: (text: string) => string): Promise<void> {
  const [{ hostWarnings }, { renderWarnings }] = await Promise.all([import('../host-warnings.ts'), import('@flotilla/why')]);
  const warnings = [...hostWarnings(state, systemClock.wallMs()), ...rebootWarnings(state)];
  for (const line of renderWarnings(warnings)) console.error(hint(line));
}

function rebootWarnings(state: StateDir): readonly Warning[] {
  const reason = isMachine(state.load()) ? rebootReason() : undefined;
  if (reason === undefined) return [];
  const fix = 'Drain and reboot this machine when it suits you, but only one machine at a time.';
  return [{ reason: 'RebootDue', cause: `This machine is due for a reboot: ${reason}`, fix }];
}

/** Prints the latest error of each process of this host that should be healthy and is not. */
function printProcessProblems(state: StateDir, processes: readonly ProcessStatus[]): void {
  for (const { name } of processes.filter(({ healthy, wanted, paused }) => !healthy && wanted && !paused)) {
    const problem = lastProblem(state, name);
    if (problem !== undefined) console.error(`\n${name} is not healthy: ${problem}`);
  }
}

/** Prints what `flotilla why` finds in the store, DNS and the nodes. These may be on other machines. Then prints the backup schedules. */
async function printClusterProblems(state: StateDir): Promise<void> {
  const saved = state.load();
  if (saved === undefined || !hasAdminKubeconfig(saved)) return;
  const { printClusterLines } = await import('./cluster-lines.ts');
  const connect = () => openCluster({ stateDir: state.root });
  await printClusterLines(state, connect, systemClock);
}

function stopped(state: StateDir): ProcessStatus[] {
  return (state.load()?.specs ?? [])
    .filter((spec) => wasPlaced(state, spec))
    .map(({ name, component, host, address }) => {
      const faults = { paused: false, slow: false, wanted: true };
      return { name, component, host, role: '', pid: 0, healthy: false, restarts: 0, rssBytes: 0, address, ...faults };
    });
}

function row(process: ProcessStatus): Record<string, string> {
  return {
    NAME: process.name,
    PID: process.pid === 0 ? '-' : String(process.pid),
    ROLE: process.role === '' ? '-' : process.role,
    HEALTHY: process.healthy ? 'yes' : 'no',
    MEMORY: `${Math.round(process.rssBytes / 1_048_576)}Mi`,
    RESTARTS: String(process.restarts),
    ADDRESS: process.address,
  };
}
