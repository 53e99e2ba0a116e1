import { type Container, forbidden, resourceTypes, statusErrors } from '@flotilla/api';
import { resizeAddsResources } from '../../../legacy-behaviors.js';
import type { AdmissionPlugin } from '../../admission.js';
import { allowsLegacy } from '../../allows-legacy.js';
import { forKind } from '../for-kind.js';

/** Rejects a resize that adds a resource other than CPU or memory to a container. Always enabled. */
export function resizedResources(): AdmissionPlugin {
  return forKind(resourceTypes.pods, {
    name: 'ResizedResources',
    on: ['UPDATE resize'],

    async validate(request, reads) {
      // Containers are compared by index: validation ensures that the old and new pod list them in the same order.
      const { spec } = request.object;
      const { spec: before } = request.old;
      const errors = [
        ...indexesWithAdditions(spec.containers, before.containers).map(() =>
          forbidden('spec', 'only cpu and memory resources are mutable'),
        ),
        ...indexesWithAdditions(spec.initContainers, before.initContainers).map((index) =>
          forbidden(`spec.initContainers[${index}]`, 'only cpu and memory resources for init or sidecar containers are mutable'),
        ),
      ];
      if (errors.length === 0 || (await allowsLegacy(request, reads, resizeAddsResources))) return;
      throw statusErrors.invalid(request.definition, request.name, errors);
    },
  });
}

function indexesWithAdditions(now: readonly Container[] = [], before: readonly Container[] = []): number[] {
  return now.flatMap(({ resources }, index) => {
    const hasAddition = (['limits', 'requests'] as const).some((kind) => {
      const known = new Set(['cpu', 'memory', ...Object.keys(before[index]?.resources?.[kind] ?? {})]);
      return Object.keys(resources?.[kind] ?? {}).some((name) => !known.has(name));
    });
    return hasAddition ? [index] : [];
  });
}
