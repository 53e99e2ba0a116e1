import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { ManualClock, silentLogger } from '@flotilla/base';
import { ManifestDirectory } from './manifest-directory.js';

test('a static pod in Windows-1252 is rejected, and the cause is logged once', (t) => {
  const path = mkdtempSync(join(tmpdir(), 'flotilla-static-'));
  t.after(() => rmSync(path, { recursive: true }));
  const pod = 'kind: Pod\nmetadata: {name: web}\nspec: {containers: [{name: main, image: x, args: [café]}]}';
  writeFileSync(join(path, 'web.yaml'), Buffer.from(pod, 'latin1'));
  const logged: unknown[] = [];
  const record = (fields: unknown) => void logged.push(fields);
  const log = { ...silentLogger, warn: record, error: record };
  const directory = new ManifestDirectory({ path, nodeName: 'n', everyMs: 1_000, clock: new ManualClock(), log });
  directory.read();
  assert.equal(directory.read().length, 0);
  assert.match(directory.invalidFiles().join(), /web\.yaml,.*Windows-1252/);
  assert.equal(JSON.stringify(logged).match(/Windows-1252/g)?.length, 1);
});
