// @test tier=all

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { directoryWith } from '@flotilla/deploy/testing';
import { fileRequires, program } from '@flotilla/testing';
import { type Setting, type Translated, translated } from '../testing/translated.ts';
import { readProject } from './read-project.ts';

const { test } = fileRequires(program('docker-compose'));

const file = `include: [more.yaml]
services:
  web:
    image: app:\${TAG:-latest}
    command: serve --token \${TOKEN:-none} $$LITERAL
    environment: ["URL=postgres://app:\${PASSWORD:-changeme}@db", PASSED, "LEVEL=\${LEVEL:-info}"]
    env_file: [web.env, { path: never.env, required: false }]
    ports: ["\${PORT:-8080}:80"]
    secrets: [key]
  worker: { image: app, profiles: [jobs], environment: { QUEUE: "\${QUEUE:-default}" } }
secrets: { key: { environment: KEY } }
`;
const files = {
  'compose.yaml': file,
  'more.yaml': `services: { api: { image: app, environment: { SALT: "\${SALT}" } } }`,
  'web.env': 'SMTP=secret\nOLD=1\n',
};
const values = { TAG: '2', TOKEN: 'abc', PASSWORD: 'real', PASSED: 'on', KEY: 'k', SALT: 's', QUEUE: 'mail', PORT: '81' };

async function release(t: TestContext, changes: object, setting: Setting & { files?: object; profile?: string[] } = {}) {
  const directory = directoryWith(t, { ...files, ...setting.files });
  const lines = Object.entries({ ...values, ...changes }).flatMap(([name, value]) =>
    value === undefined ? [] : `${name}=${value}\n`,
  );
  writeFileSync(join(directory, '.env'), lines.join(''));

  const loaded = await readProject({ filename: [join(directory, 'compose.yaml')], app: 'shop', profile: setting.profile ?? [] });
  const { project, unset, variables, uses } = loaded;
  const text = loaded.files.map((one) => one.text).join('\n');
  return translated(project.services, { project: { secrets: project.secrets }, text, unset, variables, uses, ...setting });
}

const lostIn = ({ refusals }: Translated) => /had a value.*--allow-unset (\S+)/.exec(refusals)?.[1] ?? refusals;
const ofRelease010 = ({ objects }: Translated) => ({
  live: JSON.parse(JSON.stringify(objects).replaceAll('flotilla.local/variables', 'other')),
});
const gone = { TAG: undefined, TOKEN: undefined, PASSWORD: 'changeme', PASSED: '', KEY: '', SALT: '' };
const emptied = { 'web.env': 'SMTP=\nOLD=1\n' };

test('a variable that is now unset, empty or at its default stops the release, also the first after 0.10', async (t) => {
  const after = await release(t, {});
  for (const live of [{}, ofRelease010(after)]) {
    const result = await release(t, gone, { after, files: emptied, ...live });
    assert.equal(lostIn(result), 'KEY,PASSED,PASSWORD,SALT,SMTP,TAG,TOKEN');
    assert.match(lostIn(await release(t, {}, { after, files: { 'web.env': '# none' }, ...live })), /\.\/web\.env$/);
  }

  const renamed = { 'compose.yaml': file.replace('web:', 'www:') };
  assert.equal(lostIn(await release(t, { PASSWORD: undefined }, { after, files: renamed })), 'PASSWORD');
  assert.equal(lostIn(await release(t, {}, { after, files: { 'compose.yaml': file.replace('{PASSWORD', '{PW') } })), 'PW');
});

test('the consent covers one release', async (t) => {
  const without = { PASSWORD: undefined };
  const agreed = await release(t, without, { after: await release(t, {}), flags: { allowUnset: ['PASSWORD'] } });
  assert.deepEqual([agreed.refusals, (await release(t, without, { after: agreed })).refusals], ['', '']);
  assert.equal(lostIn(await release(t, without, { after: await release(t, {}, { after: agreed }) })), 'PASSWORD');
});

test('other values, another default, a deleted line and a profile that is left out meet no question', async (t) => {
  const after = await release(t, {}, { profile: ['jobs'] });
  const edited = { 'compose.yaml': file.replace(':-info', ':-debug'), 'web.env': 'SMTP=new\n' };
  assert.equal(
    (await release(t, { PASSWORD: 'rotated', QUEUE: undefined, PORT: undefined }, { after, files: edited })).refusals,
    '',
  );
  assert.equal((await release(t, { PASSWORD: 'rotated' }, { after, ...ofRelease010(after) })).refusals, '');
});

test('a variable in an env_file counts, and so does a missing file that has only overridden values', async (t) => {
  const lines = `SMTP=changeme\nHOST=db\nDSN="\${HOST}:\${DB_KEY:-changeme}" # $NOTE\nQUOTED='\${SALT}'\n`;
  const both = { 'web.env': lines, 'never.env': 'SMTP=real\n' };
  const after = await release(t, { DB_KEY: 'real', NOTE: 'n' }, { files: both });
  for (const live of [{}, ofRelease010(after)]) {
    assert.equal(lostIn(await release(t, {}, { after, files: both, ...live })), 'DB_KEY');
    assert.equal(lostIn(await release(t, { DB_KEY: 'real' }, { after, files: { 'web.env': lines }, ...live })), './never.env');

    const moved = { ...both, 'web.env': lines.replace('HOST=db', 'HOST="p\\$Secret"') };
    assert.equal((await release(t, { DB_KEY: 'rotated' }, { after, files: moved, ...live })).refusals, '');
  }
});

const withWeb = (keys: string) => ({ 'compose.yaml': `services: { web: { image: app, expose: [80], ${keys} } }` });
const flags = { site: ['web=a.example'] };

test('a misspelled x-flotilla does not leave its site open', async (t) => {
  const { refusals } = await release(t, {}, { flags, files: withWeb('x-Flotila: { allow: 192.0.2.1 }, x-flags: { a: 1 }') });
  assert.equal(refusals, 'services.web.x-Flotila: is misspelled; write x-flotilla');
});

test('a password that Compose would cut at a $ is refused without its end, and passes in single quotes', async (t) => {
  const withPassword = (written: string, variables: object) =>
    release(t, variables, { flags, files: withWeb(`x-flotilla: { passwords: { staff: "${written}" } }, command: $OTHER`) });
  const isRefusal = ({ message }: Error) =>
    /passwords.staff would be cut short.*single quotes/.test(message) && !/sword1/.test(message);

  await assert.rejects(withPassword('$PW', { SHARED: 'pa$sword1', PW: '$SHARED' }), isRefusal);
  await assert.rejects(withPassword('pa$sword1', {}), isRefusal);
  const quoted = await withPassword('$PW', { PW: "'pa$sword1'" });
  assert.match(quoted.refusals, /^: these variables are not set: OTHER;[^\n]*$/);
});
