import {
  applySchemaDefaults,
  type CustomResourceDefinitionVersion,
  cloneJson,
  dropForbiddenNulls,
  equalJson,
  type KubernetesObject,
  type LocalConversion,
  pruneObject,
  schemaOf,
} from '@flotilla/api';

/**
 * Conversion strategy None: only apiVersion changes. Objects are pruned and defaulted on read with
 * the version's current schema, which may have changed since they were written. The defaults of the
 * version that an object is stored in come first. Defaults that would exceed their size limit are omitted,
 * so that the object and its list can still be read; a write reports the limit.
 */
export function noneConversion(
  group: string,
  version: CustomResourceDefinitionVersion,
  storage: CustomResourceDefinitionVersion,
  versions: readonly CustomResourceDefinitionVersion[],
): LocalConversion {
  const schema = schemaOf(version);
  const others = new Map(versions.filter((one) => one !== version).map((one) => [`${group}/${one.name}`, schemaOf(one)]));
  return {
    toStorage: (object) => ({ ...object, apiVersion: `${group}/${storage.name}` }),
    fromStorage(object) {
      const converted = { ...cloneJson(object), apiVersion: `${group}/${version.name}` };
      const members: Record<string, unknown> = converted;
      applySchemaDefaults(members, others.get(object.apiVersion ?? ''));
      pruneObject(members, schema);
      dropForbiddenNulls(members, schema);
      applySchemaDefaults(members, schema);
      return equalJson(converted, object) ? object : (converted as KubernetesObject); // safe cast: pruning keeps metadata
    },
  };
}
