import { defineDaemon } from '@flotilla/process';
import { type ApiServerFlags, addFlags, checkFlags } from './config.js';
import { switchableGates } from './feature-gates.js';
import { flagTable } from './flag-table.js';

export const daemon = defineDaemon<ApiServerFlags>({
  name: 'apiserver',
  description: 'Serves the Kubernetes API from the store',
  heapSize: 'large',
  flagTable,
  featureGates: switchableGates,
  options: addFlags,
  async check(flags) {
    checkFlags(flags);
    return [];
  },
  async checkFiles(flags) {
    (await import('./check-files.js')).checkFiles(flags);
    return [];
  },
  async run(flags, context) {
    const { runApiServer } = await import('./run.js');
    await runApiServer(flags, context);
  },
});
