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
 * the version's current schema, which may have changed since they were written.
 */
export function noneConversion(
  group: string,
  version: CustomResourceDefinitionVersion,
  storage: CustomResourceDefinitionVersion,
): LocalConversion {
  const schema = schemaOf(version);
  return {
    toStorage: (object) => ({ ...object, apiVersion: `${group}/${storage.name}` }),
    fromStorage(object) {
      const converted = { ...cloneJson(object), apiVersion: `${group}/${version.name}` };
      const members: Record<string, unknown> = converted;
      pruneObject(members, schema);
      dropForbiddenNulls(members, schema);
      applySchemaDefaults(members, schema);
      return equalJson(converted, object) ? object : (converted as KubernetesObject); // metadata is never pruned
    },
  };
}
