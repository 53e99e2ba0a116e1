// @test tier=release cluster=large timeout=30m
// @test reads=README.md,packages/docs/**.md,packages/examples/blog

import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { shellWords } from '@flotilla/base';
import { startRegistry, type TestRegistry } from '@flotilla/images/testing';
import {
  codeIn,
  eventually,
  feature,
  fileRequires,
  isolatedNetwork,
  privileged,
  program,
  systemChanges,
} from '@flotilla/testing';
import { checkout } from '../harness/checkout.ts';
import { output } from '../harness/command.ts';
import { DockerEngine } from '../harness/docker-engine.ts';
import { firstApplication, firstManifests, writeFirstApplication, writeFirstManifests } from '../harness/first-application.ts';
import { postgresLayer, pushPostgres } from '../harness/postgres-image.ts';
import { assertShownOutput, docsBlock, docsBlocks } from '../harness/readme.ts';
import { namespaceHosts, recentKubectl } from '../harness/requirements.ts';
import { whyIsRight } from '../harness/why-rule.ts';

const programs = program('busybox', 'curl', 'docker', 'docker-buildx', 'docker-compose', 'docker-registry', 'dockerd', 'openssl');
const postgres = feature('PostgreSQL', () => existsSync('/usr/lib/postgresql'));
const requirements = [systemChanges, privileged, isolatedNetwork, namespaceHosts, recentKubectl, programs, postgres];
const { after, before, describe, test } = fileRequires(...requirements);

let cwd: string;
let engine: DockerEngine;
let hub: TestRegistry;

function sh(script: string): Promise<string> {
  const env = { ...engine.env, FLOTILLA_STATE_DIR: `${cwd}/state`, PATH: `${cwd}/scripts:${process.env['PATH']}` };
  // A failure before && would not end the script.
  return output('bash', ['-eo', 'pipefail', '-c', script.replaceAll(' && ', '; ')], { cwd, env, timeoutMs: 600_000 });
}

const withEnv = (script: string) => sh(`eval "$(flotilla env)"\n${script}`);
const inlineCommands = (page: string, pattern: RegExp) =>
  codeIn(join(checkout, 'packages/docs', page)).filter((code) => pattern.test(code));

const prints = (script: string, pattern: RegExp) =>
  eventually(`${script} prints ${pattern}`, async () => assert.match(await sh(script), pattern), 60_000, 1_000);

/** Docker pulls postgres:17 from the test's registry. The nodes cannot reach that, so the cluster gets the same image. */
async function substitutePublicImages(): Promise<void> {
  const nginx = 'echo "<h1>Welcome</h1>" >/tmp/index.html; trap exit TERM; httpd -f -p 80 -h /tmp & wait';
  const files = await postgresLayer(cwd);
  await pushPostgres(hub.url, files);
  await sh(`tar -C ${files.layer} -cf layer.tar .
    for name in alpine:3.22 busybox:1.37; do docker import --change "ENV ${files.Env[0]}" layer.tar $name; done
    docker import --change ${shellWords(`CMD ${JSON.stringify(['/bin/sh', '-c', nginx])}`)} layer.tar nginx:1.29
    docker pull postgres:17
    for name in nginx:1.29 postgres:17; do flotilla image load $name; done`);
}

before(async () => {
  hub = await startRegistry();
  engine = new DockerEngine({ mirror: hub.host });
  cwd = mkdtempSync(join(tmpdir(), 'flotilla-tutorial-'));
  mkdirSync(join(cwd, 'scripts'));
  for (const script of ['scripts/up', 'scripts/down', 'scripts/flotilla'])
    writeFileSync(join(cwd, script), `#!/bin/sh\nexec "${join(checkout, script)}" "$@"\n`, { mode: 0o755 });
});
after(() => sh('flotilla down --wipe --force').finally(() => rmSync(cwd, { recursive: true })));
after(() => engine.remove().finally(() => hub.stop()));

