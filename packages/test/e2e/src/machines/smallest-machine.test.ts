// @test tier=release cluster=small
// @test reads=packages/docs/setup/install.md,packages/docs/operate,packages/docs/repair,packages/docs/security

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileRequires, program } from '@flotilla/testing';
import { checkout } from '../harness/checkout.ts';
import { cgroupsV1, MachineSize } from '../harness/machine-size.ts';
import { Site } from '../harness/operations.ts';
import { hasPostgres } from '../harness/pgbench.ts';
import { buildPostgresImage, postgresServer } from '../harness/postgres-image.ts';
import { machineHosts } from '../harness/requirements.ts';

const { test } = fileRequires(machineHosts, cgroupsV1, hasPostgres, program('busybox', 'curl'));

/** Each request stores a row, and gets the version and the number of rows. */
const web = (version: number) => `mkdir -p /tmp/cgi-bin; cd /tmp
cat >cgi-bin/order <<'END'
#!/bin/sh
rows=$(psql -qAt -c 'create table if not exists orders ()' -c 'insert into orders default values' -c 'select count(*) from orders')
printf 'Content-Type: text/plain\\n\\nversion ${version} has %s' "$rows"
END
chmod +x cgi-bin/order; trap exit TERM; httpd -f -p 8080 & wait`;

const manifests = (version: number) => `apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec:
      containers:
        - name: db
          image: localhost/db:1
          env: [{ name: POSTGRES_PASSWORD, value: secret }]
          readinessProbe: { exec: { command: [pg_isready, -h, 127.0.0.1] }, periodSeconds: 2, timeoutSeconds: 10 }
          volumeMounts: [{ name: data, mountPath: /var/lib/postgresql/data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 2
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      containers:
        - name: web
          image: localhost/web:${version}
          env: [{ name: PGHOST, value: db }, { name: PGPASSWORD, value: secret }]
          readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 2 }
---
{ apiVersion: v1, kind: Service, metadata: { name: db }, spec: { selector: { app: db }, ports: [{ port: 5432 }] } }
---
{ apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 8080 }] } }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: web }
spec:
  rules:
    - host: shop.test
      http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: web, port: { number: 8080 } } } }] }
`;

test("a machine of the manual's least size releases a site twice, backs it up and reboots", { timeout: 900_000 }, async (t) => {
  assert.match(readFileSync(join(checkout, 'packages/docs/setup/install.md'), 'utf8'), /\| One core and 1 GiB of memory/);
  const site = await Site.start('vm');
  t.after(() => site.end());
  const images = { 'localhost/db:1': postgresServer, 'localhost/web:1': web(1), 'localhost/web:2': web(2) };
  const archive = await buildPostgresImage(site.shared, images);
  using size = await MachineSize.limit(site.machines, 'vm', 2 ** 30, site.shared);

  // With its own copy of Node.js, the machine is charged for those pages too.
  await site.sh('vm', `${size.mountCommand}; mkdir /var/lib/node; cp ${process.execPath} /var/lib/node; sync /var/lib/node/node`);
  const sh = (script: string) => site.sh('vm', `PATH=/var/lib/node:$PATH; ${script}`);
  const order = `curl -fsS -H 'Host: shop.test' http://${site.machines.address('vm')}/cgi-bin/order`;
  const assertUnharmed = async () => {
    assert.equal(size.oomKills, 0);
    assert.doesNotMatch(await sh('kubectl get events -A'), /Evict|OOM|MemoryPressure|InsufficientMemory/);
    assert.doesNotMatch(await sh('cat /var/lib/flotilla/logs/supervisor.log'), /died/);
  };

  await sh(`flotilla init --schedulable; flotilla image load ${archive}`);
  assert.equal(await sh('kubectl get node vm -o jsonpath={.status.capacity.memory}'), '960Mi');
  for (const version of [1, 2]) {
    writeFileSync(join(site.shared, 'site.yaml'), manifests(version));
    await sh('flotilla deploy -f site.yaml');
    await site.soon('vm', order, new RegExp(`^version ${version} has \\d`));
  }
  await sh('flotilla backup create site.backup; flotilla backup verify site.backup');
  const rows = Number(/\d+$/.exec(await sh(order))?.[0]);
  assert.match(await sh('kubectl get pods -o jsonpath={..restartCount}'), /^0( 0)+$/);
  await assertUnharmed();

  await site.machines.reboot('vm');
  await sh(`${size.mountCommand}; flotilla start`);
  await site.soon('vm', order, new RegExp(`^version 2 has ${rows + 1}$`));
  await assertUnharmed();
  t.diagnostic(`at most ${Math.round(size.peakBytes / 2 ** 20)} MiB in use, without the page cache`);
});
