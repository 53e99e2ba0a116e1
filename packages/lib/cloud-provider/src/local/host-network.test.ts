import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { privileged, program, requires } from '@flotilla/testing';

const script = `
import { execSync } from 'node:child_process';
import { ManualClock, silentLogger } from '@flotilla/base';
import { Announcer } from './announcer.js';
import { hostRoutes } from './host-routes.js';
const clock = new ManualClock();
let announcements = 0;
const log = { ...silentLogger, info: () => announcements++ };
const sh = (command) => execSync(command, { encoding: 'utf8' });
sh('ip link add eth0 type veth peer name eth1; ip address add 192.0.2.1/24 dev eth0; ip link set eth0 up; ip link set eth1 up');
while (!sh('ip link show eth0').includes('state UP'));
const route = { destination: '10.244.1.0/24', via: '192.0.2.2' };
await hostRoutes.create(route);
await hostRoutes.create({ destination: '10.244.0.0/24', via: '192.0.2.1' });
const created = await hostRoutes.list();
await hostRoutes.delete(route);
const held = () => sh('ip -4 -o address show dynamic').match(/[\\d.]+\\/32/g) ?? [];
const announcer = new Announcer({ pool: ['192.0.2.8', '192.0.2.9'], interfaceName: undefined, lifetimeMs: 600_000, clock, log });
const stop = new AbortController();
const running = announcer.run(stop.signal);
await announcer.set(['192.0.2.9']);
const announced = held();
sh('ip address del 192.0.2.9/32 dev eth0');
clock.advance(200_000);
await new Promise(setImmediate);
await announcer.set(['192.0.2.9']);
const restored = held();
stop.abort();
await running;
console.log(JSON.stringify({ created, deleted: await hostRoutes.list(), announced, restored, announcements, released: held() }));
`;

test(
  'adds and removes pod routes and load balancer addresses in the kernel, and restores a missing address',
  requires(privileged, program('ip')),
  () => {
    const printed = execFileSync('unshare', ['--net', process.execPath, '--input-type=module', '-e', script], {
      cwd: new URL('.', import.meta.url),
      encoding: 'utf8',
    });
    assert.deepEqual(JSON.parse(printed), {
      created: [{ destination: '10.244.1.0/24', via: '192.0.2.2' }],
      deleted: [],
      announced: ['192.0.2.9/32'],
      restored: ['192.0.2.9/32'],
      announcements: 2,
      released: [],
    });
  },
);
