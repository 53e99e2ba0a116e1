import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CustomResourceDefinitionVersion } from '@flotilla/api';
import { noneConversion } from './none-conversion.js';

test('a stored object is read without the defaults that would make it huge', () => {
  const items = { type: 'object', properties: { note: { type: 'string', default: 'x'.repeat(10_000) } } };
  const openAPIV3Schema = { type: 'object', properties: { rows: { type: 'array', items } } };
  const version: CustomResourceDefinitionVersion = { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema } };
  const { fromStorage } = noneConversion('example.com', version, version, [version]);
  const table = (count: number, row: object) => ({
    apiVersion: 'example.com/v1',
    kind: 'Table',
    metadata: { name: 'a' },
    rows: Array.from({ length: count }, () => row),
  });

  assert.deepEqual(fromStorage(table(300, {})), table(300, { note: 'x'.repeat(10_000) }));
  assert.deepEqual(fromStorage(table(320, {})), table(320, {}));
});
