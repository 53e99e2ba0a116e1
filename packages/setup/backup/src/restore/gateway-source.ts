import { defaultGatewaySource, gatewaySource, isRecord, type Persisted } from '@flotilla/api';
import type { Reporter } from '../reporter.ts';
import { isKind } from './namespace-objects.ts';

const { annotation, since } = gatewaySource;

/** Whether a saved object tells which address the gateway had. */
export function tellsGatewaySource({ kind, metadata: { namespace, name } }: Persisted): boolean {
  return namespace === since.namespace && [`ConfigMap/${since.name}`, 'Service/gateway'].includes(`${kind}/${name}`);
}

/**
 * A restored Service is new, so its pods would see the gateway's private address. A site that has not seen it yet may rely on the old one.
 * @param ofGateway the saved objects that `tellsGatewaySource` accepts
 */
export function withSavedGatewaySource(
  objects: readonly Persisted[],
  ofGateway: readonly Persisted[],
  reporter: Reporter,
): readonly Persisted[] {
  if (ofGateway.length === 0) return objects;

  const savedSince = ofGateway.find(({ kind }) => kind === 'ConfigMap');
  const backends = objects.filter(({ kind }) => /^(?:Ingress|\w+Route)$/.test(kind ?? '')).flatMap(backendNamesIn);
  return objects.map((object) => {
    const { name, annotations = {} } = object.metadata;
    const isOpen = isKind(object, 'v1/Service') && backends.includes(name) && annotations[annotation] === undefined;
    if (!isOpen || defaultGatewaySource(object, savedSince) === 'private') return object;

    reporter.warn(
      `Service ${name} is restored with ${annotation}=node, so that its pods see the gateway's earlier address. ` +
        `Set it to private once the application is ready for ${gatewaySource.addresses.IPv4}`,
    );
    return { ...object, metadata: { ...object.metadata, annotations: { ...annotations, [annotation]: 'node' } } };
  });
}

/** The names in every `service` of an Ingress, or in the `backendRefs` of a route. */
function backendNamesIn(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value.flatMap(backendNamesIn);
  if (!isRecord(value)) return [];
  const named = [value['service'], value['backendRefs']].flat().filter(isRecord);
  return [...named.map((backend) => backend['name']), ...Object.values(value).flatMap(backendNamesIn)];
}
