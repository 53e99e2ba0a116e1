// @test tier=all bundle
// @test reads=packages/docs/reference/support.md

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { checkoutRoot } from '@flotilla/cluster';
import { Command } from 'commander';
import { addedNames, brokenSignatures, exportedSignatures, type Signatures } from './testing/exported-signatures.js';
import { apiResources, entryPoints, routes, routesIn, usages, usagesOf } from './testing/public-surface.js';

const release = '73f31c7e9';
const testdata = (name: string) => join(checkoutRoot, 'packages/cli/testdata', name);
const linesOf = (file: string) =>
  readFileSync(file, 'utf8')
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'));
const words = (all: ReturnType<typeof usagesOf>) =>
  all.flatMap(([command, accepted]) => accepted.map((word) => `${command} ${word}`));

function lost(released: readonly string[], current: readonly string[]): string[] {
  assert.notEqual(released.length, 0, 'nothing was found in the release');
  return released.filter((item) => !current.includes(item));
}

describe('compared with the last release', () => {
  let released: string;
  let releasedExports: Signatures;
  let currentExports: Signatures;
  before(() => {
    released = mkdtempSync(join(tmpdir(), 'flotilla-released-'));
    const archive = ['archive', '--output', join(released, 'source.tar'), release, 'packages'];
    // This tier runs as root, and git by default refuses a checkout that belongs to another user.
    execFileSync('git', ['-c', 'safe.directory=*', ...archive], { cwd: checkoutRoot });
    execFileSync('tar', ['-xf', 'source.tar', '--no-same-owner', '--exclude=*.test.ts'], { cwd: released });
    releasedExports = exportedSignatures(entryPoints(released));
    currentExports = exportedSignatures(entryPoints(checkoutRoot));
  });
  after(() => rmSync(released, { recursive: true }));

  test('no command or flag is gone', async () => {
    // These come from a record, because listing them needs a build of the release.
    const record = testdata(`commands-${release}.txt`);
    const built = process.env['RECORD_RELEASE'];
    if (built !== undefined)
      writeFileSync(record, (await usages(built)).map(([command, accepted]) => `${command}: ${accepted.join(' ')}\n`).join(''));
    const recorded = linesOf(record).map((line) => {
      const [command = '', accepted = ''] = line.split(': ');
      return [command, accepted.split(' ')] as const;
    });
    assert.deepEqual(lost(words(recorded), words(await usages(checkoutRoot))), []);
  });

  test('no route is gone', () => assert.deepEqual(lost(routes(released), routes(checkoutRoot)), []));

  test('no kind or subresource is gone', () => assert.deepEqual(lost(apiResources(released), apiResources(checkoutRoot)), []));

  test('exported signatures differ only where the change is listed as compatible', () => {
    assert.ok(releasedExports.offers.has('@flotilla/machine retireNode takes 3 arguments'));
    const broken = brokenSignatures(releasedExports, currentExports);
    assert.deepEqual(broken.sort(), linesOf(testdata('compatible-changes.txt')).sort());
  });

  test('a new export is below internal/, or listed in new-exports.txt', () => {
    assert.ok(currentExports.names.has('@flotilla/machine retireNode'));
    assert.deepEqual(addedNames(releasedExports, currentExports).sort(), linesOf(testdata('new-exports.txt')).sort());
  });

  test('a changed signature is noticed, and an extended one is not', () => {
    const read = (source: string) => {
      writeFileSync(join(released, 'sample.ts'), source);
      return exportedSignatures(new Map([['p', join(released, 'sample.ts')]]));
    };
    const original = 'interface O { a?: string } export function f(o: O, n: number): string {} export class C { m() {} }';
    const change = (from: string, to: string) => brokenSignatures(read(original), read(original.replace(from, to)));
    assert.deepEqual(change(', n: number', ''), ['p f takes 2 arguments', 'p f(2) is number']);
    assert.deepEqual(change('number', 'number, more: 1'), ['p f takes 2 arguments']);
    assert.deepEqual(change('a?', 'a'), ['p f(1).a may be omitted']);
    assert.deepEqual(change('): string', '): Promise<string>'), ['p f() is string']);
    assert.deepEqual(change('m()', '#m()'), ['p C.m exists', 'p C.m takes 0 arguments']);
    assert.ok(change('export class', 'class').includes('p C exists'));
    assert.deepEqual(change('n: number', 'renamed: number | string, more?: 1'), []);
  });

  test('a changed flag or route is noticed', () => {
    const flags = (option: string) => words(usagesOf(new Command().option(option), 'up'));
    assert.deepEqual(lost(flags('-f, --force'), flags('--force <why>')), ['up -f', 'up --force']);
    assert.deepEqual(lost(routesIn("app.get('/a/:id', f)"), routesIn("app.post('/a/:name', f)")), ['get /a/:']);
  });
});
