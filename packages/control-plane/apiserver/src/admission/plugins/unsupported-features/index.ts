import type { AdmissionPlugin, AdmissionRequest } from '../../admission.js';
import { podPartsOf, podSpecPath, podTemplateResources } from '../pod-templates.js';
import { networkAddOnWarnings } from './network-add-on.js';

const noAllocation = 'dynamic resource allocation is not supported by Flotilla';

/** Warns the client that creates an object for a feature which the API accepts and nothing implements. */
export function unsupportedFeatures(): AdmissionPlugin {
  return {
    name: 'UnsupportedFeatures',
    handles: ({ operation, subresource, definition: { group, storagePath } }) =>
      operation === 'CREATE' &&
      subresource === '' &&
      (group === 'resource.k8s.io' || storagePath === 'pods' || podTemplateResources.has(storagePath)),

    async validate(request, reads) {
      const { storagePath } = request.definition;
      const hasPods = storagePath === 'pods' || podTemplateResources.has(storagePath);
      const spec = hasPods ? podPartsOf(storagePath, request.object)?.spec : undefined;
      const addOn = spec === undefined ? [] : await networkAddOnWarnings(spec, podSpecPath(storagePath), reads);
      for (const warning of [...warningsOf(request), ...addOn]) request.notes?.warn(warning);
    },
  };
}

function warningsOf({ definition: { group, storagePath }, object }: AdmissionRequest): readonly string[] {
  if (group === 'resource.k8s.io') return [`${noAllocation}: the object is stored, but its scheduler allocates no devices`];
  const { resourceClaims = [] } = podPartsOf(storagePath, object)?.spec ?? {};
  const path = podSpecPath(storagePath);
  return resourceClaims.length > 0 ? [`${path}.resourceClaims: ${noAllocation}; its kubelet does not start such pods`] : [];
}
