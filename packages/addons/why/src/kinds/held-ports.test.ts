import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Persisted, Service } from '@flotilla/api';
import { nodeLoadBalancer } from '@flotilla/client';
import { ago, make, viewOf } from '../testing/objects.ts';
import { analyseService } from './service.ts';

const held = (node: string, port = 22) => `${node}: port ${port}/TCP is not served, because a program on this node listens on it`;
const event = (message: string, seconds = 60, reason = 'SyncLoadBalancerFailed') =>
  make('Event', 'e', { reason, message, involvedObject: { uid: 'git' }, lastTimestamp: ago(seconds) });
const resolved = (node: string, seconds: number) => event(`No longer applies: ${held(node)}`, seconds, 'Resolved');

function causeWith(...objects: readonly Persisted[]): string {
  const service = make('Service', 'git', { spec: { type: 'LoadBalancer', selector: { app: 'git' }, ports: [{ port: 22 }] } });
  const { findings } = analyseService(viewOf([make('Node', 'a'), make('Node', 'b'), ...objects]), service as Persisted<Service>);
  return findings.find(({ reason }) => reason === 'PortHeldByHost')?.cause ?? '';
}

test('a port that hosts hold is named once, with the nodes that hold it now', () => {
  const userspace = event('b: listen tcp 10.0.0.2:22: bind: address already in use');
  assert.match(causeWith(event(held('a')), userspace), /^Port 22\/TCP of Service git is not served on a, b,/);
  assert.match(causeWith(event(held('a')), event(held('b')), resolved('a', 10), resolved('b', 100)), /served on b,/);
});

test('an event is ignored if it is old, or if its node or its port is gone', () => {
  assert.equal(causeWith(event(held('a'), 1_000), event(held('gone')), event(held('b', 23))), '');
});

test("the Service's own pod may hold the port on the host's network", () => {
  const pod = (hostNetwork: boolean) =>
    make('Pod', 'git', { spec: { nodeName: 'a', hostNetwork, containers: [] } }, { labels: { app: 'git' } });
  assert.equal(causeWith(event(held('a')), pod(true)), '');
  assert.notEqual(causeWith(event(held('a')), pod(false)), '');
});

test('the fix says how to disable the gateway only if that has the port', () => {
  const fixFor = (holder: string) => {
    const message = `port 443/TCP is used by Service ${holder}; free the port or choose another one`;
    const status = { conditions: [{ type: nodeLoadBalancer.condition, reason: 'PortConflict', message }] };
    const service = make('Service', 'caddy', { spec: { type: 'LoadBalancer', ports: [{ port: 443 }] }, status });
    const { findings } = analyseService(viewOf([]), service as Persisted<Service>);
    return findings.find(({ reason }) => reason === 'NoLoadBalancer')?.fix.text ?? '';
  };
  assert.match(fixFor('kube-system/gateway'), /disabledAddons=\[gateway\]/);
  assert.match(fixFor('blog/proxy'), /^Choose another port/);
});
