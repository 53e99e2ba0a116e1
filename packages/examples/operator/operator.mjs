import { setTimeout } from 'node:timers/promises';

/** Runs a Deployment for a Website, and reports how many of its pods are ready. */
async function reconcile(request, { apiVersion, kind, metadata: { namespace, name, uid }, spec }) {
  const labels = { website: name };
  const wanted = {
    metadata: { name, ownerReferences: [{ apiVersion, kind, name, uid, controller: true }] },
    spec: {
      replicas: spec.replicas,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: 'web', image: spec.image }] } },
    },
  };
  const deployments = `/apis/apps/v1/namespaces/${namespace}/deployments`;
  const deployment = await request('PATCH', `${deployments}/${name}`, wanted).catch((error) => {
    if (error.code !== 404) throw error;
    return request('POST', deployments, wanted);
  });
  const status = { readyReplicas: deployment.status.readyReplicas ?? 0 };
  await request('PATCH', `/apis/example.com/v1/namespaces/${namespace}/websites/${name}/status`, { status });
}

/** Reconciles every Website until the signal aborts. It polls to stay short; a real operator watches. */
export async function runOperator(request, signal) {
  while (!signal.aborted) {
    const { items } = await request('GET', '/apis/example.com/v1/websites');
    for (const website of items) {
      await reconcile(request, website).catch((error) => {
        if (error.code !== 404) throw error; // 404: the Website was deleted meanwhile
      });
    }
    await setTimeout(100);
  }
}
