import { Command } from 'commander';
import { runProgram } from '../support/cleanup.js';
import { benchApiserver } from './apiserver/bench-apiserver.js';
import { benchBackupPauses } from './backup-pauses.js';
import { benchChurn } from './churn.js';
import { benchCluster } from './cluster/bench-cluster.js';
import { benchCompose } from './compose.js';
import { benchComposeFile } from './compose-file.js';
import { benchDeploy } from './deploy.js';
import { benchDistantCluster } from './distance/bench-distant-cluster.js';
import { benchDistantTransfers } from './distance/bench-distant-transfers.js';
import { benchDns } from './dns/bench-dns.js';
import { benchGateway } from './gateway/bench-gateway.js';
import { benchGrowth } from './growth/bench-growth.js';
import { benchHousekeeping } from './housekeeping/bench-housekeeping.js';
import { benchIdleMachine } from './idle-machine.js';
import { benchInterfaces } from './interfaces/bench-interfaces.js';
import { benchLeaks } from './leaks.js';
import { benchLimits } from './limits.js';
import { benchNetwork } from './network/bench-network.js';
import { benchIdleNode } from './node/bench-idle-node.js';
import { benchNode } from './node/bench-node.js';
import { benchPage } from './page.js';
import { benchScheduler } from './scheduler/bench-scheduler.js';
import { benchStore } from './store/bench-store.js';
import { benchUp } from './up.js';
import { benchVersus } from './versus/bench-versus.js';
import { benchVisitors } from './visitors/bench-visitors.js';
import { benchWaiting } from './waiting.js';
import { benchWireguard } from './wireguard.js';

const benchmarks = [
  benchApiserver,
  benchBackupPauses,
  benchChurn,
  benchCluster,
  benchCompose,
  benchDeploy,
  benchComposeFile,
  benchDistantCluster,
  benchDistantTransfers,
  benchDns,
  benchGateway,
  benchGrowth,
  benchHousekeeping,
  benchIdleMachine,
  benchIdleNode,
  benchInterfaces,
  benchLeaks,
  benchLimits,
  benchNetwork,
  benchNode,
  benchPage,
  benchScheduler,
  benchStore,
  benchUp,
  benchVersus,
  benchVisitors,
  benchWaiting,
  benchWireguard,
];

const program = new Command('pnpm bench').description('Each benchmark prints a table; only "limits" fails on a slow result.');
for (const benchmark of benchmarks) program.addCommand(benchmark);
await runProgram(() => program.parseAsync());
