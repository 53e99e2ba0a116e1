import assert from 'node:assert/strict';
import os, { hostname } from 'node:os';
import { test } from 'node:test';
import { mockBuiltin } from './mock-builtin.js';

test('a named import follows the mocks of a test, and is the original again afterwards', async (t) => {
  const original = hostname;
  await t.test('with two mocks of one function', (inner) => {
    mockBuiltin(inner, os, 'hostname', () => 'first');
    const second = mockBuiltin(inner, os, 'hostname', () => 'second');
    assert.equal(hostname(), 'second');
    assert.equal(second.mock.callCount(), 1);
  });
  assert.equal(hostname, original);
});
