import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { readInput } from './read-input.js';

const compose = 'services: { web: { image: app } }';
const app = '{ apiVersion: v1, kind: ConfigMap, metadata: { name: app } }';

function directoryWith(t: TestContext, files: Readonly<Record<string, string | Buffer>>): string {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-deploy-'));
  t.after(() => rmSync(directory, { recursive: true }));
  for (const [name, content] of Object.entries(files)) writeFileSync(join(directory, name), content);
  return directory;
}

test('a Compose file is explained when it is named, or is all that a directory has', (t) => {
  const explanation = /compose.yaml is a Docker Compose file.*first-application/;
  const both = directoryWith(t, { 'compose.yaml': compose, 'app.yaml': app });
  assert.throws(() => readInput({ filename: [join(both, 'app.yaml'), join(both, 'compose.yaml')] }), explanation);
  assert.throws(() => readInput({ filename: [directoryWith(t, { 'compose.yaml': compose })] }), explanation);
});

test('a Compose file beside manifests is skipped with a warning', (t) => {
  const { mock } = t.mock.method(console, 'error', () => {});
  const { manifests } = readInput({ filename: [directoryWith(t, { 'compose.yaml': compose, 'app.yaml': app })] });
  assert.equal(manifests.length, 1);
  assert.match(String(mock.calls[0]?.arguments[0]), /^Warning: skipping .*compose.yaml/);
});

for (const encoding of ['utf8', 'utf16le'] as const) {
  test(`a .env file may be ${encoding} with a byte order mark and CRLF`, (t) => {
    const directory = directoryWith(t, { 'app.yaml': app, '.env': Buffer.from('\ufeffA=é\r\nB=2\r\n', encoding) });
    const [secret] = readInput({ filename: [directory], secret: [`app=${join(directory, '.env')}`] }).envSecrets;
    assert.deepEqual([secret?.name, Object.fromEntries(secret?.values ?? [])], ['app', { A: 'é', B: '2' }]);
  });
}

test('--secret needs a name, and a file with variables', (t) => {
  const empty = join(directoryWith(t, { '.env': '# none' }), '.env');
  assert.throws(() => readInput({ filename: [], secret: [`app=${empty}`] }), /has no variables/);
  assert.throws(() => readInput({ filename: [], secret: ['.env'] }), /as in --secret myapp=.env$/);
  assert.throws(() => readInput({ filename: [], secret: ['app=/nonexistent'] }), /cannot read \/nonexistent/);
});

for (const [value, first] of [
  ['!horse$1', '!'],
  ['!correct horse', '!'],
  ['! horse', '!'],
  ['!!horse', '!'],
  ['[!horse &name a, *name]', '!'],
  ['&horse', '&'],
  ['"!horse"', undefined],
  ['!!str horse', undefined],
  ['&name horse', undefined],
  ['horse&!', undefined],
  ['', undefined],
  ['# &horse', undefined],
] as const)
  test(`the value ${value || 'that is missing'} gets ${first ? 'a warning that does not print it' : 'no warning'}`, (t) => {
    const { mock } = t.mock.method(console, 'error', () => {});
    const secret = `${app}\n---\napiVersion: v1\nkind: Secret\nstringData:\n  PASSWORD: ${value}\nmetadata: { name: app }\n`;
    readInput({ filename: [directoryWith(t, { 'app.yaml': secret })] });

    const warnings = mock.calls.map((call) => String(call.arguments[0]).replace(/^.*app\.yaml: /, ''));
    const expected = `line 6: YAML drops a value's first word if it begins with "${first}"; put the value in quotes`;
    assert.deepEqual(warnings, first ? [expected] : []);
  });
