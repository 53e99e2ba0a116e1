import { ConfigError } from '@flotilla/process';
import { followAddress } from '../../machine/new-address.js';
import { StateDir } from '../../state-dir.js';
import { runSupervisor } from '../../supervisor/run.js';
import type { Verb } from '../verb.js';

/** The process that `up` leaves running. */
export const supervise: Verb = {
  name: 'supervise',
  description: 'Run the processes of a cluster that "up", "init" or "join" prepared, in the foreground',
  options: (command) => void command.option('--keep-pods', 'leave pods running when the supervisor exits', false),
  async run(_, options) {
    const state = new StateDir(String(options['stateDir']));
    const saved = state.load();
    if (saved === undefined) throw new ConfigError(`${state.root} holds no cluster; "flotilla up" makes one`);
    await runSupervisor(state, followAddress(state, saved), 'files', options['keepPods'] === true);
    return 0;
  },
};
