import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Pod } from '@flotilla/api';
import { pullCredentials } from './pull-credentials.js';

test('skips a missing image pull Secret with a Warning event', async () => {
  const pod: Pod = {
    ...{ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web', namespace: 'shop' } },
    spec: { containers: [], imagePullSecrets: [{ name: 'mine' }, { name: 'none' }] },
  };
  const auths = { 'registry.example': { username: 'ada', password: 'secret' } };
  const mine = { '.dockerconfigjson': Buffer.from(JSON.stringify({ auths })).toString('base64') };
  const config = {
    configMap: async () => undefined,
    secret: async (_: string, name: string) => (name === 'mine' ? mine : undefined),
  };
  const told: string[] = [];
  const events = {
    record: (_: Pod, type: string, reason: string, message: string) => told.push(`${type} ${reason}: ${message}`),
  };
  const found = await pullCredentials(pod, 'registry.example/app:1', config, events);
  assert.equal(found.length, 1);
  assert.deepEqual(told, [
    'Warning FailedToRetrieveImagePullSecret: Unable to retrieve some image pull secrets (none); attempting to pull the image may not succeed.',
  ]);
});
