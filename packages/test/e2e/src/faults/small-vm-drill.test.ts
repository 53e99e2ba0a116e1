// @test tier=release cluster=large

import assert from 'node:assert/strict';
import { chownSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir, totalmem } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { eventually, feature, fileRequires, isolatedNetwork, program, systemChanges } from '@flotilla/testing';
import { checkout } from '../harness/checkout.ts';
import { output } from '../harness/command.ts';
import { DockerEngine } from '../harness/docker-engine.ts';
import { TestMachines } from '../harness/machines.ts';
import { postgresLayer } from '../harness/postgres-image.ts';
import { machineHosts } from '../harness/requirements.ts';

const programs = program('docker', 'docker-buildx', 'docker-compose', 'dockerd', 'busybox', 'mkfs.ext4', 'fallocate');
const postgres = feature('PostgreSQL', () => existsSync('/usr/lib/postgresql'));
const { after, before, test } = fileRequires(systemChanges, machineHosts, isolatedNetwork, programs, postgres);

/** What a VM of 1 GiB leaves for containers. Flotilla's own daemons take more than Docker's. */
const containerMebibytes = { docker: 850, flotilla: 650 };
const patienceMs = 120_000;
/** Each fault lasts for two of the kubelet's checks. */
const faultSeconds = 22;

const scripts = {
  'db.sh': `export PGDATA=/data/pg; [ -d $PGDATA ] || initdb --no-sync; echo 'host all all all trust' >>$PGDATA/pg_hba.conf
    exec postgres -h 0.0.0.0 -c shared_buffers=320MB -c autovacuum=off`,
  'worker.sh': 'while :; do if [ -e /tmp/job ]; then mv /tmp/job /tmp/running; sh /tmp/running; fi; sleep 1; done',
  'cgi-bin/order': `printf 'Content-Type: text/plain\\r\\n\\r\\n'; psql -h db -Atqc "insert into orders values ($QUERY_STRING) returning id" 2>&1`,
};
const composeFile = `
x-service: &service { image: localhost/drill:1, restart: unless-stopped, stop_grace_period: 1s }
services:
  db: { <<: *service, command: sh /app/db.sh, expose: [5432], volumes: [data:/data] }
  web: { <<: *service, command: httpd -f -p 8080 -h /app, ports: ["8080:8080"] }
  worker: { <<: *service, command: sh /app/worker.sh }
volumes: { data: {} }
`;
/** The database's cache makes it the largest service. The table of orders has room for all of them, as one in use has. */
const schema = `create table orders (id int); insert into orders select 0 from generate_series(1, 5000);
  delete from orders where ctid < '(20,0)';
  create unlogged table cache (text char(1000)); insert into cache select '' from generate_series(1, 250000)`;

interface Site {
  readonly name: 'docker' | 'flotilla';
  readonly url: string;
  /** A directory on its disk. */
  readonly disk: string;
  /** The command that runs another in a service. */
  exec(service: string): string;
  /** The orders that visitors were told are stored. */
  readonly orders: number[];
}

let folder: string;
let machines: TestMachines;
let engine: DockerEngine;
let sites: readonly Site[];
let lastOrder = 0;

function sh(script: string, stdin = ''): Promise<string> {
  const env = { ...engine.env, KUBECONFIG: join(folder, 'kubeconfig'), PATH: `${checkout}/scripts:${process.env['PATH']}` };
  return output('sh', ['-ec', script], { cwd: join(folder, 'shop'), env, stdin, timeoutMs: 300_000 });
}

const query = (site: Site, sql: string) => sh(`${site.exec('db')} psql -Atq -v ON_ERROR_STOP=1`, sql);
const startJob = (site: Site, script: string) => sh(`${site.exec('worker')} sh -c 'cat >/tmp/new; mv /tmp/new /tmp/job'`, script);

async function order(site: Site): Promise<void> {
  const id = ++lastOrder;
  const response = await fetch(`${site.url}/cgi-bin/order?${id}`, { signal: AbortSignal.timeout(10_000) });
  assert.equal((await response.text()).trim(), String(id));
  site.orders.push(id);
}

/** @returns the errors of the requests that have failed, from the fault's start until all services run again */
async function failuresDuring(site: Site, fault: (site: Site) => Promise<unknown>): Promise<readonly string[]> {
  const failures: string[] = [];
  const requests: Promise<unknown>[] = [];
  const visitors = setInterval(() => requests.push(order(site).catch((error) => failures.push(String(error)))), 500);
  try {
    await fault(site);
    const isBack = () => Promise.all([sh(`${site.exec('worker')} true`), order(site)]);
    await eventually(`the site under ${site.name} is back`, isBack, patienceMs, 2_000);
  } finally {
    clearInterval(visitors);
  }
  await Promise.all(requests);
  return failures;
}

async function drill(t: TestContext, fault: (site: Site) => Promise<unknown>): Promise<void> {
  const [docker = [], flotilla = []] = await Promise.all(sites.map((site) => failuresDuring(site, fault)));
  t.diagnostic(`failed requests: ${docker.length} under Docker, ${flotilla.length} under Flotilla`);
  assert.ok(flotilla.length <= docker.length, `more requests failed than under Docker: ${[...new Set(flotilla)].join('; ')}`);

  for (const site of sites) {
    const stored = new Set((await query(site, 'select id from orders')).split('\n').map(Number));
    assert.deepEqual(new Set(site.orders).difference(stored), new Set(), `orders are lost under ${site.name}`);
  }
}

async function evictedServices(): Promise<readonly string[]> {
  const pods = await sh(
    `kubectl -n shop get events --field-selector=reason=Evicted -o jsonpath='{.items[*].involvedObject.name}'`,
  );
  return [...new Set(pods.match(/\b(db|web|worker)(?=-)/g))];
}

