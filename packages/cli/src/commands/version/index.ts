import { kubernetesVersion } from '@flotilla/process';
import { buildMetadata } from '../../build-info.js';
import type { Subcommand } from '../command.js';

export const version: Subcommand = {
  name: 'version',
  description: 'Print the version, also as --version',
  stateless: true,
  async run() {
    const { version, gitCommit } = buildMetadata();
    const commit = gitCommit === '' ? '' : ` (${gitCommit.slice(0, 7)})`;
    console.log(`flotilla ${version}${commit}, Kubernetes ${kubernetesVersion}, Node.js ${process.version}`);
    return 0;
  },
};
