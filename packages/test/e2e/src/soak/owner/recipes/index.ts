import type { Turn } from '../site.js';
import type { RecipeName } from '../steps.js';
import { changeEndpoint, changeSetting } from './changes.js';
import { addUser, rotateCas, rotateKeys } from './credentials.js';
import { addMachine, patch, recoverQuorum, replace, retire, upgrade } from './machines.js';
import { breakRelease, deploy, deployCompose, rollBack, setVariable } from './releases.js';
import { restoreCluster, restoreNamespace } from './restores.js';

/** Each recipe takes its commands from the manual, and leaves at least three running machines. */
export const recipes: Readonly<Record<RecipeName, (turn: Turn) => Promise<void>>> = {
  deploy,
  'break-release': breakRelease,
  'roll-back': rollBack,
  'set-variable': setVariable,
  'deploy-compose': deployCompose,
  'change-setting': changeSetting,
  'add-user': addUser,
  patch,
  upgrade,
  'add-machine': addMachine,
  retire,
  replace,
  'restore-namespace': restoreNamespace,
  'restore-cluster': restoreCluster,
  'recover-quorum': recoverQuorum,
  'rotate-keys': rotateKeys,
  'rotate-cas': rotateCas,
  'change-endpoint': changeEndpoint,
};
