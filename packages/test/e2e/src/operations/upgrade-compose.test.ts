// @test tier=release cluster=small
// @test reads=packages/docs/operate,packages/docs/repair,packages/docs/security

import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { eventually, fileRequires, isolatedNetwork, program, systemChanges } from '@flotilla/testing';
import { checkout } from '../harness/checkout.ts';
import { output } from '../harness/command.ts';
import { DockerEngine } from '../harness/docker-engine.ts';
import { Site } from '../harness/operations.ts';
import { packVersion, prefix, type Version } from '../harness/packed-version.ts';
import { busyboxLayer } from '../harness/public-images.ts';
import { machineHosts } from '../harness/requirements.ts';
import { lastRelease, releasedPackage, releaseInHistory } from '../systemd/artifacts.ts';

const programs = program('busybox', 'curl', 'docker', 'docker-buildx', 'docker-compose', 'dockerd');
const { after, before, test } = fileRequires(
  systemChanges,
  machineHosts,
  isolatedNetwork,
  programs,
  releaseInHistory(lastRelease),
);

const slowMs = 400_000;

/**
 * A site that passes each row to its database. It has a variable, a mounted file, a secret and a migration.
 * Without `restart: always`, the first release after the upgrade would restart the database once, as the release notes say.
 */
const project = {
  'compose.yaml': `services:
  web:
    build: .
    init: true
    ports: ["8080:8080"]
    environment: { GREETING: "\${GREETING}" }
    volumes: ["./notice.txt:/notice.txt:ro"]
    secrets: [key]
    depends_on: { migrate: { condition: service_completed_successfully } }
  migrate:
    build: .
    command: wget -qO- http://db:8080/cgi-bin/store?migrated
    depends_on: [db]
  db: { build: ., init: true, restart: always, expose: [8080], volumes: [data:/data] }
volumes: { data: {} }
secrets: { key: { file: key.txt } }
`,
  Dockerfile: `FROM busybox:1.37
COPY --chmod=755 cgi-bin /www/cgi-bin
CMD ["httpd", "-f", "-p", "8080", "-h", "/www"]
`,
  'cgi-bin/store': '#!/bin/sh\necho "$QUERY_STRING" >>/data/rows && printf "Content-Type: text/plain\\n\\nstored"',
  'cgi-bin/visit': `#!/bin/sh
printf 'Content-Type: text/plain\\n\\n%s ' "$GREETING $(cat /notice.txt) $(cat /run/secrets/key)"
wget -qO- "http://db:8080/cgi-bin/store?$QUERY_STRING"`,
  '.env': 'GREETING=hello',
  'notice.txt': 'first',
  'key.txt': 'precious',
};

let site: Site;
let engine: DockerEngine;
let current: Version;
let lastRow = 0;

const onMachine = (script: string) => site.sh('vm', `PATH=${prefix}/bin:$PATH; ${script}`);
const containers = () =>
  onMachine("kubectl -n shop get pods -l 'flotilla.local/service in (web, db)' -o jsonpath={..containerID}");

/** Runs `deploy` on the workstation, with the command of a package or a checkout. */
function deploy(root: string, ...flags: readonly string[]): Promise<string> {
  const kubeconfig = join(site.machines.stateDir('vm'), 'kubeconfig');
  const args = [join(root, 'packages/cli/bundle/main.js'), 'deploy', '--kubeconfig', kubeconfig, ...flags];
  return output(process.execPath, args, { cwd: join(site.shared, 'shop'), env: engine.env, timeoutMs: slowMs });
}

/** Stores a new row. New connections wait while the only gateway restarts. */
function visit(): Promise<string> {
  const url = `http://${site.machines.address('vm')}/cgi-bin/visit?${++lastRow}`;
  return output('curl', ['-fsS', '-H', 'Host: shop.test', url], { timeoutMs: slowMs });
}

/** Visits the site while `action` runs, and fails if a visit does. */
async function whileVisited(action: () => Promise<unknown>): Promise<void> {
  const failures: string[] = [];
  let isRunning = true;
  const keepVisiting = async () => {
    for (; isRunning; await setTimeout(300)) {
      const page = await visit().catch(String);
      if (!page.endsWith(' precious stored')) failures.push(`${new Date().toISOString()} ${page}`);
    }
  };

  const visiting = keepVisiting();
  await action().finally(() => {
    isRunning = false;
    return visiting;
  });
  assert.deepEqual(failures, []);
}

before(async () => {
  site = await Site.start('vm');
  const { machines, shared } = site;
  await machines.connectThisNetwork();
  await output('tar', ['-xzf', await releasedPackage(lastRelease), '-C', shared], { timeoutMs: slowMs });
  const old = await packVersion(join(shared, 'package'));
  current = await packVersion(machines.package);

  engine = new DockerEngine();
  await engine.start('test');
  const script = 'tar -C "$0" -c . | docker import --change "ENV PATH=/bin" - busybox:1.37';
  await output('sh', ['-ec', script, await busyboxLayer(shared)], { env: engine.env, timeoutMs: slowMs });
  for (const [name, text] of Object.entries(project)) {
    const path = join(shared, 'shop', name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }

  await onMachine(`sh ${old.installer} init --schedulable`);
  await deploy(join(shared, 'package'), '-f', 'compose.yaml', '--site', 'web=shop.test');
  assert.equal(await visit(), 'hello first precious stored');
});
after(() => engine?.remove());
after(() => site?.end());

test(`a Compose application of release ${lastRelease} serves during its machine's upgrade, and no container restarts`, async () => {
  const before = await containers();
  await whileVisited(() => onMachine(`sh ${current.installer}`));

  assert.ok((await onMachine('pgrep -af "main[.]js kubelet"')).includes(current.directory));
  assert.equal(await containers(), before);
  await site.soon('vm', `${prefix}/bin/flotilla why -n shop`, /No problems found/);
});

test("a container of the earlier release's pod starts again with its mounts", async () => {
  const before = await containers();
  await onMachine('kubectl -n shop exec deployment/web -- killall -9 httpd || true');
  await eventually('the container is replaced', async () => (await containers()) !== before, slowMs, 1_000);
  await site.soon('vm', 'kubectl -n shop exec deployment/web -- cat /notice.txt /run/secrets/key', /^firstprecious$/);
  await site.soon('vm', `curl -fsS -H 'Host: shop.test' ${site.machines.address('vm')}/cgi-bin/visit?again`, /stored$/);
});

test('its unchanged files are released without a flag or a failed visit, and then have nothing to change', async () => {
  await whileVisited(() => deploy(checkout, '-f', 'compose.yaml'));
  assert.match(await deploy(checkout, '-f', 'compose.yaml'), /Nothing to change/);
});

test('an edited file and a new variable reach the site', async () => {
  writeFileSync(join(site.shared, 'shop/notice.txt'), 'second');
  writeFileSync(join(site.shared, 'shop/.env'), 'GREETING=welcome');
  await whileVisited(() => deploy(checkout, '-f', 'compose.yaml'));
  assert.equal(await visit(), 'welcome second precious stored');
});

test("it goes back to the earlier version's release", async () => {
  await whileVisited(() => deploy(checkout, '-n', 'shop', '--rollback', '1', '--secrets=restore'));
  assert.equal(await visit(), 'hello first precious stored');
});

test('its database has every row', async () => {
  const rows = (await onMachine('kubectl -n shop exec deployment/db -- cat /data/rows')).match(/^\d+$/gm);
  assert.deepEqual(
    rows?.map(Number),
    Array.from({ length: lastRow }, (_, index) => index + 1),
  );
});
