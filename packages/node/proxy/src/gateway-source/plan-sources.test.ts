import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type EndpointSlice, gatewaySource, type Service } from '@flotilla/api';
import { planSources } from './plan-sources.ts';

const times = { old: '2026-01-01T00:00:00Z', new: '2026-02-01T00:00:00Z' };
const since = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { creationTimestamp: times.new } };

function service(age: keyof typeof times, stated?: string): Service {
  const annotations = stated === undefined ? {} : { [gatewaySource.annotation]: stated };
  return { apiVersion: 'v1', kind: 'Service', metadata: { creationTimestamp: times[age], annotations }, spec: {} };
}

/** Plans for Services that all have an unready pod on this node, and a pod on another. */
function plan(services: readonly Service[], isUpgraded = true) {
  const endpoints = [
    { addresses: ['10.244.1.2'], nodeName: 'here', conditions: { ready: false } },
    { addresses: ['10.244.2.2'], nodeName: 'there' },
  ];
  const slices = services.map(
    (): EndpointSlice => ({
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: {},
      addressType: 'IPv4',
      endpoints,
    }),
  );
  const serviceOf = (slice: EndpointSlice) => services[slices.indexOf(slice)];
  return planSources({ nodeName: 'here', slices, serviceOf, since: isUpgraded ? since : undefined });
}

for (const [title, services, isPrivate] of [
  ['a new Service', [service('new')], true],
  ['a Service from before the upgrade', [service('old')], false],
  ['such a Service after its release', [service('old', 'private')], true],
  ['a new Service that declines it', [service('new', 'node')], false],
  ['a running site that gets a second Service', [service('new'), service('old')], false],
  ['a released site with another old Service', [service('old'), service('old', 'private')], true],
  ['Services with opposite annotations', [service('new', 'private'), service('new', 'node')], false],
] as const)
  test(`the pods of ${title} ${isPrivate ? 'see' : 'do not see'} the private address`, () => {
    assert.deepEqual(plan(services), { pods: isPrivate ? ['10.244.1.2'] : [], warnings: [] });
  });

test('until a control plane is upgraded, only the annotation counts', () => {
  assert.deepEqual(plan([service('new')], false).pods, []);
  assert.deepEqual(plan([service('new', 'private')], false).pods, ['10.244.1.2']);
});

test('an invalid annotation is reported, and changes nothing', () => {
  const { pods, warnings } = plan([service('old', 'true')]);
  assert.deepEqual([pods, warnings.map(({ reason }) => reason)], [[], ['InvalidGatewaySource']]);
});
