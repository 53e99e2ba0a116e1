import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { type TestContext, test } from 'node:test';
import { ipOf, silentLogger, subnetOf } from '@flotilla/base';
import { type RunUnchecked, runUnchecked } from '../command.js';
import { remoteSockets } from '../testing/remote-sockets.js';
import { namespacesMissing } from '../testing/test-hosts.js';
import { Overlay, tunnelMac } from './overlay.js';
import { RouteTable } from './route-table.js';

test("derives a node's VXLAN MAC address from its IP", () => {
  assert.equal(tunnelMac('10.0.0.2'), '02:46:0a:00:00:02');
  assert.equal(tunnelMac('203.0.113.255'), '02:46:cb:00:71:ff');
});

test('creates no tunnel for nodes on the same subnet', async () => {
  const ran: string[] = [];
  const overlay = new Overlay(async (program, args) => {
    ran.push([program, ...args].join(' '));
    return '[{"dst":"192.0.2.0/24","dev":"eth0","protocol":"kernel"}]';
  });
  const routes = [{ destination: subnetOf('10.244.2.0/24'), via: ipOf('192.0.2.2') }];
  assert.deepEqual(await overlay.route(routes, [ipOf('10.244.1.0')], assert.ifError), routes);
  assert.deepEqual(ran, ['ip -j -4 route show proto kernel']);
});

/** Creates a network namespace that is removed after the test. */
async function makeHost(context: TestContext): Promise<{ readonly pid: number; readonly run: RunUnchecked }> {
  const holder: ChildProcess = spawn('unshare', ['--net', 'sh', '-c', 'ip link set lo up; echo; exec cat'], { stdio: 'pipe' });
  context.after(() => holder.stdin?.end());
  await once(holder.stdout!, 'data');
  const pid = holder.pid!;
  return {
    pid,
    run: (program, args, input) => runUnchecked('nsenter', [`--target=${pid}`, '--net', '--', program, ...args], input),
  };
}

test('pods and nodes reach pods on another subnet through VXLAN', {
  skip: namespacesMissing,
}, async (context) => {
  const [router, ...nodes] = await Promise.all([makeHost(context), makeHost(context), makeHost(context)]);
  await router!.run('sh', ['-c', 'echo 1 >/proc/sys/net/ipv4/ip_forward']);
  for (const [index, node] of nodes.entries()) {
    const n = index + 1;
    await node.run(
      'ip',
      ['-batch', '-'],
      `link add eth0 type veth peer name eth${n} netns ${router!.pid}\naddr add 10.${n}.0.2/24 dev eth0\nlink set eth0 up\nroute add default via 10.${n}.0.1\naddr add 10.244.${n}.7/32 dev lo\n`,
    );
    await router!.run('ip', ['-batch', '-'], `addr add 10.${n}.0.1/24 dev eth${n}\nlink set eth${n} up\n`);
  }
  const sync = async (index: number) => {
    const { run } = nodes[index]!;
    const other = 2 - index;
    const routes = [`10.244.${other}.0/24`, `fd00:${other}::/64`].map((cidr) => ({
      destination: subnetOf(cidr),
      via: ipOf(`10.${other}.0.2`),
    }));
    const own = [ipOf(`10.244.${index + 1}.0`), ipOf(`fd00:${index + 1}::`)];
    const overlay = new Overlay(run);
    const table = new RouteTable(run, silentLogger);
    await table.sync(await overlay.route(routes, own, assert.ifError));
    return { overlay, table };
  };
  const { overlay, table } = await sync(0);
  await sync(1);
  await sync(1); // simulates a proxy restart
  const [first, second] = nodes;
  const client = remoteSockets(first!.pid);
  const server = remoteSockets(second!.pid);
  context.after(() => Promise.all([client.close(), server.close()]));
  const long = 'x'.repeat(100_000);
  const { port } = await server.serve('10.244.2.7', `CLIENT ${long}`);
  assert.equal(await client.ask('10.244.2.7', port, '10.244.1.7'), `10.244.1.7 ${long}`);
  assert.equal(await client.ask('10.244.2.7', port), `10.244.1.0 ${long}`, 'the node itself, by its address in the tunnel');
  const ipv6 = await server.serve('fd00:2::', `CLIENT ${long}`);
  assert.equal(await client.ask('fd00:2::', ipv6.port), `fd00:1:: ${long}`, 'IPv6 through an IPv4 network');
  assert.match(await first!.run('ip', ['link', 'show', 'flotilla.vxlan']), / mtu 1450 /);
  await table.removeAll();
  await overlay.remove();
  assert.ok(!(await first!.run('ip', ['link'])).includes('vxlan'));
  await assert.rejects(client.ask('10.244.2.7', port, '10.244.1.7'));
});
