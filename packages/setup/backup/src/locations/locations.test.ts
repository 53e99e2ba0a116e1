import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { longRun, program, releaseRun, requires } from '@flotilla/testing';
import type { Sink } from '../archive/archive-writer.js';
import { temporaryDirectory } from '../testing/fixtures.js';
import { fileDestination } from './files.js';
import { Repository } from './repository.js';
import { repositorySettings } from './repository-settings.js';

const writing = (content: string) => (sink: Sink) => sink(Buffer.from(content));
const failing = (sink: Sink) => sink(Buffer.from('half')).then(() => Promise.reject(new Error('node lost')));

test('a backup file is private, and a failed backup keeps the previous file', async (t) => {
  const directory = temporaryDirectory(t);
  const path = join(directory, 'backup');
  await fileDestination(path).save(writing('whole'), '');
  await assert.rejects(fileDestination(path).save(failing, ''), /node lost/);
  assert.deepEqual(
    [readdirSync(directory), readFileSync(path, 'utf8'), statSync(path).mode & 0o777],
    [['backup'], 'whole', 0o600],
  );
});

test('a repository needs a password, and S3 an explicit endpoint and credentials', () => {
  const environment = { RESTIC_PASSWORD: 'secret' };
  assert.throws(() => repositorySettings('/backups', undefined, {}), /needs a password/);
  assert.throws(() => repositorySettings('s3:https://s3.test/bucket', undefined, environment), /S3 needs credentials/);
  for (const location of ['', 's3://bucket', 's3:https://s3.test', 'sftp:host:/path'])
    assert.throws(() => repositorySettings(location, undefined, environment), /must be a directory or s3/);
});

// This test is slow, because each restic call spends half a second of CPU time on key derivation.
test(
  "retention ignores interrupted backups and other clusters' backups",
  requires(longRun, releaseRun, program('restic')),
  async (t) => {
    const settings = repositorySettings(temporaryDirectory(t), undefined, { RESTIC_PASSWORD: 'secret' });
    const restic = (...args: string[]) =>
      execFileSync('restic', ['--no-cache', ...args], { env: { ...process.env, ...settings }, input: 'half' });
    const repository = new Repository(settings);
    await repository.ensure();
    await repository.save(writing('foreign'), 'other');
    await repository.save(writing('old'), 'own');
    await repository.save(writing('new'), 'own');
    await assert.rejects(repository.save(failing, 'own'), /node lost/);
    // Create the partial snapshot that a killed backup would leave.
    restic('backup', '--stdin', '--host=own', '--tag=flotilla-partial');
    await repository.retain('own', 1);
    const contents: string[] = [];
    for (const { id } of await repository.list()) contents.push(await text(repository.read(id)));
    assert.deepEqual(contents, ['foreign', 'new']);
    await assert.rejects(text(repository.read('latest')), /several backups or clusters/);
    await assert.rejects(new Repository({ ...settings, RESTIC_PASSWORD: 'guess' }).ensure(), /wrong password/);
  },
);
