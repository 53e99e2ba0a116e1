import { StateDir } from '@flotilla/cluster';
import { rejoinStore } from '@flotilla/machine';
import type { Subcommand } from '../command.js';

export const rejoin: Subcommand = {
  name: 'rejoin',
  arguments: '[member]',
  description: "Give a store member that has stopped the other members' data, and keep its own beside it",
  async run([member], options) {
    await rejoinStore(new StateDir(String(options['stateDir'])), member, console.log);
    return 0;
  },
};
