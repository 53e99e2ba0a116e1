// @test tier=all

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@flotilla/base';
import { systemClock } from '@flotilla/process';
import { program, requires } from '@flotilla/testing';
import { readConfig } from '../config.ts';
import { addresses, makeTestHosts, namespacesMissing } from '../testing/test-hosts.ts';
import { AcceptRules, removeAcceptRules } from './accept-rules.ts';
import { hostRules } from './host-rules.ts';

const config = readConfig({
  bindAddress: '',
  healthzPort: 0,
  proxyMode: 'auto',
  clusterCidr: '10.244.0.0/16',
  serviceClusterIpRange: '10.96.0.0/16',
  nodeportAddresses: [],
  cleanup: false,
});

for (const catchAll of ['-P FORWARD DROP', '-A FORWARD -j DROP']) {
  test(`pod traffic is exempt from "iptables ${catchAll}", but not from a DROP rule for one port`, {
    skip: namespacesMissing || requires(program('iptables')).skip,
  }, async (t) => {
    const { podA, podB, run } = await makeTestHosts(t);
    for (const port of [80, 81]) await podA.serve(addresses.podA, 'a', port);
    for (const rule of ['-A FORWARD -p tcp --dport 81 -j DROP', catchAll]) await run('iptables', rule.split(' '));
    const before = await run('iptables', ['-S']);
    const programs: string[] = [];
    const rules = new AcceptRules(
      config,
      (name, ...rest) => {
        programs.push(name);
        return run(name, ...rest);
      },
      silentLogger,
    );
    assert.deepEqual([await rules.sync(), await rules.sync()], [true, true]);
    assert.deepEqual(programs, ['iptables', 'iptables-restore', 'iptables'], 'the second sync writes nothing');
    assert.equal(await podB.ask(addresses.podA, 80), 'a');
    await assert.rejects(podB.ask(addresses.podA, 81));
    await removeAcceptRules(run);
    assert.equal(await run('iptables', ['-S']), before);
  });
}

test('port 443 reaches the gateway despite "iptables -P INPUT DROP"', {
  skip: namespacesMissing || requires(program('iptables')).skip,
}, async (t) => {
  const { host, neighbour, run } = await makeTestHosts(t);
  await host.serve(addresses.host, 'gateway', 10_443);
  await run('nft', [
    `table ip t { chain c { type nat hook prerouting priority -100; tcp dport 443 dnat to ${addresses.host}:10443; }; }`,
  ]);
  await run('iptables', ['-P', 'INPUT', 'DROP']);
  await new AcceptRules(config, run, silentLogger).sync();
  assert.equal(await neighbour.ask(addresses.host, 443), 'gateway');
});

test('in userspace mode, a hostPort does not capture Services on the same port', { skip: namespacesMissing }, async (t) => {
  const { host, podA, podB, run } = await makeTestHosts(t);
  await run('ip', ['route', 'add', 'local', '10.96.0.0/16', 'dev', 'lo']);
  await run('nft', [
    `table ip ports { chain pre { type nat hook prerouting priority -101; fib daddr type local tcp dport 80 dnat to ${addresses.podA}; }; }`,
  ]);
  await host.serve('10.96.0.5', 'service', 80);
  await podA.serve(addresses.podA, 'hostPort', 80);
  await hostRules(config, true, { run, clock: systemClock, log: silentLogger })();
  assert.deepEqual([await podB.ask('10.96.0.5', 80), await podB.ask(addresses.host, 80)], ['service', 'hostPort']);
});

test("in userspace mode, the table of the gateway's address does not return with saved rules", {
  skip: namespacesMissing,
}, async (t) => {
  const { run } = await makeTestHosts(t);
  await run('nft', ['add table ip flotilla-source']);
  await hostRules(config, true, { run, clock: systemClock, log: silentLogger })();
  assert.doesNotMatch(await run('nft', ['list', 'tables']), /flotilla-source/);
});

test('an IPv4 cluster opens "ip6tables -P INPUT DROP" only while it serves the gateway over IPv6', {
  skip: namespacesMissing || requires(program('ip6tables')).skip,
}, async (t) => {
  const { run } = await makeTestHosts(t);
  await run('ip6tables', ['-P', 'INPUT', 'DROP']);
  const rules = new AcceptRules(config, run, silentLogger);
  for (const isServing of [true, false]) {
    assert.equal(await rules.sync(isServing), true);
    assert.equal((await run('ip6tables', ['-S'])).includes('--dport 30081:30082 -j ACCEPT'), isServing);
  }
});
