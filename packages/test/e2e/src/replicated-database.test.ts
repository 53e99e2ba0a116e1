import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { eventually, fileRequires, longRun, program, recordDuration, releaseRun } from '@flotilla/testing';
import { checkout } from './harness/cluster.js';
import { manual, Site } from './harness/operations.js';
import { buildPatroniImage } from './harness/patroni-image.js';
import { hasPostgres, postgresPrograms } from './harness/pgbench.js';
import { docsBlock } from './harness/readme.js';
import { machineHosts } from './harness/requirements.js';

const { after, before, describe, test } = fileRequires(longRun, releaseRun, machineHosts, hasPostgres, program('restic'));

const page = (name: string, text: string) => docsBlock(`packages/docs/${name}.md`, text);
const resumeLimitMs = 45_000;
const stallLimitMs = 2_000;
const patienceMs = 400_000;
const nodePort = 30_432;
/** Substitutes for the tutorial's public images. The application serves once it has reached its database. */
const images = {
  'postgres:17': `export PGDATA=/var/lib/postgresql/data/pg; echo "$POSTGRES_PASSWORD" >/tmp/password
    [ -d $PGDATA ] || initdb --no-sync --pwfile=/tmp/password
    printf 'local all all trust\\nhost all all all scram-sha-256\\n' >$PGDATA/pg_hba.conf; exec postgres -h 0.0.0.0`,
  'miniflux/miniflux:2.2.19': `trap exit TERM; until psql "$DATABASE_URL" -Atc "select 'OK'" >/tmp/healthcheck; do sleep 2; done
    python3 -m http.server -d /tmp 8080 & wait`,
};

