import assert from 'node:assert/strict';
import type { SystemdHost } from '../../../systemd/host.ts';
import { line, span, withRepository } from '../../../systemd/recipes/owner.ts';
import type { Turn } from '../site.ts';
import { perform, undisturbed } from '../terminal.ts';
import { backupEveryMinutes } from '../time.ts';

/** A step can make a backup partial, and a restored cluster waits one interval. */
const backupAgeMsMax = 4 * backupEveryMinutes * 60_000;

export async function backUp(turn: Turn): Promise<void> {
  await perform(turn, withRepository(turn.cluster, line('operate/backup', 'list --repository').replace('list', 'create')));
}

/** A machine that is lost for good while it deletes old backups leaves a lock, which would stop backups for 30 minutes. */
export async function removeLockOf(turn: Turn, lost: readonly SystemdHost[]): Promise<void> {
  const unlock = span('reference/backup', 'unlock --remove-all');
  const restic = unlock.replace('unlock --remove-all', '--no-cache --no-lock --quiet');
  // A running backup may remove its lock after the listing.
  const script = `r() { ${restic} "$@"; }; ids=$(r list locks); for id in $ids; do r cat lock $id || true; done`;
  const locks = await turn.cluster.inRootShell(withRepository(turn.cluster, script));

  const holder = /"exclusive": true,\s+"hostname": "(.*?)"/.exec(locks)?.[1];
  if (lost.some(({ name }) => name === holder))
    await undisturbed(turn, () => perform(turn, withRepository(turn.cluster, unlock)));
}

export async function lastCompleteBackup(turn: Turn): Promise<{ readonly id: string; readonly atMs: number }> {
  const table = await turn.cluster.inRootShell(withRepository(turn.cluster, line('operate/backup', 'list --repository')));
  turn.site.transcribe(table);
  const backups = [...table.matchAll(/^(\w+) +(\S+Z) .*\bcomplete/gim)].map(([, id = '', time = '']) => ({
    id,
    atMs: Date.parse(time),
  }));
  const [last] = backups.toSorted((a, b) => b.atMs - a.atMs);

  assert.ok(last !== undefined, `the repository has no complete backup:\n${table}`);
  assert.ok(Date.now() - last.atMs < backupAgeMsMax, `the schedule has stopped:\n${table}`);
  return last;
}
