// @test tier=all process=own

import assert from 'node:assert/strict';
import { chmodSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { directoryWith } from '@flotilla/deploy/testing';
import { findProgram, program, releaseRun, requires } from '@flotilla/testing';
import type { ImageFacts } from '../translate/facts.ts';
import { describeImages, obtainImages, searchImages } from './project-images.ts';
import { type LoadedProject, readProject } from './read-project.ts';

/** An engine whose images are files. Its Compose is the real one, except that `pull` and `build` only copy a prepared image. */
const docker = `#!/bin/sh
PATH=/usr/bin:/bin; cd "$(dirname "$0")"
case "$*" in
  version) ;;
  "image inspect "*) cat "local-$3" ;;
  *" pull -- "* | *" build -- "*) echo "$*" | sed 's/.*plain //' >>calls; cat >override.yaml; for f in next-*; do mv $f local-\${f#next-}; done ;;
  "compose "*) shift; exec ./real-compose "$@" ;;
esac`;

type Request = Parameters<typeof obtainImages>[2];

async function obtain(loaded: LoadedProject, request: Request) {
  return obtainImages(loaded, await searchImages(loaded.project, request), request);
}

async function prepareImages(loaded: LoadedProject, request: Request) {
  return describeImages(loaded.project, await obtain(loaded, request), request);
}

function useProject(t: TestContext, files: Readonly<Record<string, string>>, compose = 'docker-compose') {
  const directory = directoryWith(t, { docker, calls: '', ...files });
  chmodSync(join(directory, 'docker'), 0o755);
  const real = findProgram(compose);
  if (real !== undefined) symlinkSync(real, join(directory, 'real-compose'));
  const { PATH } = process.env;
  process.env['PATH'] = directory;
  t.after(() => Object.assign(process.env, { PATH }));
  return { directory, read: (flags = {}) => readProject({ filename: [join(directory, 'compose.yaml')], app: 'shop', ...flags }) };
}

const file = `version: "3"
services:
  web:
    image: app
    command: echo $$HOME $MISSING
    secrets: [token]
    volumes: [data:/data]
    x-flotilla: { site: "\${HOST}", pre_backup: dump $$USER }
  debug: { image: app, profiles: [debug] }
volumes: { data: { x-flotilla: { size: 5Gi } } }
secrets: { token: { environment: TOKEN } }
`;

for (const compose of ['docker-compose', 'docker-compose-2.26', 'docker-compose-5.5']) {
  const needs = compose === 'docker-compose' ? requires(program(compose)) : requires(releaseRun, program(compose));
  test(`${compose} gives the model with its extensions, its secrets' values and its unset variables`, needs, async (t) => {
    const { directory, read } = useProject(
      t,
      { 'compose.yaml': file, '.env': "HOST=a.example\nTOKEN='a$$b'", 'other.env': 'HOST=b.example' },
      compose,
    );
    const { project, unset, variables, warnings } = await read();
    assert.deepEqual([unset.slice(0, 1), variables, warnings], [['MISSING'], { TOKEN: 'a$$b' }, []]);
    assert.deepEqual(project.services['web']?.command, ['echo', '$HOME']);
    assert.deepEqual(
      [project.services['web']?.['x-flotilla'], project.volumes?.['data']?.['x-flotilla']],
      [{ site: 'a.example', pre_backup: 'dump $USER' }, { size: '5Gi' }],
    );
    assert.equal(project.services['debug'], undefined);

    const other = await read({ profile: ['debug'], variables: [join(directory, 'other.env')] });
    assert.deepEqual([Object.keys(other.project.services), other.unset.includes('TOKEN')], [['debug', 'web'], true]);
  });
}

test("a missing Compose is named, and so is Compose's own error", requires(program('docker-compose')), async (t) => {
  await t.test('missing', (inner) =>
    assert.rejects(
      useProject(inner, { 'compose.yaml': file }, 'none').read(),
      /needs Docker Compose 2.26 or newer.*not installed/,
    ),
  );
  await t.test('error', (inner) =>
    assert.rejects(
      useProject(inner, { 'compose.yaml': 'services: { web: { imag: a } }' }).read(),
      /Docker Compose rejects the project: .*imag/,
    ),
  );
});

test(
  'an image of a registry keeps its digest until this machine has a newer one',
  requires(program('docker-compose')),
  async (t) => {
    const image = (year: number) =>
      JSON.stringify([
        {
          Id: 'id',
          Created: `${year}-01-01T00:00:00Z`,
          RepoDigests: [`postgres@sha256:${year}`],
          Config: { Volumes: { [`/${year}`]: {} } },
        },
      ]);
    const { directory, read } = useProject(t, {
      'compose.yaml': 'services: { db: { image: postgres } }',
      'next-postgres': image(2020),
    });
    const loaded = await read();
    let remembered: Readonly<Record<string, ImageFacts>> = {};
    const prepare = async (isDryRun = false) => {
      const request = {
        isDryRun,
        architecture: undefined,
        running: Object.values(remembered),
        catalog: undefined,
        answers: new Map(),
        signal: t.signal,
      };
      const { images, notes } = await prepareImages(loaded, request);
      remembered = images;
      return `${images['db']?.digest} ${images['db']?.volumes} ${notes}`;
    };

    assert.match(await prepare(true), /^undefined undefined Not checked: the volumes/);
    assert.equal(await prepare(), 'sha256:2020 /2020 ');
    for (const [local, expected] of [
      ['[]', /^sha256:2020 \/2020 $/],
      [image(2019), /^sha256:2020 \/2020 Kept: /],
      [image(2021), /^sha256:2021 \/2021 $/],
    ] as const) {
      writeFileSync(join(directory, 'local-postgres'), local);
      assert.match(await prepare(), expected);
    }
    assert.equal(readFileSync(join(directory, 'calls'), 'utf8'), 'pull -- db\n');

    // As after `--image-from postgres=build`.
    remembered = { db: { reference: 'postgres', volumes: [], ports: [], cmd: [] } };
    assert.equal(await prepare(), 'undefined /2021 ');
  },
);

test("a service is built for the nodes' CPU, but not in a dry run", requires(program('docker-compose')), async (t) => {
  const files = { 'compose.yaml': 'services: { web: { build: . } }', 'next-shop-web': '[{ "Id": "id" }]' };
  const { directory, read } = useProject(t, files);
  const loaded = await read();
  const request = { architecture: 'arm64', running: [], catalog: undefined, answers: new Map(), signal: t.signal };
  assert.deepEqual((await prepareImages(loaded, { ...request, isDryRun: true })).builds, []);
  assert.deepEqual((await prepareImages(loaded, { ...request, isDryRun: false })).builds, ['shop-web']);
  assert.equal(readFileSync(join(directory, 'calls'), 'utf8'), 'build -- web\n');
  assert.match(readFileSync(join(directory, 'override.yaml'), 'utf8'), /platform: "linux\/arm64"/);
});

test('each service is built for one platform', requires(program('docker-compose')), async (t) => {
  const services = `services:
  both: { build: { context: ., platforms: [linux/amd64, linux/arm64/v8] } }
  only: { build: { context: ., platforms: [linux/amd64] } }
  stated: { build: { context: ., platforms: [linux/amd64, linux/arm64] }, platform: linux/amd64 }`;
  const { directory, read } = useProject(t, { 'compose.yaml': services, 'next-shop-both': '[]' });
  const request = { architecture: 'arm64', running: [], catalog: undefined, answers: new Map(), signal: t.signal };
  await obtain(await read(), { ...request, isDryRun: false });

  const { project } = await read({ filename: ['compose.yaml', 'override.yaml'].map((name) => join(directory, name)) });
  assert.deepEqual(
    Object.values(project.services).map(({ build }) => build?.platforms),
    [['linux/arm64/v8'], ['linux/amd64'], ['linux/amd64']],
  );
});
