// @test tier=release cluster=large timeout=60m

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { flotillaVersion } from '@flotilla/process';
import { eventually, fileRequires, program } from '@flotilla/testing';
import { output } from '../harness/command.ts';
import { buildRelease } from './artifacts.ts';
import { Fleet, systemdHosts } from './fleet.ts';
import { bridge, type SystemdHost } from './host.ts';

const { after, before, describe, test } = fileRequires(...systemdHosts, program('curl', 'openssl'));

/** The hosts' public IP addresses, which the test network maps to their private ones by NAT, as a cloud does. */
const external = ['203.0.113.11', '203.0.113.12', '203.0.113.13'] as const;
const echoClient = "require('http').createServer((q, r) => r.end(q.headers['x-real-ip'] ?? 'direct')).listen(8080)";
const settle = <T>(what: string, attempt: () => Promise<T>) => eventually(what, attempt, 180_000, 1_000);

describe('three bare hosts and a release archive', () => {
  let fleet: Fleet;
  let directory: string;
  let hosts: readonly [SystemdHost, SystemdHost, SystemdHost];
  const curl = (...args: readonly string[]) => output('curl', ['-sS', '--max-time', '10', ...args]);
  const site = (address: string, port = 443) =>
    curl('--cacert', join(directory, 'tls.crt'), '--connect-to', `::${address}:${port}`, 'https://web.example/');
  const addressesOf = (object: string) => fleet.kubectl('get', object, '-o=jsonpath={.status.loadBalancer.ingress[*].ip}');
  const runningVersion = (host: SystemdHost) => host.output('readlink /proc/$(systemctl show -P MainPID flotilla)/exe');

  /**
   * Repacks the release on a host after a change to its bundle.
   * @returns the archive's path
   */
  async function alteredRelease(host: SystemdHost, change: string, version = flotillaVersion): Promise<string> {
    const name = `flotilla-${version}-linux-amd64.tar.gz`;
    return host.output(`set -e; cd "$(mktemp -d)"; tar -xzf /root/release/*.tar.gz; (cd */packages/cli/bundle; ${change})
      tar -c -I 'gzip -1' -f ${name} */; sha256sum ${name} >SHA256SUMS; realpath ${name}`);
  }

  before(async () => {
    directory = mkdtempSync(join(tmpdir(), 'install-'));
    fleet = new Fleet();
    await fleet.start();
    const release = join(directory, 'release');
    await buildRelease(dirname(dirname(process.execPath)), release);
    const add = (name: string) => fleet.add('container', name, { release });
    hosts = [await add('cp'), await add('n1'), await add('n2')];
    const translations = hosts.map(({ address }, i) => `ip daddr ${external[i]} dnat to ${address};`).join(' ');
    await output('nft', [`table ip cloud { chain out { type nat hook output priority -100; ${translations} }; }`]);
    await output('ip', ['route', 'add', '203.0.113.0/24', 'dev', bridge.name]);
  });
  after(async () => {
    await fleet?.end();
    rmSync(directory, { recursive: true, force: true });
  });

  test('one command on each host creates the cluster', async () => {
    const [cp, ...nodes] = hosts;
    assert.equal(await cp.output('command -v node || command -v npm || command -v cc || echo bare'), 'bare');
    const printed = await cp.output(`release/install.sh init --node-external-ip ${external[0]}`);
    const forNodes = /flotilla join (?!.*--control-plane).*/.exec(printed)?.[0] ?? assert.fail(printed);
    const command = forNodes.replace('flotilla', 'release/install.sh');
    await Promise.all(nodes.map((node, i) => node.output(`${command} --node-external-ip ${external[i + 1]}`)));
    await fleet.administerThrough(cp);
    const listed = await fleet.kubectl(`--server=https://${external[0]}:6443`, 'get', 'nodes', '-o=wide');
    for (const address of external) assert.match(listed, new RegExp(` Ready .* ${address} `));
  });

  test("every node serves an Ingress on 80, 443 and the node ports, with the client's address", async () => {
    const request = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=web.example -addext subjectAltName=DNS:web.example';
    await output('openssl', [...request.split(' '), '-keyout', 'tls.key', '-out', 'tls.crt'], { cwd: directory });
    await fleet.kubectl('create', 'secret', 'tls', 'web', `--cert=${directory}/tls.crt`, `--key=${directory}/tls.key`);
    await fleet.runPod('web', hosts[1], { image: 'flotilla/hello', command: ['node', '-e', echoClient] });
    await fleet.kubectl('expose', 'pod/web', '--port=8080', '--type=LoadBalancer');
    await fleet.kubectl('create', 'ingress', 'web', '--rule=web.example/*=web:8080,tls=web');
    for (const address of external)
      await settle(`${address} serves the site`, async () => {
        for (const port of [443, 30_082]) assert.equal(await site(address, port), bridge.address);
        const follow = ['-L', '--cacert', join(directory, 'tls.crt'), '--connect-to', `::${address}:`];
        for (const port of [80, 30_081]) assert.equal(await curl(...follow, `http://web.example:${port}/`), bridge.address);
        assert.equal(await curl(`${address}:8080`), 'direct');
      });
    for (const object of ['service/web', 'ingress/web'])
      await settle(`${object} has the addresses`, async () => assert.equal(await addressesOf(object), external.join(' ')));
  });

  test('a Service that requests a port used by the gateway or sshd gets an event instead of the port', async () => {
    const causes = { 443: /used by Service kube-system\/gateway/, 22: /n2: port 22\/TCP is not served/ };
    for (const [port, cause] of Object.entries(causes)) {
      await fleet.kubectl('expose', 'pod/web', `--name=p${port}`, `--port=${port}`, '--target-port=8080', '--type=LoadBalancer');
      await settle('the conflict is reported', async () =>
        assert.match(await fleet.kubectl('describe', `service/p${port}`), cause),
      );
    }
    assert.equal(await hosts[2].output('hostname'), 'n2');
    assert.equal(await site(external[2]), bridge.address);
    await fleet.kubectl('delete', 'service', 'p443', 'p22');
  });

  test('an older archive is refused, and so is a newer one on a node before the control plane', async () => {
    const [, node] = hosts;
    const old = await runningVersion(node);
    const refusals = {
      '0.1.0': /cannot downgrade from Flotilla \S+ to 0\.1\.0/,
      '99.0.0': /UpgradeOrder.*control plane cp runs/,
    };
    for (const [version, refusal] of Object.entries(refusals)) {
      const { code, stderr } = await node.run(`flotilla upgrade apply --archive ${await alteredRelease(node, ':', version)}`);
      assert.match(stderr, refusal);
      assert.equal(code, 1);
    }
    assert.equal(await runningVersion(node), old);
  });

  test('a failed upgrade leaves the old version running, and a good one replaces it', async () => {
    const [, node] = hosts;
    const podProcess = () => node.output("pgrep -f '^[^ ]*node -e'");
    const old = await runningVersion(node);
    const pod = await podProcess();
    const broken = await alteredRelease(node, "echo 'process.exit(3)' >kubelet.js");
    const { code, stderr } = await node.run(`flotilla upgrade apply --archive ${broken}`);
    assert.match(stderr, /kubelet keeps failing.*the previous version is running again/s);
    assert.equal(code, 1);
    assert.equal(await runningVersion(node), old);
    await node.output(`flotilla upgrade apply --archive ${await alteredRelease(node, 'echo >>kubelet.js')}`);
    assert.notEqual(await runningVersion(node), old);
    assert.equal(await podProcess(), pod);
    await settle('the site is served', async () => assert.equal(await site(external[1]), bridge.address));
  });

  test('create cluster installs its own archive on a host without Node.js', async () => {
    const [cp, , node] = hosts;
    await node.output('flotilla reset --force && rm -r /usr/local/lib/flotilla /usr/local/bin/flotilla');
    await fleet.kubectl('delete', 'node', node.name);
    const key = await cp.output("ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519 && cat .ssh/id_ed25519.pub");
    for (const host of [cp, node]) await host.output(`echo '${key}' >>.ssh/authorized_keys`);
    const spec = {
      hosts: hosts.map(({ name, address }, i) => ({ name, address, externalAddress: external[i] })),
      roleGroups: { 'control-plane': [cp.name], worker: [node.name] },
    };
    const printed = await cp.output(
      `echo '${JSON.stringify({ kind: 'Cluster', spec })}' >file && flotilla create cluster -f file`,
    );
    assert.match(printed, /^cp +\[install\] flotilla is already installed$/m);
    assert.match(printed, /^n2 +\[install\] flotilla installed$/m);
    await settle('it serves the site', async () => assert.equal(await site(external[2]), bridge.address));
  });

  test('with --node-load-balancer=false, port 443 stays closed until init is rerun with it enabled', async () => {
    const init = (flag = '') => hosts[0].output(`flotilla init --node-external-ip ${external[0]} ${flag}`);
    await init('--node-load-balancer=false');
    await init();
    await settle('the Service is pending', async () => assert.equal(await addressesOf('service/web'), ''));
    await settle('the node port stays', () => site(external[2], 30_082));
    await settle('port 443 is closed', () => assert.rejects(site(external[2]), /Failed to connect/));
    await init('--node-load-balancer');
    await settle('port 443 is open', async () => assert.equal(await site(external[2]), bridge.address));
  });
});
