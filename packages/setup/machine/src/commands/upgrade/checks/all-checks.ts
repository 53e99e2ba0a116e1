import type { UpgradeCheck } from './check.js';
import { oldContainers, oldMachines } from './old-releases.js';
import { unfinishedOperation, unfinishedRestore } from './unfinished-work.js';

/** What `upgrade plan` and `upgrade apply` check on a machine that runs an earlier release, in the order of their output. */
export const upgradeChecks: readonly UpgradeCheck[] = [oldMachines, oldContainers, unfinishedOperation, unfinishedRestore];
