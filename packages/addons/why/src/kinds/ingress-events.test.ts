import assert from 'node:assert/strict';
import { test } from 'node:test';
import { analyseCluster } from '../analysers.js';
import { ago, make, viewOf } from '../testing/objects.js';
import { analyseIngress } from './ingress.js';

test("the gateway's warning about an Ingress is a finding until the gateway accepts it", () => {
  const ingress = make('Ingress', 'shop', { spec: {} });
  const event = (type: string, reason: string, age: number) =>
    make('Event', reason, {
      type,
      reason,
      message: 'the host is taken',
      involvedObject: ingress.metadata,
      lastTimestamp: ago(age),
    });
  const evidence = (...events: (typeof ingress)[]) =>
    analyseCluster(viewOf([ingress, ...events])).flatMap((one) => (one.reason === 'IngressRejected' ? one.evidence : []));
  assert.deepEqual(evidence(event('Warning', 'Rejected', 5)), ['the host is taken']);
  assert.deepEqual(evidence(event('Warning', 'Rejected', 5), event('Normal', 'Accepted', 2)), []);
});

test('the summary of an Ingress names the other users of its hosts', () => {
  const ingress = make('Ingress', 'shop', { spec: {} });
  const message = 'host "a" is also named by Ingress "team/blog"';
  const view = viewOf([ingress, make('Event', 'e', { reason: 'HostUsers', message, involvedObject: ingress.metadata })]);
  assert.match(analyseIngress(view, ingress as never).summary, /Host "a" is also named by Ingress "team\/blog"\.$/);
});
