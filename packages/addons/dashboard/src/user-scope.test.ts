import assert from 'node:assert/strict';
import { test } from 'node:test';
import { statusErrors } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { namespacesOf } from './user-scope.ts';

test('a dashboard that may not list namespaces finds none, and reports any other failure', async () => {
  const user = { request: async () => ({ status: { allowed: false } }) } as unknown as ApiClient;
  const failingWith = (error: Error) => ({ resource: () => ({ list: () => Promise.reject(error) }) }) as unknown as ApiClient;
  assert.deepEqual(await namespacesOf(user, failingWith(statusErrors.forbidden(undefined, '', 'no role'))), []);
  await assert.rejects(namespacesOf(user, failingWith(new Error('connection refused'))), /connection refused/);
});

test("on a workstation, a user of one namespace starts in the kubeconfig's", async () => {
  const own = {
    defaultNamespace: 'shop',
    request: async ({ body }: { body: object }) => ({ status: { allowed: JSON.stringify(body).includes('"shop"') } }),
    resource: () => ({ list: () => Promise.reject(statusErrors.forbidden(undefined, '', 'no role')) }),
  } as unknown as ApiClient;
  assert.deepEqual(await namespacesOf(own, own), ['shop']);
});
