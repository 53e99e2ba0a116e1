import type { KubernetesObject } from '@flotilla/api';
import { customDefinition } from '@flotilla/api';

const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
const version = { name: 'v1beta1', served: true, storage: true, schema };
const names = { plural: 'pods', singular: 'pod', kind: 'PodMetrics', listKind: 'PodMetricsList' };
const unchanged = (object: KubernetesObject) => object;

/** Lets a fake API server act as the metrics API. */
export const podMetricsDefinition = customDefinition(
  {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'pods.metrics.k8s.io' },
    spec: { group: 'metrics.k8s.io', scope: 'Namespaced', names, versions: [version] },
  },
  version,
  {
    rulesOf: () => () => ({ errors: [], forgiven: [] }),
    conversionOf: () => ({ toStorage: unchanged, fromStorage: unchanged }),
  },
);
