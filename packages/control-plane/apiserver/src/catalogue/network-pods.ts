import {
  apiVersionOf,
  type Container,
  type Definition,
  type KubernetesObject,
  kinds,
  networkPods,
  type Pod,
  statusErrors,
} from '@flotilla/api';

const pods = kinds.pods as unknown as Definition; // widens the Pod definition to the generic type
const selectable = ['metadata.name', 'metadata.namespace', 'spec.nodeName'];

/**
 * Defines `networkpods`, a read-only view of pods with only the fields that NetworkPolicies need. It shares
 * the pods' storage and watch cache.
 */
export const networkPodsDefinition: Definition = {
  ...networkPods,
  listKind: `${networkPods.kind}List`,
  singular: networkPods.kind.toLowerCase(),
  shortNames: [],
  categories: [],
  verbs: ['list', 'watch'],
  model: pods.model,
  storagePath: pods.storagePath,
  conversion: {
    fromStorage: (pod: KubernetesObject) => networkPodOf(pod as Pod), // safe cast: this resource reads stored pods
    toStorage() {
      throw statusErrors.methodNotAllowed();
    },
  },
  subresources: [],
  scale: undefined,
  generation: false,
  allowUnconditionalUpdate: false,
  allowCreateOnUpdate: false,
  columns: pods.columns.slice(0, 1),
  selectableFields: Object.fromEntries(Object.entries(pods.selectableFields).filter(([field]) => selectable.includes(field))),
  nameProblems: pods.nameProblems,
};

/**
 * Reduces a pod to the fields that NetworkPolicies need. It copies an allowlist, so that fields added to Pod
 * later are not exposed.
 */
function networkPodOf({ metadata, spec, status }: Pod): Pod {
  return {
    apiVersion: apiVersionOf(networkPods),
    kind: networkPods.kind,
    metadata: pick(metadata, 'name', 'namespace', 'uid', 'resourceVersion', 'labels'),
    spec: {
      ...pick(spec, 'nodeName', 'hostNetwork'),
      containers: namedPorts(spec.containers),
      initContainers: namedPorts(spec.initContainers),
    },
    status: pick(status ?? {}, 'phase', 'podIP', 'podIPs'),
  } as Pod; // safe cast: the result has a subset of a Pod's fields, under another kind
}

function namedPorts(containers: readonly Container[] = []): readonly Container[] {
  return containers.flatMap((container) => {
    const ports = (container.ports ?? []).filter(({ name }) => name !== undefined);
    if (ports.length === 0) return [];
    return {
      ...pick(container, 'name', 'restartPolicy'),
      ports: ports.map((port) => pick(port, 'name', 'protocol', 'containerPort')),
    };
  });
}

function pick<T extends object, Key extends keyof T>(object: T, ...keys: readonly Key[]): Pick<T, Key> {
  return Object.fromEntries(keys.filter((key) => object[key] !== undefined).map((key) => [key, object[key]])) as Pick<T, Key>;
}