async function processesOfMachine(): Promise<readonly { name: string; pid: number; restarts: number }[]> {
  return JSON.parse(await machines.output('vm', 'flotilla', 'status', '-o', 'json')).processes;
}

async function startDocker(): Promise<void> {
  const { layer, Env } = await postgresLayer(folder);
  mkdirSync(join(layer, 'app/cgi-bin'), { recursive: true });
  for (const [name, text] of Object.entries(scripts))
    writeFileSync(join(layer, 'app', name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  mkdirSync(join(layer, 'data'));
  chownSync(join(layer, 'data'), 70, 70);

  await engine.useSmallDisk();
  engine.limitMemory(containerMebibytes.docker * 2 ** 20);
  await engine.start('test');
  await sh(`tar -C ${layer} -c . | docker import -c 'ENV ${Env[0]}' -c 'USER 70:70' - localhost/drill:1; docker compose up -d`);
}

async function startMachine(): Promise<void> {
  const kubeReserved = { memory: `${Math.floor(totalmem() / 2 ** 20) - containerMebibytes.flotilla}Mi` };
  const config = join(folder, 'kubelet.json');
  writeFileSync(
    config,
    JSON.stringify({ apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration', kubeReserved }),
  );
  await machines.useBlockDevice('vm');
  await machines.connectThisNetwork();
  await machines.output('vm', 'flotilla', 'init', '--schedulable', `--config=${config}`);
  await sh(`sed s/api.flotilla.local/${machines.address('vm')}/ ${machines.stateDir('vm')}/kubeconfig >$KUBECONFIG`);
}

before(async () => {
  folder = mkdtempSync(join(tmpdir(), 'flotilla-drill-'));
  mkdirSync(join(folder, 'shop'));
  writeFileSync(join(folder, 'shop/compose.yaml'), composeFile);
  engine = new DockerEngine();
  machines = await TestMachines.start('vm');
  await Promise.all([startDocker(), startMachine()]);
  await sh('flotilla deploy -f compose.yaml --publish web:8080 --mount data=empty');

  sites = [
    {
      name: 'docker',
      url: 'http://127.0.0.1:8080',
      disk: engine.dataDirectory,
      exec: (service) => `docker compose exec -T ${service}`,
      orders: [],
    },
    {
      name: 'flotilla',
      url: `http://${machines.address('vm')}:8080`,
      disk: join(machines.stateDir('vm'), '..'),
      exec: (service) => `kubectl -n shop exec -i deployment/${service} --`,
      orders: [],
    },
  ];
  for (const site of sites) {
    await eventually('the database runs', () => query(site, 'select 1'), 60_000, 1_000);
    await query(site, `${schema}; vacuum orders; checkpoint`);
    await eventually(`the site under ${site.name} takes orders`, () => order(site), 30_000, 1_000);
  }
});

after(async () => {
  await Promise.all([machines?.end(), engine?.remove()]);
  rmSync(folder, { recursive: true });
});

test("the host's files fill the disk to the last byte", async (t) => {
  await drill(t, async ({ disk }) => {
    await sh(`cd ${disk}; ! fallocate --length 9G filler; ! head -c 1G /dev/zero >filler.rest`);
    await setTimeout(faultSeconds * 1_000);
    await sh(`rm ${disk}/filler*`);
  });
  assert.deepEqual(await evictedServices(), []);
});

test('the worker saturates every core', async (t) => {
  const loop = `timeout ${faultSeconds} sh -c 'while :; do :; done' &\n`;
  await drill(t, async (site) => {
    await startJob(site, `${loop.repeat(4 * availableParallelism())}wait`);
    await setTimeout(faultSeconds * 1_000);
  });
  assert.deepEqual(await evictedServices(), []);
});

test('the worker leaks memory', async (t) => {
  // It takes 20 MB a second, and ends by itself at 800 MB.
  const leak = `awk 'BEGIN { for (i = 0; i < 400; i++) { kept[i] = sprintf("%2000000d", i); system("sleep 0.1") } }'`;
  await drill(t, async (site) => {
    await startJob(site, leak);
    const hasEnded = () => sh(`${site.exec('worker')} sh -c '[ ! -e /tmp/job ] && ! pidof awk'`);
    await eventually('the leak has ended', hasEnded, patienceMs, 3_000);
  });
  assert.deepEqual(await evictedServices(), ['worker']);
  assert.match(await sh('flotilla why 2>&1 || true'), /Service worker in namespace shop grew/);
});

test("the worker's temporary files fill the disk", async (t) => {
  await drill(t, async (site) => {
    await startJob(site, `for i in $(seq 90); do fallocate -l 100M /tmp/big$i; done; sleep ${faultSeconds}; rm /tmp/big*`);
    await setTimeout((faultSeconds + 5) * 1_000);
  });
  assert.deepEqual(await evictedServices(), ['worker']);
});

test('leaders that get no CPU time lose their Leases and lead again, and no daemon has restarted', async () => {
  const leaders = (await processesOfMachine()).filter(({ name }) => ['scheduler', 'controller-manager'].includes(name));
  const pids = leaders.map(({ pid }) => pid).join(' ');
  // This outlasts even the Lease that they hold on a slow machine.
  await machines.output('vm', 'sh', '-c', `kill -STOP ${pids}; sleep 60; kill -CONT ${pids}`);
  await sh('kubectl -n shop rollout restart deployment/worker; kubectl -n shop rollout status deployment/worker --timeout=2m');
  for (const { name } of leaders)
    assert.match(readFileSync(join(machines.stateDir('vm'), 'logs', `${name}.log`), 'utf8'), /waiting for the lease again/);

  const processes = await processesOfMachine();
  assert.deepEqual(
    processes.filter(({ restarts }) => restarts > 0),
    [],
  );
});