describe('a site on three VMs with a replicated database, under writes and backups', { timeout: 2_700_000 }, () => {
  let site: Site;
  let vms = ['vm1', 'vm2', 'vm3'];
  let spare = 'vm4';
  /** Where the administrator works. */
  let here = 'vm1';
  let retiredMs = 0;
  const sh = (script: string, vm = here) =>
    site.sh(vm, `export KUBECONFIG=/var/lib/flotilla/pki/admin.conf RESTIC_PASSWORD=secret\n${script}`);
  const soon = (script: string, pattern = /^/, vm = here) =>
    eventually(script, async () => assert.match(await sh(script, vm), pattern), patienceMs, 5_000);
  const sql = (statement: string) => site.sh('client', `. ./client.env; psql -qAtc "${statement}"`);
  /** psql prints a row once its transaction has committed. */
  const acknowledged = () =>
    [...readFileSync(join(site.shared, 'acknowledged'), 'utf8').matchAll(/^(\S{36})\|([\d.]+)\n/gm)].map(([, id = '', time]) => ({
      id,
      ms: Number(time) * 1_000,
    }));
  const writesAfter = (ms: number) => eventually('writes resume', () => (acknowledged().at(-1)?.ms ?? 0) > ms, patienceMs, 1_000);
  const isHealthy = () =>
    soon('kubectl -n site get pdb pg -o jsonpath={.status.currentHealthy}; kubectl get nodes', /^3(?!.*NotReady)/s);
  const primary = () => sh('kubectl -n site get endpoints pg -o jsonpath={.metadata.annotations.leader} 2>/dev/null');
  const podOn = (vm: string) =>
    sh(`kubectl -n site get pods -l app=pg --field-selector=spec.nodeName=${vm} -o jsonpath={..metadata.name}`);
  const backUp = () => sh('flotilla backup create --repository repository');

  async function joinCluster(vm: string): Promise<void> {
    await sh(`${/flotilla join .*/.exec(await sh('flotilla certs upload'))?.[0]} --schedulable`, vm);
  }

  /** Runs a fault on a VM, which has the primary unless it is vm2, and checks what the client has seen. */
  async function drill(t: TestContext, vm: string, fault: () => Promise<unknown>, limitMs = resumeLimitMs): Promise<void> {
    here = vms.find((one) => one !== vm) ?? '';
    const wanted = await podOn(vm === 'vm2' ? here : vm);
    const switchOver = `kubectl -n site exec ${wanted} -- patronictl switchover --candidate ${wanted} --force`;
    const isPrimary = async () => (await primary()) === wanted || assert.fail(await sh(switchOver));
    await eventually(`${wanted} is the primary`, isPrimary, patienceMs, 5_000);
    await writesAfter(Date.now());
    await isHealthy();
    const startMs = Date.now();
    await fault();
    await isHealthy();
    await writesAfter(Date.now());
    const rows = acknowledged();
    const gapMs = Math.max(...rows.slice(1).map(({ ms }, i) => (ms < startMs ? 0 : ms - (rows[i]?.ms ?? ms))));
    t.diagnostic(`${t.name}: writes stopped for ${(gapMs / 1_000).toFixed(1)} s; ${rows.length} rows are acknowledged`);
    recordDuration(t.name, gapMs, limitMs);
    await assertStored(rows);
  }

  async function assertStored(rows: readonly { readonly id: string }[]): Promise<void> {
    const stored = new Set((await sql('select id from rows')).split('\n'));
    const lost = rows.filter(({ id }) => !stored.has(id));
    assert.deepEqual(lost, []);
  }

  async function survives(fail: Promise<void>): Promise<void> {
    await fail;
    await writesAfter(Date.now() + 2_000);
  }

  before(async () => {
    site = await Site.start(...vms, spare, 'client');
    const building = buildPatroniImage(site.shared, images);
    await Promise.all([building, sh('flotilla init --schedulable --disable=metrics,gateway')]);
    renameSync(await building, join(site.shared, 'patroni.tar'));
    copyFileSync(join(checkout, 'packages/examples/postgres/postgres.yaml'), join(site.shared, 'postgres.yaml'));
    for (const vm of vms.slice(1)) await joinCluster(vm);
    await sh(`${page('production', 'wait nodes').replace(/^export.*/, '')}flotilla image load patroni.tar`);
    await sh(page('production', 'kind: StatefulSet') + page('production', 'kind: Deployment'));
    await sh(`kubectl -n site exec db-0 -- psql -c 'create table rows (id uuid primary key default gen_random_uuid())'`);
    await sh(page('replicated-database', 'kubectl apply') + page('replicated-database', 'pg_dump -U'));
    await sh(`kubectl -n site delete statefulset/db service/db pvc/data-db-0; kubectl -n site rollout status deployment/web
      kubectl -n site patch service pg -p '{"spec": {"type": "NodePort", "ports": [{"port": 5432, "nodePort": ${nodePort}}]}}'`);

    const hosts = [...vms, spare].map((vm) => site.machines.address(vm));
    const password = atob(await sh('kubectl -n site get secret database -o jsonpath={.data.POSTGRES_PASSWORD}'));
    const options =
      'connect_timeout=2 tcp_user_timeout=5000 keepalives_idle=2 keepalives_interval=1 target_session_attrs=read-write';
    const connection = `host=${hosts} port=${nodePort} user=postgres password=${password} ${options}`;
    writeFileSync(join(site.shared, 'client.env'), `psql() { ${postgresPrograms()}/psql '${connection}' "$@"; }`);
    writeFileSync(
      join(site.shared, 'write.sql'),
      'insert into rows default values returning id, extract(epoch from now()) \\watch 0.25\n',
    );
    await site.sh(
      'client',
      '. ./client.env; (while :; do psql -qAtf write.sql || true; sleep 1; done) </dev/null >>acknowledged 2>client.log &',
    );
    await writesAfter(Date.now());
    await backUp();
    await sh('flotilla backup schedule --repository repository --every 5m --keep 3');
  });
  after(() => site?.end());

  for (const vm of vms) {
    test(`${vm} is killed`, (t) =>
      drill(t, vm, async () => {
        await survives(site.machines.powerOff(vm));
        await site.machines.reboot(vm);
        await sh('flotilla start', vm);
      }));

    test(`${vm} is cut off`, (t) =>
      drill(t, vm, async () => {
        // The client still reaches it, so a primary that acknowledged a row alone would lose that.
        const others = vms.filter((one) => one !== vm);
        await survives(site.machines.separate(vm, others));
        await soon(`kubectl get node ${vm}`, /NotReady/);
        await site.machines.split();
      }));

    test(`${vm} is lost, and replaced`, (t) =>
      drill(t, vm, async () => {
        await survives(site.machines.powerOff(vm));
        await soon(`kubectl get node ${vm}`, /NotReady/);
        assert.match(await sh(`${manual('flotilla replace').replace('cp1', vm)} --force`), /site\/data-pg-\d\) starts empty/);
        await site.machines.reboot(vm);
        await sh('rm -r /var/lib/flotilla', vm);
        await joinCluster(vm);
        await sh('kubectl --kubeconfig=/var/lib/flotilla/kubeconfig -n site rollout status statefulset/pg-dump');
        await soon('kubectl get pv --no-headers', /^(.* Bound .*\n){4}$/);
      }));

    test(`${vm} retires`, (t) =>
      drill(t, vm, async () => {
        await joinCluster(spare);
        await sh(`flotilla retire ${vm} --to ${spare}`);
        await sh('flotilla reset --force', vm);
        vms = vms.map((one) => (one === vm ? spare : one));
        spare = vm;
        retiredMs = Date.now();
      }));
  }

  test('a backup pauses no instance, and causes no failover', (t) => {
    const backUpOnce = async () => {
      const before = await primary();
      assert.deepEqual((await backUp()).match(/(?<=Copied volume )\S+/g), ['site/dump-pg-dump-0']);
      assert.equal(await primary(), before);
    };
    return drill(t, vms[0] ?? '', backUpOnce, stallLimitMs);
  });

  test('an upgrade stops no instance', (t) => {
    const [vm = ''] = vms;
    const starts = () => sh('kubectl -n site get pods -l app=pg -o jsonpath={..state.running.startedAt}');
    return drill(t, vm, async () => {
      const before = await starts();
      await sh('flotilla upgrade apply', vm);
      assert.equal(await starts(), before);
    });
  });

  test('a reboot respects the disruption budget', (t) => {
    const [vm = '', , third = ''] = vms;
    const step = (text: string) => page('maintenance', text).replace('vm2', vm);
    return drill(t, vm, async () => {
      await sh(step('drain'));
      await assert.rejects(sh(`kubectl drain ${third} --pod-selector=app=pg --timeout=10s`), /disruption budget/);
      await sh(`kubectl uncordon ${third}`);
      await site.machines.reboot(vm);
      await sh(step('flotilla start'), vm);
      await sh(step('uncordon'));
    });
  });

  test('the schedule has outlived all three VMs', async () => {
    const lastComplete = async () =>
      Date.parse(/Last backup: (\S+), complete/.exec(await sh('flotilla status || true'))?.[1] ?? '');
    await eventually('a scheduled backup is complete', async () => (await lastComplete()) > retiredMs, patienceMs, 15_000);
  });

  test('the dump of a backup restores the deleted site', async () => {
    const rows = acknowledged();
    await sh('flotilla backup unschedule --host vm1');
    await backUp();
    await sh('kubectl delete namespace site; flotilla backup restore latest --namespace site --repository repository');
    await sh(`kubectl -n site rollout status statefulset/pg-dump\n${page('replicated-database', 'delete endpoints')}`);
    await assertStored(rows);
  });
});
