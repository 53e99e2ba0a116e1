import assert from 'node:assert/strict';
import { test } from 'node:test';
import { kinds } from '@flotilla/api';
import { legacyAnnotation, loopbackEndpoints } from '../../../legacy-behaviors.js';
import type { Loose } from '../../../testing/registries.js';
import { loopbackEndpointPlugins } from './loopback-endpoints.js';

const slice = (...addresses: string[]) => ({ endpoints: [{ addresses }] });

async function admit(fields: object, annotations: object = {}): Promise<void> {
  const request: Loose = { operation: 'UPDATE', definition: kinds.endpointSlices, ...fields };
  const reads: Loose = { cached: () => ({ get: () => ({ metadata: { annotations } }) }) };
  for (const plugin of loopbackEndpointPlugins('192.0.2.1')) {
    if (plugin.handles(request)) await plugin.validate?.(request, reads);
  }
}

test('rejects a loopback address in an EndpointSlice or in Endpoints', async () => {
  for (const ip of ['127.3.0.1', '0::1', '::ffff:127.0.0.1']) {
    await assert.rejects(admit({ object: slice('10.0.0.127', ip) }), /addresses\[1\]: .*loopback range/);
    const object = { subsets: [{ notReadyAddresses: [{ ip }] }] };
    await assert.rejects(admit({ definition: kinds.endpoints, object }), /loopback range/);
  }
});

test('accepts a loopback endpoint that is already stored, or in an upgraded cluster', async () => {
  const object = slice('10.0.0.1', '127.0.0.1');
  await assert.doesNotReject(admit({ object, old: slice('127.0.0.1') }));
  await assert.doesNotReject(admit({ object }, { [legacyAnnotation(loopbackEndpoints)]: 'true' }));
});

test('does not check endpoints if the advertised address is unset or loopback', () => {
  for (const address of [undefined, '0.0.0.0', '127.11.1.1']) assert.deepEqual(loopbackEndpointPlugins(address), []);
});
