// @test tier=all

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { gatewaySource, type NetworkPolicy } from '@flotilla/api';
import { ipOf, silentLogger } from '@flotilla/base';
import { systemClock } from '@flotilla/process';
import { PolicyTable } from '../policies/policy-table.ts';
import { namespace, pod, policy } from '../testing/policy-objects.ts';
import { addresses as addresses4, addresses6, makeTestHosts, namespacesMissing } from '../testing/test-hosts.ts';
import { SourceTable } from './source-table.ts';

/** Makes every packet of a host look like a node's own connection. */
const highestTtl = ['-c', 'echo 255 | tee /proc/sys/net/ipv4/ip_default_ttl /proc/sys/net/ipv6/conf/*/hop_limit'] as const;

describe("the gateway's source address", { concurrency: true }, () => {
  for (const [family, at, ip] of [
    ['IPv4', addresses4, 'ip'],
    ['IPv6', addresses6, 'ip6'],
  ] as const)
    test(`belongs only to the connections of the gateways' nodes: ${family}`, { skip: namespacesMissing }, async (t) => {
      const { host, podA, podB, neighbour, run, runInNeighbour, runInPods } = await makeTestHosts(t);
      const source = gatewaySource.addresses[family];
      const deps = { run, clock: systemClock, log: silentLogger };
      const [policies, table] = [new PolicyTable(family, at.ranges[2], deps), new SourceTable(family, deps)];
      const pods = [pod('shop/a', at.podA, { app: 'a' }), pod('shop/b', at.podB, { app: 'b' })];
      const enforce = (...all: readonly NetworkPolicy[]) =>
        policies.apply({ policies: all, pods, namespaces: [namespace('shop')], nodeName: 'node-1', nodeRanges: [at.ranges[0]] });
      const refused = () => 'refused';

      await enforce();
      await Promise.all([
        podA.serve(at.podA, 'CLIENT', 80),
        podA.serve(at.podA, undefined, 81),
        podB.serve(at.podB, 'CLIENT', 80),
      ]);
      const before = await host.ask(at.podA, 80);
      const open = await host.open(at.podA, 81);
      await table.apply([ipOf(at.podA)], [ipOf(at.outside)]);
      assert.equal(await host.roundTrip(open, 'ping'), 'ping', 'an earlier connection continues');
      assert.equal(await host.ask(at.podA, 80), source);
      assert.equal(await host.ask(at.podB, 80), before, 'a pod that is not listed');

      assert.equal(await neighbour.ask(at.podA, 80), at.outside, "what a gateway's node forwards");
      await runInNeighbour('sh', highestTtl);
      assert.equal(await neighbour.ask(at.podA, 80), source, 'what it opens itself');
      assert.equal(await neighbour.ask(at.podA, 80, at.farPod), at.farPod, 'a host without a gateway');

      const hostPort = `table ${ip} port { chain in { type nat hook prerouting priority -100; tcp dport 90 dnat to ${ip === 'ip' ? at.podA : `[${at.podA}]`}:80; }; }`;
      await run('nft', ['-f', '-'], `${hostPort}\n`);
      assert.equal(await neighbour.ask(at.host, 90), at.outside, 'a connection to a published port');

      // A restarted proxy writes the table again.
      const translated = await host.open(at.podA, 81);
      await new SourceTable(family, deps).apply([ipOf(at.podA)], [ipOf(at.outside)]);
      assert.equal(await host.roundTrip(translated, 'ping'), 'ping');

      const [, runInB] = runInPods;
      await runInB('sh', highestTtl);
      assert.equal(await podB.ask(at.podA, 80), at.podB, 'a pod');
      for (const address of [source, at.outside]) await runInB('ip', ['addr', 'add', address, 'dev', 'lo']);
      await enforce(policy('shop/closed', { podSelector: {}, ingress: [{ from: [{ ipBlock: { cidr: at.ranges[0] } }] }] }));
      const attempts = [podB.ask(at.podA, 80, source), podB.ask(at.podA, 80, at.outside), neighbour.ask(at.podA, 80)];
      assert.deepEqual(await Promise.all(attempts.map((one) => one.catch(refused))), ['refused', 'refused', 'refused']);
      const dropped = await run('nft', ['list', 'chain', ip, 'flotilla-source', 'forged']);
      assert.equal(dropped.match(/counter packets [1-9]/g)?.length, 2, dropped);

      const cidr = `${at.outside}/${ip === 'ip' ? 32 : 128}`;
      await enforce(policy('shop/node', { podSelector: {}, ingress: [{ from: [{ ipBlock: { cidr } }] }] }));
      assert.equal(await neighbour.ask(at.podA, 80), source, "a policy that admits the node's address");
    });
});
