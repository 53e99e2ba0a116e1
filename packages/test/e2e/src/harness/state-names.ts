import assert from 'node:assert/strict';
import { relative } from 'node:path';
import { surveyState } from '@flotilla/cluster';

/**
 * What an owner, or a test in that role, puts into a state directory. `kubelet` is the default directory of a kubelet that is
 * started by hand. Volumes are told apart by more than a list.
 */
const ownersNames =
  /^(manifests|kubelet|filler|kubectl-cache|data\/kubelet[^/]*\/(config\.json|seccomp|volumes\/.*))$|(^|\/)(lost\+found|notes)$/;

/** The entries of a state directory that `flotilla reset` would leave on a disk of the owner's. */
export function unknownNames(root: string): readonly string[] {
  const foreign = surveyState({ root }, { assumesShared: true }).filter(({ kind }) => kind === 'foreign');
  return foreign.map(({ path }) => relative(root, path)).filter((name) => !ownersNames.test(name));
}

export function assertNoUnknownNames(names: readonly string[]): void {
  const fix = 'add what Flotilla creates to packages/setup/cluster/src/disks/layout.ts, and what a test does to state-names.ts';
  assert.equal(names.length, 0, `a reset would leave ${names.join(', ')} on a disk of the owner's; ${fix}`);
}
