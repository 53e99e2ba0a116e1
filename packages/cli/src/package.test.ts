import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { checkoutRoot } from '@flotilla/cluster';
import { longRun, requires } from '@flotilla/testing';

const bundle = join(checkoutRoot, 'packages/cli/bundle');

test('the package contains every file that the bundle references, and needs no node_modules', requires(longRun), async () => {
  const { stdout } = await promisify(execFile)('npm', ['pack', '--dry-run', '--ignore-scripts', '--json'], { cwd: checkoutRoot });
  const [{ files }] = JSON.parse(stdout) as [{ readonly files: readonly { readonly path: string }[] }];
  const packed = files.map(({ path }) => path);
  const scripts = readdirSync(bundle).filter((name) => name.endsWith('.js'));
  // Remove whitespace and backslash line continuations, because the bundler wraps lines anywhere, even inside strings.
  const texts = scripts.map((name) => readFileSync(join(bundle, name), 'utf8').replace(/\\\n|\s/g, ''));
  // Matches the bundle's references to package files: `new URL("<file>", new URL("<original module>", import.meta.url).href)`.
  const named = /newURL\([`"]([^`"$]+)[^,]*,newURL\("(\.\.[^"]+)",import\.meta\.url\)/g;
  const wanted = texts.flatMap((text) =>
    [...text.matchAll(named)].map(([, path = '', from = '']) => relative(checkoutRoot, resolve(bundle, dirname(from), path))),
  );
  assert.ok(
    wanted.includes('packages/node/runtimes/launch') && wanted.includes('packages/lib/store-client/proto'),
    wanted.join(),
  );
  for (const folder of wanted)
    assert.ok(
      packed.some((path) => path.startsWith(`${folder}/`)),
      folder,
    );
  for (const name of [...scripts, 'native/classic-level/index.cjs', 'native/node-pty/index.cjs'])
    assert.ok(packed.includes(`packages/cli/bundle/${name}`), name);
  for (const addon of ['classic-level', 'koffi', 'node-pty'])
    for (const architecture of ['x64', 'arm64'])
      assert.match(packed.join('\n'), new RegExp(`/native/${addon}/.*linux-${architecture}/.*\\.node$`, 'm'));
  for (const folder of ['addons/dns', 'addons/metrics', 'addons/gateway', 'control-plane/controller-manager', 'setup/machine'])
    assert.ok(
      packed.some((path) => path.startsWith(`packages/${folder}/manifests/`)),
      folder,
    );
  assert.equal(packed.filter((path) => path.endsWith('.map') || path.includes('node_modules')).length, 0);
});
