// @test tier=release cluster=large
// @test reads=README.md,packages/docs/*.md

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { codeIn, eventually, fileRequires, isolatedNetwork, program } from '@flotilla/testing';
import { checkout } from '../harness/checkout.js';
import { output } from '../harness/command.js';
import { firstApplication, prepareFirstApplication } from '../harness/first-application.js';
import { docsBlock, docsBlocks } from '../harness/readme.js';
import { namespaceHosts, recentKubectl } from '../harness/requirements.js';
import { whyIsRight } from '../harness/why-rule.js';

const { after, before, test } = fileRequires(isolatedNetwork, namespaceHosts, recentKubectl, program('busybox', 'curl'));

let cwd: string;

function sh(script: string): Promise<string> {
  const env = { FLOTILLA_STATE_DIR: `${cwd}/state`, PATH: `${cwd}/scripts:${process.env['PATH']}` };
  // A failure before && would not end the script.
  return output('bash', ['-eo', 'pipefail', '-c', script.replaceAll(' && ', '; ')], { cwd, env, timeoutMs: 600_000 });
}

const withEnv = (script: string) => sh(`eval "$(flotilla env)"\n${script}`);
const inlineCommands = (page: string, pattern: RegExp) =>
  codeIn(join(checkout, 'packages/docs', page)).filter((code) => pattern.test(code));

before(() => {
  cwd = mkdtempSync(join(tmpdir(), 'flotilla-tutorial-'));
  mkdirSync(join(cwd, 'scripts'));
  for (const script of ['scripts/up', 'scripts/down', 'scripts/flotilla'])
    writeFileSync(join(cwd, script), `#!/bin/sh\nexec "${join(checkout, script)}" "$@"\n`, { mode: 0o755 });
});
after(() => sh('flotilla down --wipe --force').finally(() => rmSync(cwd, { recursive: true })));

test("the README's first commands start a cluster, and print a link to the dashboard", async () => {
  const script = docsBlock('README.md', './scripts/up').replace(/^(sudo apt|\.\/scripts\/test) .*/gm, '');
  assert.match(await sh(script), /http:\/\/127\.0\.0\.1:8480\/login\//);
});

test('the first application responds through its Ingress, and its next steps work', async () => {
  await sh(`${await prepareFirstApplication(cwd)}\n${firstApplication('./scripts/up')}`);
  assert.equal(await sh(firstApplication('curl --fail')), firstApplication('<h1>'));
  await withEnv('kubectl rollout status deployment/myapp');
  assert.match(
    await sh(inlineCommands('first-application.md', /^flotilla /).join('\n')),
    /myapp-.*Running.*response:200.*\/login\//s,
  );
});

test('the guided tour scales a Deployment, explains a pod that fits no node, and rolls back', async () => {
  await sh(docsBlock('packages/docs/tour.md', 'create deployment'));
  for (const command of inlineCommands('tour.md', /^(kubectl|\.\/scripts\/flotilla) /)) {
    if (command.includes(' why '))
      await eventually('why names the cause', async () => assert.match(await sh(command), /cpu/i), 120_000, 2_000);
    else await withEnv(command.replace('--watch', '--watch --request-timeout=5s'));
  }
  assert.match(await withEnv('kubectl rollout status deployment/tour; kubectl get deployment tour'), /tour +3\/3/);
});

test("the API page's requests succeed", async () => {
  const printed = await sh(docsBlocks('packages/docs/api.md').join(''));
  assert.match(printed, /"Deployment".*"Apply".*"Scale".*"readyReplicas": 2.*listening on.*"ADDED".*"Success"/s);
  assert.doesNotMatch(printed, /"Failure"/);
});

test("the images page gives new pods a registry's credentials", async () => {
  await withEnv(docsBlock('packages/docs/images.md', 'docker-registry'));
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
