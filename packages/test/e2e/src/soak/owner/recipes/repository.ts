import assert from 'node:assert/strict';
import { line, withRepository } from '../../../systemd/recipes/owner.js';
import type { Turn } from '../site.js';
import { perform } from '../terminal.js';
import { backupEveryMinutes } from '../time.js';

/** A step can make a backup partial, and a restored cluster waits one interval. */
const backupAgeMsMax = 4 * backupEveryMinutes * 60_000;

export async function backUp(turn: Turn): Promise<void> {
  await perform(turn, withRepository(turn.cluster, line('operate/backup', 'list --repository').replace('list', 'create')));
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
