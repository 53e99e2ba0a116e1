import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { flotillaBundle as bundle } from '@flotilla/testing';
import { daemonNames } from './daemons.js';

const run = (...args: readonly string[]) => promisify(execFile)(process.execPath, [bundle, ...args]);

for (const name of daemonNames) {
  test(`the bundle runs the ${name} daemon`, async () => {
    const { stdout } = await run(name, '--help');
    assert.match(stdout, new RegExp(`^Usage: flotilla ${name} `));
  });
}

test('the bundle includes the modules that daemons load lazily', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'flotilla-bundle-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'config.yaml');
  writeFileSync(path, 'nonsense: 1\n');
  await assert.rejects(run('loadbalancer', '--config', path), /config\.yaml: unknown field "nonsense"/);
  const kinds = [
    ['scheduler', 'kubescheduler.config.k8s.io/v1', 'KubeSchedulerConfiguration'],
    ['kubelet', 'kubelet.config.k8s.io/v1beta1', 'KubeletConfiguration'],
  ] as const;
  for (const [name, apiVersion, kind] of kinds) {
    writeFileSync(path, `apiVersion: ${apiVersion}\nkind: ${kind}\nnonsense: 1\n`);
    await assert.rejects(run(name, '--config', path), /nonsense/);
  }
});

test("a bundled daemon does not load the modules behind Node.js' lazy exports", async () => {
  const report = 'data:text/javascript,process.on("exit", () => console.error(process.moduleLoadList.join()))';
  const { stderr } = await promisify(execFile)(process.execPath, ['--import', report, bundle, 'store', '--help']);
  assert.match(stderr, /NativeModule http,/);
  assert.doesNotMatch(stderr, /internal\/(deps\/undici|crypto\/webcrypto)/);
});

test('a daemon with a small young generation keeps that limit, and V8 still accepts cached code', async () => {
  const report =
    'data:text/javascript,import v8 from "node:v8"; process.on("exit", () => console.error(v8.cachedDataVersionTag(), v8.getHeapStatistics().heap_size_limit))';
  const probe = async (...args: readonly string[]) =>
    (await promisify(execFile)(process.execPath, ['--import', report, ...args])).stderr.split(' ').map(Number);
  const [defaultTag, defaultLimit] = await probe('--input-type=module', '--eval=0');
  const [tag, limit] = await probe('--max-semi-space-size=2', bundle, 'proxy', '--help');
  assert.equal(tag, defaultTag);
  assert.ok(limit! < defaultLimit!);
});

/** The source files behind a bundled daemon and the chunks that it imports statically. */
function sourcesOf(daemon: string): string {
  const read = (file: string) => readFileSync(join(dirname(bundle), file), 'utf8');
  const files = new Set([`${daemon}.js`]);
  for (const file of files) for (const [chunk] of read(file).matchAll(/chunk-\w{8}\.js/g)) files.add(chunk);
  return [...files].flatMap((file) => JSON.parse(read(`${file}.map`)).sources).join('\n');
}

for (const name of ['scheduler', 'controller-manager', 'metrics'])
  test(`the bundled ${name} omits the unused parts of its libraries`, () => {
    const sources = sourcesOf(name);
    assert.match(sources, /\/undici\//);
    assert.match(sources, /\/prom-client\//);
    assert.equal(sources.match(/.*\/((undici|prom-client)\/index\.js|re2js\/|ajv\/).*/g), null);
  });
