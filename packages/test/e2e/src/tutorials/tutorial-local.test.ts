// @test tier=release cluster=large timeout=30m
// @test reads=README.md,packages/docs/**.md

import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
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
import { checkout } from '../harness/checkout.js';
import { output } from '../harness/command.js';
import { DockerEngine } from '../harness/docker-engine.js';
import { firstApplication, writeFirstApplication } from '../harness/first-application.js';
import { buildPostgresImage, postgresServer } from '../harness/postgres-image.js';
import { docsBlock, docsBlocks } from '../harness/readme.js';
import { namespaceHosts, recentKubectl } from '../harness/requirements.js';
import { whyIsRight } from '../harness/why-rule.js';

const programs = program('busybox', 'curl', 'docker', 'docker-buildx', 'docker-registry', 'dockerd', 'openssl');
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

/** Docker's postgres:17 starts no server, so the database would fail if that copy replaced the cluster's. */
async function substitutePublicImages(): Promise<void> {
  const nginx = 'echo "<h1>Welcome</h1>" >/tmp/index.html; trap exit TERM; httpd -f -p 80 -h /tmp & wait';
  const archive = await buildPostgresImage(cwd, { 'postgres:17': postgresServer });
  await sh(`flotilla image load ${archive}
    path=/usr/local/bin:$(cd busybox; echo usr/lib/postgresql/*/bin | sed s,^,/,):/bin
    for name in postgres:17 busybox:1.37 busybox:1.37-musl; do docker import --change "ENV PATH=$path" layer.tar $name; done
    docker import --change ${shellWords(`CMD ${JSON.stringify(['/bin/sh', '-c', nginx])}`)} layer.tar nginx:1.29
    flotilla image load nginx:1.29`);
  await engine.pullFromHub('postgres:17');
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
  const release = (): Promise<string> => sh(firstApplication('--secret'));
  const databasePod = (): Promise<string> => withEnv('kubectl get pod db-0 -o jsonpath={.metadata.uid}');

  before(async () => {
    await engine.start('test');
    await substitutePublicImages();
  });

  test('responds through its Ingress', async () => {
    writeFirstApplication(cwd);
    await sh(firstApplication('docker build'));
    assert.match(await sh(firstApplication('./scripts/up')), /^.*http:\/\/myapp\.localhost:30081/m);
    assert.equal(await sh(firstApplication('curl --fail')), firstApplication('<h1>'));
  });

  test('gets a database, a migration, a worker and a CronJob', async () => {
    await sh(firstApplication('openssl rand'));
    const files = { visit: '#!/bin/sh', Dockerfile: 'FROM postgres', 'backend.yaml': 'kind: CronJob' };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, 'myapp', name), firstApplication(text));

    const printed = await release();
    assert.match(printed, /Hello, visitor 1\n$/);
    assert.ok(!printed.includes((await sh('cut -d= -f2 myapp/db.env')).trim()), printed);
    await prints('flotilla logs -l app=worker', /worker 1$/m);
    await withEnv('kubectl create job now --from=cronjob/clean-up; kubectl wait job/now --for=condition=Complete --timeout=2m');
  });

  test('gets a new page and a new greeting under the same tag, while the database keeps running', async () => {
    const database = await databasePod();
    await sh('sed -i s/first/second/ myapp/index.html; sed -i s/Hello/Welcome/ myapp/.env');
    assert.match(await release(), /Welcome, visitor 2\n$/);
    assert.match(await sh(firstApplication('curl --fail')), /My second application/);
    assert.equal(await databasePod(), database);
    assert.match(await release(), /Nothing to change/);
  });

  test('keeps serving during a broken release, which is put back, and goes back further on request', async () => {
    await sh("sed -i '$s,/www,/missing,' myapp/Dockerfile");
    const printed = await release().then(assert.fail, String);
    assert.match(printed, /can't change directory to '\/missing'/);
    assert.match(await sh(firstApplication('curl --fail')), /My second application/);

    assert.match(printed, /^Put back: .*deployment\/myapp/m);
    await withEnv('kubectl rollout status deployment/myapp --timeout=1s');

    assert.match(await sh(firstApplication('--rollback')), /myapp +4 .*failed, put back.*Rolled back/s);
    assert.match(await sh(firstApplication('curl --fail')), /My first application/);
  });

  test('has next steps that work', async () => {
    const commands = inlineCommands('applications/first-application.md', /^flotilla (?!deploy)/);
    assert.match(await sh(commands.join('\n')), /myapp-.*Running.*response:200.*\/login\//s);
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
