import { StateDir } from '@flotilla/cluster';
import { recoverStore } from '@flotilla/machine';
import type { Subcommand } from '../command.js';
import { confirm } from '../confirm.js';

export const recover: Subcommand = {
  name: 'recover',
  description: "Recover from a lost quorum: start a new store from this host's data, after showing what may be lost",
  options: (command) =>
    void command
      .option('-f, --force', 'do not prompt for confirmation', false)
      .option('--dry-run', 'only show what may be lost', false),
  async run(_, { stateDir, force, dryRun }) {
    const isDone = await recoverStore(new StateDir(String(stateDir)), {
      print: console.log,
      confirm: async () => dryRun !== true && (force === true || confirm('[recover] Continue?', 'nothing was changed')),
    });
    return isDone || dryRun === true ? 0 : 1;
  },
};
