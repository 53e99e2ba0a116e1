// @test tier=all bundle
// @test reads=packages/docs/reference/limits.md

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { fileLimits } from '@flotilla/system';
import { flotillaBundle } from '@flotilla/testing';

/** A command gets 20 s of CPU time, 512 MiB of heap, and 1.5 GiB with its buffers and what Node.js only reserves. */
const caps = 'ulimit -t 20 && export NODE_OPTIONS=--max-old-space-size=512 && ulimit -d 1572864';
const offline = {
  clusters: [{ name: 'c', cluster: { server: 'https://127.0.0.1:1' } }],
  contexts: [{ name: 'c', context: { cluster: 'c' } }],
};

/**
 * Runs a shell command that must fail, in a directory with the given files.
 * @param files the text of each file, or the size of an empty one
 */
async function failure(t: TestContext, command: string, files: Readonly<Record<string, string | number>> = {}): Promise<string> {
  const cwd = mkdtempSync(join(tmpdir(), 'flotilla-limits-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  const kubeconfig = JSON.stringify({ ...offline, 'current-context': 'c' });
  for (const [name, content] of Object.entries({ kubeconfig, ...files })) {
    writeFileSync(join(cwd, name), typeof content === 'string' ? content : '');
    if (typeof content === 'number') truncateSync(join(cwd, name), content);
  }

  const script = `${caps} && flotilla() { "$NODE" "$BUNDLE" "$@"; } && ${command}`;
  const env = { PATH: process.env['PATH'], HOME: cwd, KUBECONFIG: 'kubeconfig', NODE: process.execPath, BUNDLE: flotillaBundle };
  const { promise, resolve } = Promise.withResolvers<{ code: unknown; output: string }>();
  execFile('sh', ['-c', script], { cwd, env }, (error, stdout, stderr) =>
    resolve({ code: error?.code, output: stdout + stderr }),
  );
  const { code, output } = await promise;
  assert.equal(code, 1, output.slice(0, 2_000));
  return output;
}

test('the manual has the limit of each kind of file', () => {
  const page = readFileSync(new URL('../../docs/reference/limits.md', import.meta.url), 'utf8');
  const rows: Record<keyof typeof fileLimits, string> = {
    manifest: 'A manifest',
    keptManifest: 'A file in the',
    staticPod: 'A static pod',
    env: 'A `.env` file',
    configuration: 'A kubeconfig',
  };
  for (const [kind, { mebibytes }] of Object.entries(fileLimits))
    assert.match(page, new RegExp(`^\\| ${Reflect.get(rows, kind)}[^|]*\\| ${mebibytes} MiB \\|`, 'm'));
});

for (const [command, expected] of [
  ['flotilla apply -f huge', 'huge is larger than 64 MiB'],
  ['cat huge | flotilla apply -f -', 'standard input is larger than 64 MiB'],
  ['flotilla deploy -f . --secret app=huge', 'huge is larger than 4 MiB'],
  ['KUBECONFIG=huge flotilla get pods', 'huge is larger than 16 MiB'],
  ['flotilla change settings huge', 'huge is larger than 16 MiB'],
  ['flotilla create cluster -f huge', 'huge is larger than 16 MiB'],
  ['flotilla kubelet --config huge', 'huge is larger than 16 MiB'],
  ['flotilla loadbalancer --haproxy-config /dev/zero', '/dev/zero is larger than 16 MiB'],
] as const) {
  test(`"${command}" rejects 2 GiB by its size`, async (t) => {
    const output = await failure(t, command, { huge: 2 ** 31 });
    assert.ok(output.includes(expected), output);
  });
}

const aliases = Array.from({ length: 40 }, (_, i) => `a${i + 1}: &a${i + 1} [*a${i}, *a${i}]`);
for (const [what, text, expected] of [
  ['lines', () => `${'\n'.repeat(14e6)}[`, /limit of 2000000 lines/],
  ['YAML values', () => `[${'1,'.repeat(7e6)}]`, /limit of 2000000 keys and values/],
  ['JSON values', () => `{"a":[${'{},'.repeat(5e6)}{}]}`, /limit of 2000000 keys and values/],
  ['YAML documents', () => '---\n'.repeat(1e6), /limit of 100000 documents/],
  ['JSON documents', () => '{}'.repeat(1e6), /limit of 100000 documents/],
  ['levels', () => '['.repeat(1e6), /max depth of 512/],
  ['aliases', () => `a0: &a0 x\n${aliases.join('\n')}`, /excessive aliasing/],
  ['escaped quotes in an unclosed string', () => `{"${'\\"'.repeat(5e5)}`, /unexpected end/],
] as const) {
  test(`a manifest with too many ${what} is rejected`, async (t) => {
    assert.match(await failure(t, 'flotilla apply -f a.yaml', { 'a.yaml': text() }), expected);
  });
}

for (const [what, text] of [
  ['escaped quotes in an unclosed string', `{"${'\\"'.repeat(5e5)}`],
  ['unclosed comments', `{${'/* '.repeat(5e5)}`],
] as const) {
  test(`a JSON file with many ${what} is rejected in a deployed directory`, async (t) => {
    assert.match(await failure(t, 'flotilla deploy -f .', { 'a.json': text }), /error parsing .*a\.json/);
  });
}

for (const [what, text, expected] of [
  ['double each other', `A=x\n${'A=$A$A\n'.repeat(40)}`, /\.env, line 23: the variables expand to more than 4 MiB/],
  ['nest deeply', `A=${'${B:-'.repeat(100_000)}${'}'.repeat(100_000)}`, /\.env, line 1: .* more than 20 levels/],
] as const) {
  test(`a .env file whose variables ${what} is rejected`, async (t) => {
    assert.match(await failure(t, 'flotilla deploy -f . --secret app=.env', { '.env': text }), expected);
  });
}

function crd(spec: object): object {
  const schema = { openAPIV3Schema: { type: 'object', properties: { spec } } };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'steps.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { plural: 'steps', kind: 'Step' },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  };
}

const withRule = (rule: string) => crd({ type: 'object', default: {}, 'x-kubernetes-validations': [{ rule }] });
const listOf = (property: object) => ({ type: 'array', items: { type: 'object', properties: { inner: property } } });
const nestedDefaults = (levels: number): object =>
  levels === 0 ? { type: 'string' } : { ...listOf(nestedDefaults(levels - 1)), default: [{}, {}] };
const doubled = `[1]${'.map(x, [x, x])'.repeat(40)}`;
const longList = { apiVersion: 'example.com/v1', kind: 'Step', metadata: { name: 'a' }, spec: Array(20_000).fill({}) };

for (const [what, objects, expected] of [
  ['a rule whose types double', [withRule(`size([1]${'.map(x, {x: x})'.repeat(40)}) > 0`)], /more than 100 parts/],
  ['a rule whose values double', [withRule(`${doubled} == ${doubled}`)], /call cost exceeds limit/],
  ['defaults that double', [crd(nestedDefaults(40))], /default: .*must not exceed 3 MiB/],
  [
    'a long list whose items have a large default',
    [crd(listOf({ type: 'string', default: 'x'.repeat(100_000) })), longList],
    /defaults of CustomResourceDefinition steps.example.com would add more than 3 MiB/,
  ],
] as const) {
  test(`the API server rejects ${what}`, async (t) => {
    const files = { 'a.json': objects.map((object) => JSON.stringify(object)).join('\n') };
    assert.match(await failure(t, 'flotilla test-cluster --nodes 0 --stdin -f a.json </dev/null', files), expected);
  });
}
