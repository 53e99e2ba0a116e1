// @test tier=release cluster=large

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { eventually, fileRequires, program } from '@flotilla/testing';
import { TestCluster } from '../harness/cluster.ts';
import { TestMachines } from '../harness/machines.ts';
import { machineHosts, namespaceHosts } from '../harness/requirements.ts';
import { WhyRule } from '../harness/why-rule.ts';

const { after, before, describe, test } = fileRequires(namespaceHosts, machineHosts, program('nft'));

interface Fault {
  /** The cause of the only finding. */
  readonly cause: RegExp;
  /** For a fault on several nodes. */
  readonly count?: number;
  /** The site keeps working. */
  readonly isHarmless?: boolean;
  inject(): Promise<unknown>;
  /** @param command the fix that `why` has printed */
  repair(command: string): Promise<unknown>;
}

const metadata = { name: 'web', namespace: 'shop', annotations: { 'flotilla.local/application': 'shop/shop' } };
const labels = { app: 'web' };
const container = { name: 'web', image: 'flotilla/hello', readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 2 } };
const template = { metadata: { labels }, spec: { containers: [container], tolerations: [{ operator: 'Exists' }] } };
const path = { path: '/', pathType: 'Prefix', backend: { service: { name: 'web', port: { number: 80 } } } };
/** An application with a site, and a pod on every node. */
const shop = JSON.stringify({
  apiVersion: 'v1',
  kind: 'List',
  items: [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } },
    { apiVersion: 'apps/v1', kind: 'DaemonSet', metadata, spec: { selector: { matchLabels: labels }, template } },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: labels, ports: [{ port: 80, targetPort: 8080 }] } },
    {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'Ingress',
      metadata,
      spec: { rules: [{ host: 'shop.test', http: { paths: [path] } }] },
    },
  ],
});
const rolledOut = 'rollout status -n shop daemonset/web --timeout=120s';
const questions = ['-n shop', '-n shop ingress/web', '-n shop --app shop'];

async function drill(
  t: TestContext,
  rule: WhyRule,
  { cause, count = 1, isHarmless = false, inject, repair }: Fault,
): Promise<void> {
  await inject();
  const injectedMs = Date.now();
  let command = '';
  try {
    const findings = await rule.names(t.name, cause);
    t.diagnostic(`named after ${Date.now() - injectedMs} ms`);
    assert.equal(findings.length, count, findings.map((one) => one.cause).join('\n'));
    command = findings[0]?.fix.command ?? '';
    await rule.agrees(t.name, questions, !isHarmless);
  } finally {
    await repair(command);
  }
  const repairedMs = Date.now();
  await rule.namesNone(t.name);
  t.diagnostic(`cleared after ${Date.now() - repairedMs} ms`);
}

describe('why names each fault of flotilla lab once, and its advice repairs it', () => {
  let cluster: TestCluster;
  const rule = new WhyRule((args) => cluster.flotilla('why', ...args));
  before(async () => {
    cluster = await TestCluster.start({ hosts: 'namespaces', controlPlanes: 1, nodes: 2, bare: true });
    await cluster.kubectl(['apply', '-f', '-'], { stdin: shop });
    await cluster.kubectl(rolledOut.split(' '));
    await rule.namesNone('the start');
  });
  after(() => cluster?.wipe());

  const flotilla = async (line: string) => {
    const [first = '', second = '', ...rest] = line.split(' ');
    const { code, stderr } = await (first === 'lab'
      ? cluster.flotilla(`lab ${second}`, ...rest)
      : cluster.flotilla(first, second));
    assert.equal(code, 0, stderr);
  };
  const follow = (command: string) => flotilla(command.replace('flotilla ', '') || 'lab undo');
  const faults = {
    'lab pause proxy-2': /node-2, proxy-2 is paused/,
    'lab slow kubelet-1': /node-1, kubelet-1 is slowed/,
    'lab pause scheduler-1': /control-plane-1, scheduler-1 is paused/,
    'lab pause loadbalancer': /loadbalancer is paused/,
    'lab slow node-1': /node-1, the network is slowed/,
    'lab cut node-2': /node-2, the network is cut/,
    'stop proxy-1': /node-1, proxy-1 is stopped/,
  };
  for (const [line, cause] of Object.entries(faults)) {
    const isHarmless = /kubelet|scheduler/.test(line);
    test(line, (t) => drill(t, rule, { cause, isHarmless, inject: () => flotilla(line), repair: follow }));
  }

  for (const addon of ['gateway', 'dns']) {
    const onBoth = (command: string) => () => Promise.all([1, 2].map((index) => flotilla(`${command} ${addon}-${index}`)));
    const cause = new RegExp(`^(?=.*node-1, ${addon}-1 is stopped)(?=.*node-2, ${addon}-2 is stopped)`, 's');
    test(`stop every ${addon}`, (t) => drill(t, rule, { cause, count: 2, inject: onBoth('stop'), repair: onBoth('start') }));
  }

  test('lab kill, repeatedly', (t) =>
    drill(t, rule, {
      cause: /node-1, proxy-1 keeps exiting/,
      async inject() {
        for (let kills = 1; kills <= 3; kills++) {
          await flotilla('lab kill proxy-1');
          await eventually('it restarts', () =>
            cluster.process((one) => one.name === 'proxy-1' && one.restarts >= kills && one.pid > 0),
          );
        }
      },
      repair: async () => {},
    }));
});

