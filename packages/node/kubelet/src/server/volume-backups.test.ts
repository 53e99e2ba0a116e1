import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { ManualClock, silentLogger } from '@flotilla/base';
import { createApp, rejectionCode } from '@flotilla/http/server';
import { BackupHolds } from '../backup/backup-holds.js';
import { packVolume } from '../backup/tar.js';
import { addVolumeBackupRoutes } from './volume-backups.js';

test('copies and restores volumes by name, and rejects paths', async (t) => {
  const rootDir = mkdtempSync(join(tmpdir(), 'flotilla-routes-'));
  mkdirSync(join(rootDir, 'volumes/old'), { recursive: true });
  writeFileSync(join(rootDir, 'volumes/old/file'), 'content');
  const app = createApp(createServer(), {
    onRequest: () => {},
    onError: (error, _request, reply) => void reply.code(rejectionCode(error) ?? 500).send(String(error)),
  });
  t.after(() => app.close().then(() => rmSync(rootDir, { recursive: true })));
  addVolumeBackupRoutes(app, {
    rootDir,
    runtime: {} as never, // The runtime is never called, because no pod runs in this test.
    holds: new BackupHolds(),
    claims: { locals: () => [] },
    clock: new ManualClock(),
    log: silentLogger,
    pods: () => [],
  });
  const post = (url: string, payload: object, type = 'application/json') =>
    app.inject({ method: 'POST', url, payload, headers: { 'content-type': type } });

  assert.equal((await post('/volumeBackups/plan', [{ name: 'old' }])).body, '[["old"]]');
  assert.match((await post('/volumeBackups/copy', [{ name: 'old' }])).body, /content/);
  const archive = await buffer(packVolume(join(rootDir, 'volumes/old'), false).stdout);
  await post('/volumeRestores/new/begin', { sha256: createHash('sha256').update(archive).digest('hex') });
  await post('/volumeRestores/new/append', archive, 'application/octet-stream');
  const { path } = (await post('/volumeRestores/new/commit', {})).json();
  assert.equal(readFileSync(join(path, 'file'), 'utf8'), 'content');

  assert.equal((await post('/volumeBackups/copy', [{ name: '..' }])).statusCode, 400);
  assert.equal((await post('/volumeRestores/..%2fpods/begin', { sha256: '' })).statusCode, 400);
});
