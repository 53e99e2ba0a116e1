// @test tier=release cluster=large

import assert from 'node:assert/strict';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Pebble, startPebble } from '@flotilla/process/testing';
import { eventually, fileRequires, findProgram, isolatedNetwork, program, systemChanges } from '@flotilla/testing';
import { checkout } from '../harness/checkout.ts';
import { output } from '../harness/command.ts';
import { DockerEngine } from '../harness/docker-engine.ts';
import { TestMachines } from '../harness/machines.ts';
import { busyboxLayer } from '../harness/public-images.ts';
import { machineHosts } from '../harness/requirements.ts';

const programs = program('busybox', 'caddy', 'curl', 'docker', 'docker-compose', 'dockerd', 'pebble', 'pebble-challtestsrv');
const { after, before, test } = fileRequires(systemChanges, machineHosts, isolatedNetwork, programs);

const site = 'feeds.test';
const ownAddress = '10.77.0.2';
const caddyfile = `${site} {
  tls internal
  header X-Proxy caddy
  header X-Visitor {remote_host}
  reverse_proxy app:8080
}
`;
const composeFile = (proxyKeys = '') => `services:
  caddy:
    image: localhost/caddy:1
    command: caddy run --config /etc/Caddyfile
    environment: { HOME: /tmp }
    ports: ["80:80", "443:443"]
    volumes: [./Caddyfile:/etc/Caddyfile:ro]
    depends_on: [app]
    ${proxyKeys}
  app:
    image: localhost/caddy:1
    command: sh -c 'mkdir /www; echo feeds >/www/index.html; exec httpd -f -p 8080 -h /www'
    init: true
    x-flotilla: { passwords: { ann: secret }, allow: ${ownAddress}, redirect_www: true }
`;

let folder: string;
let machines: TestMachines;
let engine: DockerEngine;
let pebble: Pebble;

/** Runs commands on the workstation, in the project's directory. */
function sh(script: string): Promise<string> {
  const env = { ...engine.env, KUBECONFIG: join(folder, 'kubeconfig'), PATH: `${checkout}/scripts:${process.env['PATH']}` };
  return output('sh', ['-ec', `exec 2>&1; ${script}`], { cwd: join(folder, 'feeds'), env, timeoutMs: 400_000 });
}

function deploy(flags: string, proxyKeys?: string): Promise<string> {
  writeFileSync(join(folder, 'feeds/compose.yaml'), composeFile(proxyKeys));
  return sh(`flotilla deploy -f compose.yaml --prune ${flags.replace('HOST', site)} || echo failed`);
}

const curl = (args: string) => sh(`curl -sSi --noproxy '*' --max-time 10 --connect-to ::${machines.address('vm')}: ${args}`);
const advised = (plan: string, pattern: RegExp) => pattern.exec(plan)?.[1] ?? assert.fail(plan);

before(async () => {
  folder = mkdtempSync(join(tmpdir(), 'flotilla-own-proxy-'));
  mkdirSync(join(folder, 'feeds'));
  writeFileSync(join(folder, 'feeds/Caddyfile'), caddyfile);
  const layer = await busyboxLayer(folder);
  cpSync(realpathSync(findProgram('caddy')!), join(layer, 'bin/caddy'));
  // It needs no library, but the loader.
  await output('sh', ['-ec', `cp -L --parents $(ldd /bin/sh | grep -o '/[^ ]*/ld-[^ ]*') .`], { cwd: layer });

  machines = await TestMachines.start('vm');
  await machines.connectThisNetwork();
  pebble = await startPebble(ownAddress, 86_400);
  for (const host of [site, `www.${site}`]) await pebble.resolve(host, machines.address('vm'));
  writeFileSync(join(folder, 'root.crt'), pebble.root);
  engine = new DockerEngine();
  await Promise.all([machines.output('vm', 'flotilla', 'init', '--schedulable'), engine.start('test')]);
  const kubeconfig = readFileSync(join(machines.stateDir('vm'), 'kubeconfig'), 'utf8');
  writeFileSync(join(folder, 'kubeconfig'), kubeconfig.replace('api.flotilla.local', machines.address('vm')));
  await sh(`tar -C ${layer} -c . | docker import - localhost/caddy:1`);
});

after(async () => {
  pebble?.stop();
  await Promise.all([machines?.end(), engine?.remove()]);
  rmSync(folder, { recursive: true });
});

test('Caddy as the site fails the release, whose plan names the site that works instead', async (t) => {
  const printed = await deploy(`--site app= --site caddy=${site}`);
  t.diagnostic(printed);
  assert.match(printed, /redirects to itself.*failed\n$/s);

  const metadata = { namespace: 'kube-system', name: 'flotilla-acme' };
  writeFileSync(
    join(folder, 'acme.json'),
    JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data: pebble.settings }),
  );
  await sh('flotilla apply -f ../acme.json');
  const flags = advised(printed, /put caddy into a profile, and pass (--site app:8080=HOST)/);
  assert.match(await deploy(flags, 'profiles: [docker]'), /^Released in/m);

  // The CA has no password, and asks for the name with www too.
  const isServed = async () =>
    assert.match(
      await curl(`--cacert ../root.crt --location-trusted -u ann:secret https://www.${site}/`),
      /^\S+ 308.*\nfeeds\n$/s,
    );
  await eventually('the gateway serves the site', isServed, 90_000);
  assert.match(await curl(`--cacert ../root.crt https://${site}/`), /^\S+ 401/);
});

test("Caddy gets the machine's ports by the plan's flags and command", async (t) => {
  const plan = await deploy('--site app= --dry-run');
  t.diagnostic(plan);
  const printed = await deploy(`--site app= ${advised(plan, /To keep it, pass ([^,]+),/)}`);
  t.diagnostic(printed);

  await machines.output('vm', 'sh', '-c', advised(printed, /Warning: the gateway has port 80 and 443 .* run "(.+)"/));
  const isServed = async () => assert.match(await curl(`-kL http://${site}/`), /^x-proxy: caddy.*\nfeeds\n$/ims);
  await eventually('Caddy serves the site', isServed, 90_000);
  assert.ok((await curl(`-k https://${site}/`)).includes(`x-visitor: ${ownAddress}`));
  assert.doesNotMatch(await deploy(''), /Own proxy|the gateway has|failed\n$/);
});
