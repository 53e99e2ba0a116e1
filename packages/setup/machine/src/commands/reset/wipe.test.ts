import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { StateDir } from '@flotilla/cluster';
import { keptVolumesOf } from '../../local/local-volumes.js';
import { wipe } from './wipe.js';

test('the kept volumes are not taken for absent if they cannot be examined', async (t) => {
  const state = new StateDir(mkdtempSync(join(tmpdir(), 'flotilla-')));
  t.after(() => rmSync(state.root, { recursive: true, force: true }));
  const kept = keptVolumesOf(state);
  mkdirSync(state.pki);
  symlinkSync(kept, kept);
  await assert.rejects(wipe(state, []), { code: 'ELOOP' });
  assert.deepEqual(readdirSync(state.root).sort(), ['kept-volumes', 'pki']);
  unlinkSync(kept);
  mkdirSync(kept);
  await wipe(state, []);
  assert.deepEqual(readdirSync(state.root), ['kept-volumes']);
});
