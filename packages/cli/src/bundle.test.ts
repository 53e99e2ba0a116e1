// @test tier=all bundle

import assert from 'node:assert/strict';
import { isAscii } from 'node:buffer';
import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { flotillaBundle as bundle } from '@flotilla/testing';
import { daemonNames } from './daemons.ts';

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

const folder = dirname(bundle);
const read = (file: string) => readFileSync(resolve(folder, file), 'utf8');
const sourcesOf = (files: Iterable<string>): string[] =>
  [...files].filter((file) => existsSync(join(folder, `${file}.map`))).flatMap((file) => JSON.parse(read(`${file}.map`)).sources);

/** The sources of the chunks that are loaded when the process exits, one per line. */
async function loadedSources(...args: readonly string[]): Promise<string> {
  const script = `process.on('exit', () => console.error(Object.keys(require.cache).join('\\n'))); require(process.argv[1])`;
  const { stderr } = await promisify(execFile)(process.execPath, ['--eval', script, ...args]);
  return sourcesOf(stderr.split('\n').map((path) => basename(path))).join('\n');
}

const largeLibraries = /.*\/(re2js|ajv|undici|ws)\/.*/g;

for (const name of ['scheduler', 'controller-manager', 'metrics', 'proxy'])
  test(`the bundled ${name} loads no large library that it does not use`, async () => {
    const sources = await loadedSources(join(folder, name));
    assert.match(sources, /\/lib\/api\/src\//);
    assert.equal(sources.match(largeLibraries), null);
  });

for (const command of ['get', 'logs', 'delete'])
  test(`flotilla ${command} loads no large library that it does not use`, async () => {
    const sources = await loadedSources(bundle, command, '--help');
    assert.ok(sources.includes(`/commands/${command}/index.ts`));
    assert.equal(sources.match(largeLibraries), null);
  });

test("the supervisor loads neither undici nor the API server's validation", async () => {
  assert.doesNotMatch(await loadedSources(bundle, 'supervise', '--help'), /\/(undici|re2js)\//);
});

test('the bundle is ASCII, which V8 stores with one byte per character', () => {
  const { mtimeMs } = statSync(bundle);
  // Files of an earlier build stay while a process runs from the bundle.
  const files = readdirSync(folder).filter((file) => file.endsWith('.js') && statSync(join(folder, file)).mtimeMs >= mtimeMs);
  assert.deepEqual(
    files.filter((file) => !isAscii(readFileSync(join(folder, file)))),
    [],
  );
});

test('each cipher is in one chunk with the helpers of its inner loop', () => {
  const chunks = readdirSync(folder).map((file) => sourcesOf([file]).join('\n'));
  const withCiphers = chunks.filter((sources) => /@noble\/ciphers\/(salsa|chacha)\.js/.test(sources));
  assert.notEqual(withCiphers.length, 0);
  for (const sources of withCiphers) assert.match(sources, /@noble\/ciphers\/_arx\.js/);
});

test('bundled modules use their own URL only to find a helper script that the bundle has', () => {
  const files = readdirSync(folder);
  const sources = sourcesOf(files).filter((path) => /^(?!.*node_modules).*\.ts$/.test(path) && existsSync(resolve(folder, path)));
  const helper = /helperProgram\('([\w-]+)', import\.meta\.url\)/g;
  const withoutHelpers = (path: string) => read(path).replace(helper, (all, name) => (files.includes(`${name}.js`) ? '' : all));
  const others = new Set(sources.filter((path) => withoutHelpers(path).includes('import.meta')).map((path) => basename(path)));
  assert.deepEqual([...others].sort(), ['checkout-root.ts', 'code-caches.ts'], 'find data files from checkoutRoot');
});
