import assert from 'node:assert/strict';
import { test } from 'node:test';
import { acmeAnnotations, acmeNames, gatewayControllerName, type Persisted, resourceTypes } from '@flotilla/api';
import { ago, make, viewOf } from '../testing/objects.js';
import { analyse } from '../testing/pods.js';
import type { View } from '../view.js';

const settings = make('ConfigMap', acmeNames.settings, {}, { namespace: acmeNames.namespace });
const classOf = (controller: string) => make('IngressClass', 'web', { spec: { controller } });
const own = classOf(gatewayControllerName);

function ingress(name: string, metadata: object = {}, hosts = ['shop.example.com']): Persisted {
  const spec = { ingressClassName: 'web', tls: [{ secretName: 'tls', hosts }] };
  return make('Ingress', name, { spec }, { creationTimestamp: ago(1), ...metadata });
}

function advice(objects: readonly [Persisted, ...Persisted[]], view: Partial<View> = {}): string {
  const { findings } = analyse(objects, view, resourceTypes.ingresses);
  return findings.map(({ fix, isNormal }) => `${isNormal ? 'normal' : 'problem'}: ${fix.text}`).join();
}

test('says to wait for a Secret that ACME will issue, which becomes a problem if no order begins', () => {
  assert.match(advice([ingress('a'), own, settings]), /^normal: Wait for the order/);
  assert.match(advice([ingress('a', { creationTimestamp: ago(600) }), own, settings]), /^problem: .*controller manager's log/);
});

test('says to create a Secret that ACME leaves alone', () => {
  const optedOut = ingress('b', { annotations: { [acmeAnnotations.enabled]: 'false' } });
  const cases = [
    [ingress('a'), own],
    [ingress('a'), classOf('example.com/other'), settings],
    [ingress('a'), optedOut, own, settings],
    [ingress('a', {}, []), own, settings],
  ] as const;
  for (const objects of cases) assert.equal(advice(objects), 'problem: Create the Secret.');
});

test('names both ways for a user who may not see whether ACME is enabled', () => {
  const { get } = viewOf([own]);
  const restricted: View['get'] = (type, namespace, name) =>
    namespace === 'kube-system' ? undefined : get(type, namespace, name);
  assert.match(advice([ingress('a'), own], { get: restricted }), /If the cluster has ACME enabled, wait/);
});
