import { test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { startCluster } from 'flotilla/testing';
import { runOperator } from './operator.mjs';

test('a Website’s pods are replaced after a node failure, and garbage collected when the Website is deleted', {
  timeout: 120_000,
}, async (t) => {
  const cluster = await startCluster({ nodes: 2, manifests: [new URL('crd.yaml', import.meta.url)], tolerationSeconds: 0 });
  const stopping = new AbortController();
  const operator = runOperator(cluster.request, stopping.signal);
  t.after(async () => {
    stopping.abort();
    await operator.finally(cluster.stop);
  });

  const website = '/apis/example.com/v1/namespaces/default/websites/blog';
  const pods = '/api/v1/namespaces/default/pods';
  const until = async (path, holds) => {
    while (!holds(await cluster.request('GET', path))) await setTimeout(50, undefined, { signal: t.signal });
  };

  const spec = { image: 'nginx', replicas: 2 };
  await cluster.apply([{ apiVersion: 'example.com/v1', kind: 'Website', metadata: { name: 'blog' }, spec }]);
  await until(website, ({ status }) => status?.readyReplicas === 2);

  await cluster.failNode('node-1');
  await until(`${pods}?fieldSelector=spec.nodeName=node-2,status.phase=Running`, ({ items }) => items.length === 2);
  await cluster.recoverNode('node-1');

  cluster.setPodFate({ labels: { website: 'blog' } }, 'unready');
  await until(website, ({ status }) => status.readyReplicas === 0);

  await cluster.request('DELETE', website);
  await until(pods, ({ items }) => items.length === 0);
});
