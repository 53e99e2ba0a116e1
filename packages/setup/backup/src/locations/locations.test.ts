import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { failing, silentReporter, temporaryDirectory, writing } from '../testing/fixtures.js';
import { fileDestination } from './files.js';
import { repositorySettings } from './repository-settings.js';

test('a backup file is private, and a failed backup keeps the previous file', async (t) => {
  const directory = temporaryDirectory(t);
  const path = join(directory, 'backup');
  await fileDestination(path, silentReporter).save(writing('whole'), '');
  await assert.rejects(fileDestination(path, silentReporter).save(failing, ''), /node lost/);
  assert.deepEqual(
    [readdirSync(directory), readFileSync(path, 'utf8'), statSync(path).mode & 0o777],
    [['backup'], 'whole', 0o600],
  );
});

test('partial backups keep the complete file that they replace, until another complete one follows', async (t) => {
  const directory = temporaryDirectory(t);
  const destination = fileDestination(join(directory, 'backup'), silentReporter);
  const contents = () => readdirSync(directory).map((name) => `${name}: ${readFileSync(join(directory, name))}`);
  await destination.save(writing('complete'), '');
  for (const text of ['first', 'second']) await destination.save(writing(text, [{ kind: 'error', message: '' }]), '');
  assert.deepEqual(contents(), ['backup: second', 'backup.before-partial: complete']);
  await destination.save(writing('next', [{ kind: 'warning', message: '' }]), '');
  assert.deepEqual(contents(), ['backup: next']);
});

test('a backup deletes the temporary file of a killed one, but not of a running one', async (t) => {
  const directory = temporaryDirectory(t);
  const kept = ['backup', 'backup.1.partial', 'other.99999999.partial'];
  for (const name of [...kept, 'backup.99999999.partial']) writeFileSync(join(directory, name), '');
  await fileDestination(join(directory, 'backup'), silentReporter).save(writing('whole'), '');
  assert.deepEqual(readdirSync(directory), kept);
});

test("a backup keeps the temporary file of another user's process that /proc hides", async (t) => {
  const directory = temporaryDirectory(t);
  writeFileSync(join(directory, 'backup.99999999.partial'), '');
  t.mock.method(process, 'kill', () => {
    throw Object.assign(new Error('kill EPERM'), { code: 'EPERM' });
  });
  await fileDestination(join(directory, 'backup'), silentReporter).save(writing('whole'), '');
  assert.deepEqual(readdirSync(directory), ['backup', 'backup.99999999.partial']);
});

test('a repository needs a password, and S3 an explicit endpoint and credentials', () => {
  const environment = { RESTIC_PASSWORD: 'secret' };
  assert.throws(() => repositorySettings('/backups', undefined, {}), /needs a password/);
  assert.throws(() => repositorySettings('s3:https://s3.test/bucket', undefined, environment), /S3 needs credentials/);
  for (const location of ['', 's3://bucket', 's3:https://s3.test', 'sftp:host:/path'])
    assert.throws(() => repositorySettings(location, undefined, environment), /must be a directory or s3/);
});
