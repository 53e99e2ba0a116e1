import assert from 'node:assert/strict';
import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { errorMessage } from '@flotilla/base';
import { silentReporter, temporaryDirectory } from '../testing/fixtures.ts';
import { mockBucket, s3Error } from '../testing/mock-bucket.ts';
import { Repository } from './repository.ts';
import { isSameLocation, type RepositorySettings } from './repository-settings.ts';

/** How restic 0.14 fails for any unreadable config, and how 0.17 and later fail for a missing one. */
const failures = ['printf "Fatal: denied\\nIs there a repository at the following location?\\nx" >&2; exit 1', 'exit 10'];
const retrying = 'echo "Stat(<config/0>) returned error, retrying after 1s: refused" >&2; exec /bin/sleep 600';

/** @returns `created`, or the error */
async function ensure(t: TestContext, settings: RepositorySettings, failure = failures[0]): Promise<string> {
  const bin = temporaryDirectory(t);
  writeFileSync(join(bin, 'restic'), `#!/bin/sh\nif [ "$2" = init ]; then : >"$PATH/created"; exit; fi\n${failure}`, {
    mode: 0o755,
  });
  const error = await new Repository({ ...settings, PATH: bin }, silentReporter).ensure().catch(errorMessage);
  return existsSync(join(bin, 'created')) ? 'created' : String(error);
}

for (const [files, expected] of [
  [[], /^created$/],
  [['notes.txt', 'config.old', 'other/config', 'keys/', 'data/00/'], /^created$/],
  [['config'], /exists, but restic cat failed/],
  [['keys/1'], /but not its file "config"/],
  [['snapshots/1'], /but not its file "config"/],
  [['data/00/1'], /but not its file "config"/],
] as const)
  test(`a location with [${files}] that restic cannot open gives ${expected}`, async (t) => {
    const directory = temporaryDirectory(t);
    const bucket = await mockBucket(t, 'bucket/a%20b//c/');
    bucket.objects.set('config', Buffer.of(0));
    for (const file of files) {
      bucket.objects.set(`a b/c/${file}`, Buffer.of(0));
      mkdirSync(join(directory, dirname(`${file}.`)), { recursive: true });
      if (!file.endsWith('/')) writeFileSync(join(directory, file), '');
    }

    for (const failure of failures)
      for (const settings of [bucket.settings, { RESTIC_REPOSITORY: directory }])
        assert.match(await ensure(t, settings, failure), expected);
  });

test('a missing directory is created, but not one that cannot be read', async (t) => {
  const directory = temporaryDirectory(t);
  symlinkSync('loop', join(directory, 'loop'));
  assert.equal(await ensure(t, { RESTIC_REPOSITORY: join(directory, 'missing') }), 'created');
  assert.match(await ensure(t, { RESTIC_REPOSITORY: join(directory, 'loop') }, 'exit 10'), /^cannot read .*ELOOP/);
});

test('only a whole listing or a missing bucket proves that a bucket has no repository', async (t) => {
  const { settings, overrides } = await mockBucket(t);
  for (const [reply, expected] of [
    [s3Error(404, 'NoSuchBucket'), /^created$/],
    [s3Error(403, 'AccessDenied'), /^cannot read .*403, AccessDenied; check the access key/],
    [s3Error(503, 'SlowDown'), /^cannot read .*503, SlowDown/],
    [[404, 'not found'], /^cannot read .*404/],
    [[200, '<html>Sign in</html>'], /^cannot read .*no listing/],
    [[200, '<ListBucketResult><Contents>'], /^cannot read .*no listing/],
    [[200, '<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>'], /has files of a repository/],
  ] as const) {
    overrides.list = reply;
    assert.match(await ensure(t, settings, 'exit 10'), expected);
  }
});

test('wrong credentials are named first, without waiting for the retries of restic', { timeout: 30_000 }, async (t) => {
  const { settings, overrides } = await mockBucket(t);
  for (const [code, expected] of [
    ['InvalidAccessKeyId', /^the access key is wrong/],
    ['SignatureDoesNotMatch', /^the secret key is wrong/],
    ['ExpiredToken', /^the session token is wrong or has expired/],
  ] as const) {
    overrides.list = s3Error(403, code);
    for (const failure of [retrying, 'exit 1']) assert.match(await ensure(t, settings, failure), expected);
  }
});

test('the status 401, as from R2, names the variables to correct', { timeout: 30_000 }, async (t) => {
  const { settings, overrides } = await mockBucket(t);
  overrides.list = s3Error(401, 'Unauthorized');
  assert.match(await ensure(t, settings, 'exit 1'), /^the access key is wrong.*AWS_ACCESS_KEY_ID.*401, Unauthorized/);
});

test("a listing is signed for the bucket's region", async (t) => {
  const { settings, overrides, authorizations } = await mockBucket(t);
  const region = async (more = {}) => {
    await ensure(t, { ...settings, ...more });
    return authorizations.at(-1)?.split('/')[2];
  };
  assert.equal(await region(), 'us-east-1');
  overrides.location = [200, '<LocationConstraint xmlns="x">north</LocationConstraint>'];
  assert.equal(await region(), 'north');
  overrides.location = [400, '<Error><Code>AuthorizationHeaderMalformed</Code><Region>south</Region></Error>'];
  assert.equal(await region(), 'south');
  assert.equal(await region({ AWS_DEFAULT_REGION: 'west' }), 'west');
});

test('a location is the same however it is spelled', () => {
  const isSame = (other: string) => isSameLocation({ RESTIC_REPOSITORY: 's3:https://s3.test/b/p' }, { RESTIC_REPOSITORY: other });
  assert.deepEqual(['s3:https://S3.test:443/b/p/', 's3:http://s3.test/b/./%70'].map(isSame), [true, true]);
  assert.deepEqual(['s3:https://s3.test/b', 's3:https://s3.test/b/P', '/b/p'].map(isSame), [false, false, false]);
});
