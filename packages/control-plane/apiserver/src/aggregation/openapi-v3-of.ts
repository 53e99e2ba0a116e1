import { isRecord } from '@flotilla/api';

type Json = Record<string, unknown>;

const methods: ReadonlySet<string> = new Set(['get', 'put', 'post', 'delete', 'options', 'head', 'patch']);

/**
 * Converts the schemas and operations of an OpenAPI v2 document to v3, which `kubectl explain`
 * reads. Shared parameters and responses are inlined, and malformed parts become empty.
 */
export function openApiV3Of(v2: unknown): Json {
  const document = recordOf(withV3References(v2));
  return {
    openapi: '3.0.0',
    info: recordOf(document['info']),
    paths: mapValues(document['paths'], (item) => pathItemOf(recordOf(item), document)),
    components: { schemas: recordOf(document['definitions']) },
  };
}

function withV3References(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withV3References);
  if (!isRecord(value)) return value;
  const converted = mapValues(value, withV3References);
  const { $ref, ...siblings } = converted;
  if (typeof $ref !== 'string' || !$ref.startsWith('#/definitions/')) return converted;
  const reference = { $ref: $ref.replace('#/definitions/', '#/components/schemas/') };
  // Wrap the reference in `allOf`, because OpenAPI 3.0 ignores the siblings of `$ref`, such as a field's description.
  return Object.keys(siblings).length === 0 ? reference : { ...siblings, allOf: [reference] };
}

function pathItemOf({ parameters, ...item }: Json, document: Json): Json {
  return {
    ...mapValues(item, (value, name) => (methods.has(name) ? operationOf(recordOf(value), document) : value)),
    parameters: resolveParameters(parameters, document).flatMap(parameterOf),
  };
}

function operationOf({ consumes, produces, schemes: _, parameters, responses, ...operation }: Json, document: Json): Json {
  const resolved = resolveParameters(parameters, document);
  const body = resolved.find((parameter) => parameter['in'] === 'body');
  const requestBody = body && {
    required: body['required'] === true,
    content: contentOf(body['schema'], consumes ?? document['consumes']),
  };
  return {
    ...operation,
    ...(requestBody && { requestBody }),
    parameters: resolved.flatMap(parameterOf),
    responses: mapValues(responses, (response) => {
      const { description = '', schema } = resolve(response, document['responses']);
      return { description, content: contentOf(schema, produces ?? document['produces']) };
    }),
  };
}

/** Converts an OpenAPI v2 parameter to v3. A body or form parameter is omitted, because v3 describes it as a request body. */
function parameterOf({ name, in: location, description = '', required = false, ...schema }: Json): Json[] {
  return location === 'body' || location === 'formData' ? [] : [{ name, in: location, description, required, schema }];
}

function contentOf(schema: unknown, mediaTypes: unknown): Json {
  if (schema === undefined) return {};
  const types: readonly unknown[] = Array.isArray(mediaTypes) ? mediaTypes : ['*/*'];
  return Object.fromEntries(types.filter((type) => typeof type === 'string').map((type) => [type, { schema }]));
}

function resolveParameters(parameters: unknown, document: Json): Json[] {
  return Array.isArray(parameters) ? parameters.map((parameter) => resolve(parameter, document['parameters'])) : [];
}

/** Resolves `value` if it is a `$ref` into `section`, the document's top-level `parameters` or `responses`. */
function resolve(value: unknown, section: unknown): Json {
  const { $ref } = recordOf(value);
  return recordOf(typeof $ref === 'string' ? recordOf(section)[$ref.slice($ref.lastIndexOf('/') + 1)] : value);
}

function mapValues(record: unknown, convert: (value: unknown, name: string) => unknown): Json {
  return Object.fromEntries(Object.entries(recordOf(record)).map(([name, value]) => [name, convert(value, name)]));
}

function recordOf(value: unknown): Json {
  return isRecord(value) ? value : {};
}
