import { defined } from '@flotilla/base';
import { StateDir } from '@flotilla/cluster';
import { withRemoteCluster } from '@flotilla/machine';
import { readSettingsText } from '@flotilla/machine/internal/settings.js';
import type { Subcommand } from '../command.js';
import { addFilenameFlag, forwardedFlags, type OperationFlags } from '../operation-flags.js';

export const settings: Subcommand = {
  name: 'settings',
  description: 'Print the settings of a cluster of machines, in the form that "flotilla change settings" takes',
  options: (command) =>
    void addFilenameFlag(command).option('--file-of <name>', "print the cluster's copy of the file that this setting names"),
  async run(_, given) {
    const { stateDir, filename, fileOf } = given as unknown as OperationFlags & { readonly fileOf?: string }; // The type matches the flags above.
    const text =
      filename === undefined
        ? await readSettingsText(new StateDir(stateDir), fileOf)
        : await withRemoteCluster(filename, console.error, ({ file, flotilla }) =>
            flotilla(defined(file.controlPlanes[0], 'a cluster file has a control plane'), [
              'settings',
              ...forwardedFlags({ 'file-of': fileOf }),
            ]),
          );
    process.stdout.write(text);
    return 0;
  },
};
