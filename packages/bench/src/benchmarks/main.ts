import { benchApiserver } from './apiserver/bench-apiserver.js';
import { benchChurn } from './churn.js';
import { benchCluster } from './cluster/bench-cluster.js';
import { benchDns } from './dns/bench-dns.js';
import { benchGateway } from './gateway/bench-gateway.js';
import { benchLimits } from './limits.js';
import { benchNetwork } from './network/bench-network.js';
import { benchNode } from './node/bench-node.js';
import { benchPage } from './page.js';
import { benchScheduler } from './scheduler/bench-scheduler.js';
import { benchStore } from './store/bench-store.js';
import { benchUp } from './up.js';
import { benchVersus } from './versus/bench-versus.js';

/** `pnpm bench NAME`: each prints a table; only `limits` fails on a slow result. */
const benches: Readonly<Record<string, (args: readonly string[]) => Promise<void> | void>> = {
  apiserver: benchApiserver,
  churn: benchChurn,
  cluster: benchCluster,
  node: benchNode,
  dns: benchDns,
  gateway: benchGateway,
  limits: benchLimits,
  network: benchNetwork,
  page: benchPage,
  scheduler: benchScheduler,
  store: benchStore,
  up: benchUp,
  versus: benchVersus,
};

const [name = '', ...args] = process.argv.slice(2);
const bench = benches[name];
if (bench === undefined) {
  console.error(`usage: pnpm bench <${Object.keys(benches).join('|')}>`);
  process.exit(1);
}
process.setMaxListeners(0); // every server of every round adds an exit handler
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1)); // exit handlers stop what was started
await bench(args);
