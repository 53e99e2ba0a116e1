// @test reads=**.md,.github

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { flotillaVersion } from '@flotilla/process';
import { program, releaseRun, requires } from '@flotilla/testing';

const checkout = new URL('../../../', import.meta.url);
const read = (path: string): string => readFileSync(new URL(path, checkout), 'utf8');
const pages = readdirSync(new URL('packages/docs/releases', checkout)).map((name) => read(`packages/docs/releases/${name}`));

test('the package, the image and the list of releases have the version of the code', () => {
  assert.equal(JSON.parse(read('package.json')).version, flotillaVersion);
  assert.equal(/image: flotilla:([\d.]+)/.exec(read('docker-compose.yml'))?.[1], flotillaVersion);
  assert.ok(read('packages/docs/operate/upgrade.md').includes(`| ${flotillaVersion} |`));
});

test('release notes begin with "Before you upgrade"', () => {
  for (const page of pages) assert.match(page, /^# Release [\d.]+\n\n## Before you upgrade\n\n[^#]/);
});

test('release notes have every change under a subject', () => {
  for (const page of pages) assert.match(page, /^## Changes\n\n### /m);
});

test('an advisory begins with what it affects', () => {
  const sections = pages.flatMap((page) => page.split(/^## /m)).filter((section) => section.startsWith('Advisories'));
  const advisories = sections.flatMap((section) => section.split(/^### /m).slice(1));
  assert.notEqual(advisories.length, 0);
  for (const advisory of advisories) assert.match(advisory, /^.*\n\nAffects /);
});

test('the GitHub workflow runs every shard of one tier', () => {
  const workflow = read('.github/workflows/ci.yml');
  const shards = /^ +shard: \[(.*)\]$/m.exec(workflow)?.[1]?.split(', ') ?? assert.fail('no shards');
  assert.deepEqual(
    shards,
    shards.map((_, at) => `${at + 1}/${shards.length}`),
  );
  assert.match(workflow, /run: scripts\/test \$\{\{ matrix\.tier }} --shard \$\{\{ matrix\.shard }}$/m);
});

test('Dependabot watches the base image that the Dockerfile uses', () => {
  const dockerfile = read('packages/cli/Dockerfile');
  const version = /^ARG NODE_VERSION=(.*)$/m.exec(dockerfile)?.[1];
  const variant = /^ARG BASE_IMAGE=.*\{NODE_VERSION}-(.*)$/m.exec(dockerfile)?.[1];
  assert.equal(/^FROM (.*)$/m.exec(read('.github/base-image/Dockerfile'))?.[1], `node:${version}-${variant}`);
});

test('the only job that can publish waits for the tests', () => {
  const [others = '', publish = ''] = read('.github/workflows/release.yml').split(/^ {2}publish:$/m);
  assert.doesNotMatch(others, /: write/);
  assert.match(others, /^ {2}test:\n +uses: \.\/\.github\/workflows\/ci\.yml$/m);
  assert.match(publish, /needs: \[test,/);
  assert.doesNotMatch(publish, /\bif:/);
});

const notesScript = fileURLToPath(new URL('scripts/release-notes', checkout));
const notesOf = (tag: string) => spawnSync(notesScript, [tag, 'https://example.com/r'], { cwd: checkout, encoding: 'utf8' });

test("this version's notes link to the manual of its tag", () => {
  const { stdout, stderr } = notesOf(`v${flotillaVersion}`);
  assert.ok(stdout.includes(`](https://example.com/r/blob/v${flotillaVersion}/packages/docs/operate/upgrade.md`), stderr);
});

test('a version without written notes is refused', () => {
  const { status, stderr } = notesOf('v0.6.99');
  assert.equal(status, 1);
  assert.match(stderr, /has no release notes/);
});

test('the GitHub workflows pass actionlint', requires(releaseRun, program('actionlint')), () => {
  const files = readdirSync(new URL('.github/workflows', checkout)).map((name) => `.github/workflows/${name}`);
  const { status, stdout, stderr } = spawnSync('actionlint', files, { cwd: checkout, encoding: 'utf8' });
  assert.equal(status, 0, stdout + stderr);
});
