// @test tier=release cluster=small

import assert from 'node:assert/strict';
import { eventually, fileRequires } from '@flotilla/testing';
import { TestCollector } from '@flotilla/tracing/testing';
import { TestCluster } from '../harness/cluster.ts';
import { namespaceHosts, recentKubectl } from '../harness/requirements.ts';
import { whyIsRight } from '../harness/why-rule.ts';

const { after, before, test } = fileRequires(namespaceHosts, recentKubectl);

const collector = new TestCollector();
let cluster: TestCluster;

before(
  async () => {
    const upArgs = [`--tracing-endpoint=127.0.0.1:${await collector.listen()}`];
    cluster = await TestCluster.start({ hosts: 'namespaces', controlPlanes: 1, nodes: 1, bare: true, upArgs });
  },
  { timeout: 200_000 },
);
after(async () => {
  await cluster?.wipe();
  await collector.close();
});

/** The expected spans, each with its parent span. */
const expectedSpans = [
  ['apiserver /api/v1/namespaces/{:namespace}/pods', ''],
  ['etcd etcdserverpb.KV/Txn', 'apiserver etcdserverpb.KV/Txn'],
  ['kube-scheduler Scheduling', 'apiserver /api/v1/namespaces/{:namespace}/pods'],
  ['apiserver /api/v1/namespaces/{:namespace}/pods/{:name}/binding', 'kube-scheduler Scheduling'],
  ['kubelet runtime.v1.RuntimeService/RunPodSandbox', 'kubelet syncPod'],
  ['kubelet runtime.v1.ImageService/PullImage', 'kubelet syncPod'],
  ['kubelet runtime.v1.RuntimeService/CreateContainer', 'kubelet syncPod'],
  ['kubelet runtime.v1.RuntimeService/StartContainer', 'kubelet syncPod'],
  ['kubelet waitUntilReady', 'apiserver /api/v1/namespaces/{:namespace}/pods'],
] as const;

test('the trace with the UID of a pod covers its startup and links to the traces of its owners', async () => {
  const kubectl = (...args: string[]) => cluster.kubectl(args);
  await kubectl('create', 'deployment', 'traced', '--image=flotilla/pause');
  await kubectl('rollout', 'status', 'deployment/traced', '--timeout=60s');
  const traceOf = async (kind: string) => {
    const uid = await kubectl('get', kind, '-l', 'app=traced', '-o', 'jsonpath={.items[0].metadata.uid}');
    return uid.replaceAll('-', '');
  };
  const [deployment, replicaSet, pod] = await Promise.all([traceOf('deployment'), traceOf('replicaset'), traceOf('pod')]);
  await eventually('every component has exported its spans', () => {
    const spans = collector.trace(pod);
    const nameOf = (spanId: string) => {
      const found = spans.find((span) => span.spanId === spanId);
      return found === undefined ? spanId : `${found.service} ${found.name}`;
    };
    const told = spans.map(({ spanId, parentSpanId }) => [nameOf(spanId), nameOf(parentSpanId)] as const);
    const tellings = expectedSpans.map(([step]) => told.filter(([name]) => name === step));
    assert.deepEqual(
      tellings.map(([first]) => first),
      expectedSpans,
      told.join('\n'),
    );
    // Each expected span must occur only once, except etcd spans, because the store also receives requests
    // that are not about the pod.
    for (const [first, ...more] of tellings) if (first?.[0].startsWith('etcd') === false) assert.deepEqual(more, []);
    assert.equal(new Set(spans.map(({ spanId }) => spanId)).size, spans.length);
    const ids = new Set(['', ...spans.map(({ spanId }) => spanId)]);
    assert.ok(spans.every(({ parentSpanId }) => ids.has(parentSpanId)));
  });
  const linksOf = (traceId: string) => collector.trace(traceId)[0]?.links;
  assert.deepEqual(linksOf(pod), [`${replicaSet}/${replicaSet.slice(0, 16)}`]);
  assert.deepEqual(linksOf(replicaSet), [`${deployment}/${deployment.slice(0, 16)}`]);
  assert.deepEqual(linksOf(deployment), []);
});

test('why finds no problem', () => whyIsRight(cluster));
