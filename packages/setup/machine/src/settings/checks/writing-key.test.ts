// @test bundle

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { StateDir } from '@flotilla/cluster';
import { saveMachine } from '../../local/configure-machine.js';
import { testMachine } from '../../testing/test-machine.js';
import { encryptionKey, refuseLostWritingKey } from './encryption.js';

test('a repeated init refuses a file without the writing key, unless the current file is lost', async (t) => {
  const state = new StateDir(mkdtempSync(join(tmpdir(), 'writing-key-')));
  t.after(() => rmSync(state.root, { recursive: true }));
  const fileWith = (...names: string[]) => {
    const path = join(state.root, names.join('-'));
    const keys = names.map((name) => ({ name, secret: Buffer.alloc(32, name).toString('base64') }));
    writeFileSync(path, JSON.stringify({ resources: [{ resources: ['secrets'], providers: [{ aescbc: { keys } }] }] }));
    return path;
  };
  const init = (value: string) => refuseLostWritingKey(state, [{ key: encryptionKey, value }]);
  const current = fileWith('old');
  saveMachine(state, testMachine('cp1', { [encryptionKey]: current }));

  await assert.rejects(init(fileWith('new')), /lacks the key aescbc:old/);
  await init(fileWith('new', 'old'));

  rmSync(current);
  await init(fileWith('new'));
});
