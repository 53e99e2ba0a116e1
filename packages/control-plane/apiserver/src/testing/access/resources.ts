/** A resource that generated requests address. */
export interface SampleResource {
  readonly group: string;
  readonly plural: string;
  readonly kind: string;
  readonly namespaced: boolean;
  readonly subresources: readonly string[];
  /** The fields besides type and metadata that make an object valid. */
  readonly fields: object;
}

export const customGroup = 'access.example.com';

/**
 * Namespaces and objects use the same names, so that a router that confuses them still finds an
 * object.
 */
export const existingNames: readonly string[] = ['one', 'two'];

const podSpec = { nodeName: 'one', containers: [{ name: 'c', image: 'none' }] };
const labels = { app: 'a' };
const deploymentSpec = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: podSpec } };

export const sampleResources: readonly SampleResource[] = [
  { group: '', plural: 'namespaces', kind: 'Namespace', namespaced: false, subresources: ['status', 'finalize'], fields: {} },
  { group: '', plural: 'nodes', kind: 'Node', namespaced: false, subresources: ['status', 'proxy', 'proxy'], fields: {} },
  { group: '', plural: 'secrets', kind: 'Secret', namespaced: true, subresources: [], fields: {} },
  // Endpoints cover create-on-update: a PUT creates a missing object.
  { group: '', plural: 'endpoints', kind: 'Endpoints', namespaced: true, subresources: [], fields: {} },
  {
    group: '',
    plural: 'pods',
    kind: 'Pod',
    namespaced: true,
    subresources: ['status', 'log', 'exec'],
    fields: { spec: podSpec },
  },
  {
    group: 'apps',
    plural: 'deployments',
    kind: 'Deployment',
    namespaced: true,
    subresources: ['status', 'scale'],
    fields: { spec: deploymentSpec },
  },
  { group: customGroup, plural: 'widgets', kind: 'Widget', namespaced: true, subresources: ['status'], fields: {} },
  // This custom resource's paths resemble those of Namespaces.
  { group: customGroup, plural: 'namespaces', kind: 'Lookalike', namespaced: false, subresources: ['status'], fields: {} },
];

export function groupPath({ group }: SampleResource): string {
  return group === '' ? '/api/v1' : `/apis/${group}/v1`;
}

export function sampleObject({ group, kind, fields }: SampleResource, metadata: object): object {
  return { apiVersion: group === '' ? 'v1' : `${group}/v1`, kind, metadata, ...fields };
}
