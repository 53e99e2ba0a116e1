type Json = Record<string, unknown>;

/** A CRD that covers the list and map types of a schema. */
export const customDefinition = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'edits.edited.example.com' },
  spec: {
    group: 'edited.example.com',
    scope: 'Namespaced',
    names: { plural: 'edits', singular: 'edit', kind: 'Edit', listKind: 'EditList' },
    versions: ['v1', 'v2'].map((name) => ({
      name,
      served: true,
      storage: name === 'v1',
      schema: { openAPIV3Schema: { type: 'object', properties: { spec: customSpec(), status: customStatus() } } },
      subresources: { status: {}, scale: { specReplicasPath: '.spec.replicas', statusReplicasPath: '.status.replicas' } },
    })),
  },
};

function customStatus(): Json {
  const item = { type: 'object', required: ['type'], properties: { type: { type: 'string' }, status: { type: 'string' } } };
  const list = { type: 'array', items: item, 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['type'] };
  return { type: 'object', properties: { replicas: { type: 'integer' }, conditions: list } };
}

function customSpec(): Json {
  const text = { type: 'string' };
  const port = {
    type: 'object',
    required: ['port'],
    properties: { port: { type: 'integer' }, protocol: { ...text, default: 'TCP' }, name: text },
  };
  const anything = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
  return {
    type: 'object',
    properties: {
      replicas: { type: 'integer' },
      plain: { type: 'array', items: text },
      set: { type: 'array', items: text, 'x-kubernetes-list-type': 'set' },
      ports: {
        type: 'array',
        items: port,
        'x-kubernetes-list-type': 'map',
        'x-kubernetes-list-map-keys': ['port', 'protocol'],
      },
      atomic: { type: 'object', properties: { a: text, b: text }, 'x-kubernetes-map-type': 'atomic' },
      map: { type: 'object', additionalProperties: text },
      any: anything,
      either: { 'x-kubernetes-int-or-string': true },
      deep: { type: 'object', properties: { one: { type: 'object', properties: { two: text, three: text } } } },
    },
  };
}

/** An object that sets every field of the CRD. */
export const customObject = {
  spec: {
    replicas: 1,
    plain: ['a', 'b'],
    set: ['a', 'b', 'c'],
    ports: [{ port: 80, name: 'a' }, { port: 80, protocol: 'UDP', name: 'b' }, { port: 81 }],
    atomic: { a: '1', b: '2' },
    map: { a: '1', b: '2' },
    any: { a: { b: [1, { c: 2 }] }, d: 'x' },
    either: '50%',
    deep: { one: { two: 'a', three: 'b' } },
  },
  status: { replicas: 1, conditions: [{ type: 'Ready', status: 'True' }, { type: 'Other' }] },
};
