import { hasReason, kinds } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';

export const benchNamespace = 'bench';

/** Creates the benchmark's Namespace, and its default ServiceAccount in case no controller does. Either may already exist. */
export async function createBenchNamespace(client: ApiClient): Promise<void> {
  await client
    .resource(kinds.namespaces)
    .create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: benchNamespace }, spec: {} })
    .catch(ignoreExisting);
  const metadata = { name: 'default', namespace: benchNamespace };
  await client
    .resource(kinds.serviceAccounts)
    .create({ apiVersion: 'v1', kind: 'ServiceAccount', metadata })
    .catch(ignoreExisting);
}

export function ignoreExisting(error: unknown): void {
  if (!hasReason(error, 'AlreadyExists')) throw error;
}

/** A pod like those of a Deployment: about 2.9 kB as it is returned, with managed fields. */
export const benchPod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: {
    generateName: 'web-7d4b9c6f5-',
    labels: { app: 'web', 'pod-template-hash': '7d4b9c6f5', tier: 'frontend' },
    annotations: {
      'prometheus.io/scrape': 'true',
    },
  },
  spec: {
    containers: [
      {
        name: 'web',
        image: 'registry.example.com/shop/web:1.42.0',
        args: ['--listen=:8080', '--log-format=json'],
        ports: [{ name: 'http', containerPort: 8080 }],
        env: [{ name: 'SETTING_0', value: 'https://backend-0.bench.svc.cluster.local:8443/api/v1' }],
        resources: { requests: { cpu: '100m', memory: '128Mi' }, limits: { cpu: '1', memory: '256Mi' } },
        readinessProbe: { httpGet: { path: '/ready', port: 'http', scheme: 'HTTP' }, periodSeconds: 10, timeoutSeconds: 2 },
        volumeMounts: [{ name: 'cache', mountPath: '/var/cache/web' }],
      },
    ],
    volumes: [{ name: 'cache', emptyDir: {} }],
  },
};