test("the README's first commands start a cluster, and print a link to the dashboard", async () => {
  const script = docsBlock('README.md', './scripts/up').replace(/^\.\/scripts\/test .*/m, '');
  assert.match(await sh(script), /http:\/\/127\.0\.0\.1:8480\/login\//);
});

describe('the first application', () => {
  const release = (): Promise<string> => sh(firstApplication('/cgi-bin/visit'));
  const databasePod = (): Promise<string> =>
    withEnv('kubectl -n shop get pods -l flotilla.local/service=db -o jsonpath={.items[0].metadata.uid}');

  before(async () => {
    await engine.start('test');
    await substitutePublicImages();
  });

  test('responds through its Ingress', async () => {
    writeFirstApplication(cwd);
    assert.match(await sh(firstApplication('./scripts/up')), /^.*http:\/\/shop\.localhost:30081/m);
    assert.equal(await sh(firstApplication('curl --fail')), firstApplication('<h1>'));
  });

  test("runs beside the README's example, whose release prints what the README shows", async () => {
    symlinkSync(join(checkout, 'packages'), join(cwd, 'packages'));
    assertShownOutput(await sh(`exec 2>&1\n${docsBlock('README.md', 'compose.yaml')}`), docsBlock('README.md', 'Released in'));
    assert.match(await sh('curl --fail --silent http://blog.localhost:30081/'), /This site runs on Flotilla/);
  });

  test('also runs from manifests', async () => {
    writeFirstManifests(cwd);
    await sh(firstManifests('docker build'));
    assert.match(await sh(firstManifests('./scripts/flotilla')), /http:\/\/myapp\.localhost:30081/);
    await prints('curl --silent http://myapp.localhost:30081/', /My first application/);
  });

  test('gets a database, a migration and a worker', async () => {
    await sh(firstApplication('openssl rand'));
    const files = { visit: '#!/bin/sh', Dockerfile: 'FROM alpine', 'compose.yaml': 'x-app' };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, 'shop', name), firstApplication(text));
    // The build has no network, and the substitute already has the packages.
    await sh("sed -i '/^RUN apk/d' shop/Dockerfile");

    const printed = await release();
    assert.match(printed, /Hello, visitor 1\n$/);
    assert.ok(!printed.includes((await sh('sed -n s/DB_PASSWORD=//p shop/.env')).trim()), printed);
    await prints('flotilla logs -n shop -l flotilla.local/service=worker', /worker 1$/m);
  });

  test('gets a new page and a new greeting, while the database keeps running', async () => {
    const database = await databasePod();
    await sh('sed -i s/first/second/ shop/index.html; sed -i s/Hello/Welcome/ shop/.env');
    assert.match(await release(), /Welcome, visitor 2\n$/);
    assert.match(await sh(firstApplication('curl --fail')), /My second application/);
    assert.equal(await databasePod(), database);
    assert.match(await release(), /Nothing to change/);
  });

  test('keeps serving during a broken release, which is put back, and goes back further on request', async () => {
    await sh("sed -i '$s,/www,/missing,' shop/Dockerfile");
    const printed = await release().then(assert.fail, String);
    assert.match(printed, /can't change directory to '\/missing'/);
    assert.match(await sh(firstApplication('curl --fail')), /My second application/);

    assert.match(printed, /^Put back: .*deployment\/web/m);
    await withEnv('kubectl -n shop rollout status deployment/web --timeout=1s');

    assert.match(await sh(firstApplication('--rollback')), /shop +4 .*failed, put back.*Rolled back/s);
    assert.match(await sh(firstApplication('curl --fail')), /My first application/);
  });

  test('has next steps that work', async () => {
    const commands = inlineCommands('applications/first-application.md', /^flotilla (?!deploy)/);
    assert.match(await sh(commands.join('\n')), /web-.*Running.*response:200.*\/login\//s);
  });
});

test('the guided tour scales a Deployment, explains a pod that fits no node, and rolls back', async () => {
  await sh(docsBlock('packages/docs/learn/tour.md', 'create deployment'));
  for (const command of inlineCommands('learn/tour.md', /^(kubectl|\.\/scripts\/flotilla) /)) {
    if (command.includes(' why '))
      await eventually('why names the cause', async () => assert.match(await sh(command), /cpu/i), 120_000, 2_000);
    else await withEnv(command.replace('--watch', '--watch --request-timeout=5s'));
  }
  assert.match(await withEnv('kubectl rollout status deployment/tour; kubectl get deployment tour'), /tour +3\/3/);
});

test("the API page's requests succeed", async () => {
  const blocks = docsBlocks('packages/docs/reference/api.md').filter((block) => !block.includes('docker compose'));
  const printed = await sh(blocks.join(''));
  assert.match(printed, /"Deployment".*"Apply".*"Scale".*"readyReplicas": 2.*listening on.*"ADDED".*"Success"/s);
  assert.doesNotMatch(printed, /"Failure"/);
});

test("the images page gives new pods a registry's credentials", async () => {
  await withEnv(docsBlock('packages/docs/applications/images.md', 'docker-registry'));
  assert.equal(
    await withEnv('kubectl run p --image=p --dry-run=server -o jsonpath={.spec.imagePullSecrets[0].name}'),
    'registry',
  );
});

test('why finds no problem', () => whyIsRight(sh));

// This test must be the last, because the README's commands end by stopping the cluster.
test("the README's Deployment responds through its node port and its Ingress", async () => {
  assert.equal((await sh(docsBlock('README.md', 'create deployment'))).match(/<h1>/g)?.length, 2);
});
