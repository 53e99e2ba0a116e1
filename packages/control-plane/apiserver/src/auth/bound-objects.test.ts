import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Loose } from '../testing/registries.js';
import { boundObject } from './bound-objects.js';

test("reads a token's Secret from the store if the cache cannot be filled", async () => {
  const object = { metadata: { name: 'token' } };
  const registry: Loose = {
    cached: () => Promise.reject(new Error('the list failed')),
    get: async () => ({ object }),
  };
  assert.equal(await boundObject(registry, 'secrets', 'default', 'token'), object);
});
