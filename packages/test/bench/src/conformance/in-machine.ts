/** The part of `pnpm conformance` that runs in the sandboxed machine. */
import { errorMessage } from '@flotilla/base';
import { startCluster } from './cluster.js';
import { Results } from './results.js';
import { runSpecs } from './run-specs.js';

const results = new Results(process.argv[3] ?? '');
const errors = await startCluster(results.plan(), results.directory)
  .then((cluster) => runSpecs(results, cluster))
  .catch((error: unknown) => [errorMessage(error)]);
// When this process exits, its sandbox is torn down, which stops the cluster.
process.stderr.write(errors.map((error) => `error: ${error}\n`).join(''), () => process.exit(errors.length === 0 ? 0 : 1));
