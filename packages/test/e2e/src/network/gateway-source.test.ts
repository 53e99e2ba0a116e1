// @test tier=release cluster=large

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gatewaySource, hostOfAddress } from '@flotilla/api';
import { eventually, fileRequires, program } from '@flotilla/testing';
import { writeImageArchive } from '../harness/image-archive.ts';
import { TestMachines } from '../harness/machines.ts';
import { busyboxLayer } from '../harness/public-images.ts';
import { machineHosts } from '../harness/requirements.ts';

const { test } = fileRequires(machineHosts, program('busybox', 'containerd'));
const names = ['cp1', 'n1'];
const image = 'localhost/peer:1';
/** As on a cloud VM, no interface has it. */
const publicAddress = '203.0.113.11';

/** A site with a pod on each node, which only the gateway may reach. */
function site(host: string): readonly object[] {
  const labels = { app: 'web' };
  const env = [{ name: 'NODE', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } }];
  const containers = [{ name: 'web', image, env, command: ['httpd', '-f', '-p', '0.0.0.0:80', '-h', '/www'] }];
  const template = { metadata: { labels }, spec: { containers, terminationGracePeriodSeconds: 0 } };
  const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name: 'web', port: { number: 80 } } } }];
  const gateway = { namespaceSelector: {}, podSelector: { matchLabels: { 'app.kubernetes.io/name': 'gateway' } } };
  const named = (apiVersion: string, kind: string, spec: object) => ({ apiVersion, kind, metadata: { name: 'web' }, spec });
  return [
    named('apps/v1', 'DaemonSet', { selector: { matchLabels: labels }, template }),
    named('v1', 'Service', { selector: labels, ports: [{ port: 80 }] }),
    named('networking.k8s.io/v1', 'Ingress', { rules: [{ host, http: { paths } }] }),
    named('networking.k8s.io/v1', 'NetworkPolicy', { podSelector: {}, ingress: [{ from: [gateway] }] }),
  ];
}

test('pods see one address for all gateways, with both runtimes and on each kind of pod network', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'flotilla-source-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const layer = await busyboxLayer(folder);
  mkdirSync(join(layer, 'www/cgi-bin'), { recursive: true });
  const script = '#!/bin/sh\nprintf "Content-Type: text/plain\\n\\n$NODE $REMOTE_ADDR\\n"\n';
  writeFileSync(join(layer, 'www/cgi-bin/peer'), script, { mode: 0o755 });
  const archive = await writeImageArchive(layer, { [image]: { Env: ['PATH=/bin'] } });

  const machines = await TestMachines.start(...names);
  t.after(() => machines.end());
  await machines.filterAddresses(false);
  const flotilla = (...args: readonly string[]) => machines.output('cp1', 'flotilla', ...args);
  const deploy = (host: string) => {
    const file = join(folder, 'site.yaml');
    writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items: site(host) }));
    return flotilla('deploy', '-f', file, '--app=web');
  };
  /** What each pod sees of each gateway, which uses the pods in turn. */
  const seen = async (host: string) => {
    const urls = names.flatMap((name) => Array<string>(4).fill(`http://${machines.address(name)}/cgi-bin/peer`));
    const text = await machines.onRouter('curl', '-fsS', '--fail-early', '--max-time', '5', '-H', `Host: ${host}`, ...urls);
    return [...new Set(text.trim().split('\n'))].sort();
  };
  const expected = names.map((name) => `${name} ${gatewaySource.addresses.IPv4}`);
  const allSeeIt = (what: string, host: string) =>
    eventually(what, async () => assert.deepEqual(await seen(host), expected), 120_000, 1_000);

  const [joinCommand = ''] = /flotilla join (?!.*--control-plane).*/.exec(await flotilla('init', '--schedulable')) ?? [];
  await machines.output('n1', ...joinCommand.split(' '), ...(await machines.startContainerd('n1')));
  await flotilla('image', 'load', archive);

  assert.match(
    await deploy(hostOfAddress(publicAddress) ?? ''),
    /^http:\/\/203\.0\.113\.11\/ \(the address must lead to 10\.77\./m,
  );
  await allSeeIt('over VXLAN', publicAddress);
  await assert.rejects(seen(machines.address('cp1')), /404/);

  await flotilla('change', 'network', '--pod-routing=direct');
  await allSeeIt('with direct routes', publicAddress);
  await flotilla('change', 'wireguard', 'on');
  await allSeeIt('over WireGuard', publicAddress);
});
