import type { Draft, Pod } from '@flotilla/api';
import type { AdmissionPlugin, AdmissionRequest } from '../../admission.js';
import { refused } from '../rejection.js';

const lists = ['initContainers', 'containers', 'ephemeralContainers'] as const;

/** Forces `imagePullPolicy: Always`, so that a pod cannot use a private image that another pod has pulled to the node. */
export function alwaysPullImages(): AdmissionPlugin {
  return {
    name: 'AlwaysPullImages',
    handles: ({ operation, definition, subresource }) =>
      (operation === 'CREATE' || operation === 'UPDATE') &&
      definition.storagePath === 'pods' &&
      (subresource === '' || subresource === 'ephemeralcontainers'),

    mutate(request) {
      for (const { container } of governed(request)) container.imagePullPolicy = 'Always';
    },

    validate(request) {
      const found = governed(request).find(({ container }) => container.imagePullPolicy !== 'Always');
      if (found === undefined) return;
      const value = JSON.stringify(found.container.imagePullPolicy);
      throw refused(request, `${found.path}.imagePullPolicy: Unsupported value: ${value}: supported values: "Always"`);
    },
  };
}

/** Of an update, only containers with an image that the pod did not have: older pods must remain editable. */
function governed({ object, old }: AdmissionRequest) {
  const before = new Set(containersOf(old).map(({ container }) => container.image));
  return containersOf(object).filter(({ container }) => !before.has(container.image));
}

function containersOf(pod: object | undefined) {
  const spec = (pod as Draft<Pod> | undefined)?.spec; // handles() admits only pods
  return lists.flatMap((list) => (spec?.[list] ?? []).map((container, i) => ({ container, path: `spec.${list}[${i}]` })));
}
