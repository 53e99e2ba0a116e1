import assert from 'node:assert/strict';
import { test } from 'node:test';
import { kinds, releaseImagesAnnotation, releaseRecordLabel } from '@flotilla/api';
import { FakeCluster } from '@flotilla/client/testing';
import { usedImages } from './remove-on-nodes.js';

test('pruning spares the images of recorded releases', async (t) => {
  const api = await FakeCluster.start();
  t.after(() => api.stop());
  const annotations = { [releaseImagesAnnotation]: 'shop:1@sha256:a' };
  api.storage.create(kinds.secrets, 'default', {
    metadata: { name: 'r', labels: { [releaseRecordLabel]: 'shop' }, annotations },
  });
  assert.deepEqual([...(await usedImages(api.client()))], ['docker.io/library/shop@sha256:a']);
});
