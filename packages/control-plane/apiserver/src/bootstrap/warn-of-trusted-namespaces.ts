import { addressOwnerTypes, definitionOf, objectsReferringOutside, type ResourceNames, referringTypes } from '@flotilla/api';
import { defined, type Logger } from '@flotilla/base';
import { keepsLegacy, legacyAnnotation, trustedNamespaces } from '../legacy-behaviors.js';
import { cachedLists } from '../requests/cached-lists.js';
import type { Registry } from '../requests/registry.js';

const objectsListedMax = 100;

/** In a cluster that trusts its namespaces' users, logs the objects that they could not create otherwise. Never rejects. */
export async function warnOfTrustedNamespaces(registry: Registry, log: Logger): Promise<void> {
  const cached = ({ group, plural }: ResourceNames) =>
    registry.cached(defined(definitionOf({ group, resource: plural }), 'the resource is built in'));
  try {
    if (!(await keepsLegacy(registry, trustedNamespaces))) return;
    const objects = objectsReferringOutside(await cachedLists({ cached }, [...addressOwnerTypes, ...referringTypes]));
    if (objects.length === 0) return;
    log.warn(
      { count: objects.length, objects: objects.slice(0, objectsListedMax) },
      `without ${legacyAnnotation(trustedNamespaces)}, only a user with access to all namespaces can create these objects`,
    );
  } catch (error) {
    log.warn({ err: error }, 'failed to list the objects that reach outside their namespace; "flotilla why" lists them');
  }
}