describe('why names each fault of a host or its network once', () => {
  let machines: TestMachines;
  const sh = (name: string, script: string) => machines.output(name, 'sh', '-ec', script);
  const rule = new WhyRule((args) => machines.run('cp', ['flotilla', 'why', ...args]));
  /** The resolver on `lan`. It responds with NXDOMAIN, or forwards to the address in a file. */
  const resolver = `const socket = dgram.createSocket('udp4', (query, client) => {
    const respond = (response) => socket.send(response, client.port, client.address);
    if (!fs.existsSync('/run/forward-to')) return respond(query.fill(0x81, 2, 3).fill(0x83, 3, 4));
    const upstream = dgram.createSocket('udp4', respond);
    upstream.send(query, 53, fs.readFileSync('/run/forward-to', 'utf8').trim());
    setTimeout(() => upstream.close(), 5000);
  }).bind(53)`;

  before(async () => {
    machines = await TestMachines.start('cp', 'n1', 'n2', 'lan');
    await machines.output('lan', 'sh', '-c', 'setsid node -e "$0" </dev/null >/dev/null 2>&1 &', resolver);
    for (const name of ['cp', 'n1', 'n2'])
      await sh(
        name,
        `echo nameserver ${machines.address('lan')} >/run/resolv.conf; mount --bind /run/resolv.conf /etc/resolv.conf`,
      );
    await sh('cp', 'flotilla init');
    const join = await sh('cp', 'flotilla token create --print-join-command');
    await Promise.all(['n1', 'n2'].map((name) => sh(name, join)));
    await sh('cp', `eval "$(flotilla env)"; echo '${shop}' | kubectl apply -f -; kubectl ${rolledOut}`);
  });
  after(() => machines?.end());

  test('doctor reports what the probes have reached, also under a NetworkPolicy that denies everything', async () => {
    const policy = `{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: deny}, spec: {policyTypes: [Ingress, Egress]}}`;
    await sh('cp', `eval "$(flotilla env)"; kubectl run idle --image=flotilla/pause; echo '${policy}' | kubectl apply -f -`);
    const reached =
      /OK: n1: Packets of \d+ bytes .* on cp, n1, n2\.\nOK: n1: Service kube-dns .*\nOK: n1: The upstream resolvers/;
    await eventually(
      'n1 has probed all',
      async () => assert.match(await sh('n1', 'flotilla doctor || true'), reached),
      90_000,
      5_000,
    );
    await rule.namesNone('the start');
  });

  const dropping = (name: string, family: string, hook: string, match: string) => ({
    inject: () =>
      sh(name, `nft 'table ${family} fault { chain drops { type filter hook ${hook} priority 0; ${match} drop; }; }'`),
    repair: () => sh(name, `nft delete table ${family} fault`),
  });
  const signalProxy = (signal: string) =>
    sh('n1', `kill -${signal} $(grep -Po '"pid":\\K\\d+' /var/lib/flotilla/pids/proxy.pid)`);
  const onWire = (match: string) => dropping('n2', 'netdev', 'ingress device eth0', match);
  const faults: Readonly<Record<string, Fault>> = {
    'a network that carries neither pod addresses nor the tunnel': {
      cause: /^Pod traffic is lost between node n2 and the other nodes$/,
      ...onWire('ip saddr 10.244.0.0/16 drop; udp dport 8472'),
    },
    'a path with a smaller MTU': {
      cause: /^Full-size packets of pods are lost between node n2 and the other nodes$/,
      ...onWire('meta l4proto udp meta length > 1200'),
    },
    'a firewall that forwards no new flow': {
      cause: /^Node n1 does not forward/,
      ...dropping('n1', 'inet', 'forward', 'ct state new'),
    },
    'a firewall that keeps pods from their node': {
      cause: /^Pods on node n1 cannot reach the Service of cluster DNS$/,
      ...dropping('n1', 'inet', 'input', 'ip saddr 10.244.0.0/16'),
    },
    "a firewall in front of the kubelet's port": {
      cause: /^The control plane cannot reach the kubelet of node n2$/,
      isHarmless: true,
      ...onWire('tcp dport 10250'),
    },
    'a process that hangs': {
      cause: /^On node n1, proxy fails its health check$/,
      inject: () => signalProxy('STOP'),
      repair: () => signalProxy('CONT'),
    },
    'a resolver that forwards back to the cluster': {
      cause: /resolve no outside names/,
      inject: () => sh('lan', `echo ${machines.address('cp')} >/run/forward-to`),
      repair: () => sh('lan', 'rm /run/forward-to'),
    },
    'an interface without its address': {
      cause: /^Node n2 is unreachable/,
      inject: () => sh('n2', 'ip address flush dev eth0'),
      repair: () => sh('n2', `ip address add ${machines.address('n2')}/24 dev eth0; ip route add default via 10.77.0.1`),
    },
  };
  for (const [name, fault] of Object.entries(faults)) test(name, (t) => drill(t, rule, fault));

  test('the faults have left events', async () => {
    const events = await sh('cp', 'eval "$(flotilla env)"; kubectl get events --field-selector involvedObject.kind=Node');
    for (const reason of ['PodNetworkProblem', 'ServiceProblem', 'UpstreamDNSProblem', 'ProcessProblem', 'KubeletUnreachable'])
      assert.match(events, new RegExp(`Warning +${reason} `));
  });
});
