// @test bundle

import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { type SavedCluster, writePrivate } from '@flotilla/cluster';
import { keptVolumesOf } from '../../local/local-volumes.js';
import { fakeProgram } from '../../testing/fake-program.js';
import { savedControlPlane } from '../../testing/saved-control-plane.js';
import { resetSteps } from './reset.js';

for (const deletesVolumes of [undefined, true])
  test(`a reset ${deletesVolumes ? 'deletes every volume if it is told to' : 'keeps the volumes that have no copy'}`, async (t) => {
    t.mock.method(console, 'error', () => {});
    const state = savedControlPlane(t, { movedVolumes: { copied: 'n1' } });
    for (const name of ['copied', 'only']) writePrivate(join(state.data, 'kubelet/volumes', name, 'rows'), '');
    const steps = resetSteps(state, state.load(), () => {}, deletesVolumes);
    await steps.find(({ id }) => id === 'delete')?.run();
    assert.deepEqual(existsSync(state.root) && readdirSync(keptVolumesOf(state)), deletesVolumes ? false : ['only']);
  });

test('only a machine whose retirement is complete need not leave its cluster', async (t) => {
  const state = savedControlPlane(t);
  const saved = state.load()!;
  const hasLeft = (changes: object, specs = saved.specs) => {
    const changed = { ...saved, specs, machine: { ...saved.machine, ...changes } } as SavedCluster;
    return resetSteps(state, changed, () => {})[0]?.isDone?.();
  };
  assert.equal(hasLeft({ isRetired: true }, []), true);
  assert.equal(hasLeft({ isRetired: true }), false);
  assert.equal(hasLeft({ isRetired: true, successor: saved.machine?.host }, []), false);
  assert.equal(hasLeft({}, []), false);
  assert.equal(resetSteps(state, undefined, () => {})[0]?.isDone?.(), true);
});

test('a reset warns only if the rules of Services stay', (t) => {
  const lines: string[] = [];
  const statuses = [0, 1];
  fakeProgram(t, () => ({ status: statuses.shift(), stderr: 'no nft' }));
  const cleanup = resetSteps(savedControlPlane(t), undefined, (line) => lines.push(line)).find(({ id }) => id === 'cleanup');
  cleanup?.run();
  cleanup?.run();
  assert.match(lines.join('\n'), /^\[reset\] Removed rules.*\n\[reset\] Warning: failed to remove .*\(no nft\)/);
});
