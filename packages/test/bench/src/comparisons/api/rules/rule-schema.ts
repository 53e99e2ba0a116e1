type Json = Record<string, unknown>;

const bounded = { type: 'string', maxLength: 40 } as const;

/** One field of every type that rules can access; `self` is an object of this schema. */
const properties = {
  i: { type: 'integer' },
  n: { type: 'number' },
  b: { type: 'boolean' },
  s: bounded,
  d2: bounded,
  d: { type: 'string', format: 'date-time' },
  u: { type: 'string', format: 'duration' },
  by: { type: 'string', format: 'byte', maxLength: 40 },
  ios: { 'x-kubernetes-int-or-string': true },
  l: { type: 'array', maxItems: 5, items: bounded },
  li: { type: 'array', maxItems: 5, items: { type: 'integer' } },
  set: { type: 'array', maxItems: 5, items: bounded, 'x-kubernetes-list-type': 'set' },
  lm: {
    type: 'array',
    maxItems: 5,
    'x-kubernetes-list-type': 'map',
    'x-kubernetes-list-map-keys': ['k'],
    items: { type: 'object', required: ['k'], properties: { k: bounded, v: { type: 'integer' } } },
  },
  m: { type: 'object', maxProperties: 5, additionalProperties: bounded },
  o: { type: 'object', properties: { x: bounded, y: { type: 'integer' } } },
  absent: bounded,
  absentInt: { type: 'integer' },
  free: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
} as const;

export const sample: Json = {
  i: 5,
  n: 2.5,
  b: true,
  s: 'héllo',
  d2: '2024-01-01',
  d: '2024-05-06T07:08:09.123Z',
  u: '1h2m3.5s',
  by: 'aGk=',
  ios: 80,
  l: ['b', 'a'],
  li: [4, 2, 9],
  set: ['x', 'y'],
  lm: [{ k: 'a', v: 1 }, { k: 'b' }],
  m: { k: 'v', 'a.b': 'w' },
  o: { x: 'x', y: 3 },
  free: { any: 1 },
};

/** The field name for a validation rule's `fieldPath`, by which an error is traced back to that rule. */
export function memberOfRule(index: number): string {
  return `rule${index}`;
}

export function indexOfMember(field: string): number | undefined {
  const index = /\.rule(\d+)$/.exec(field)?.[1];
  return index === undefined ? undefined : Number(index);
}

/**
 * Builds a CRD with the given CEL validation rules.
 * @param group must be unique, so that CRDs do not collide
 */
export function definitionWith(group: string, rules: readonly Json[]): Json {
  const blamed = Object.fromEntries(rules.map((_, index) => [memberOfRule(index), { type: 'boolean' }]));
  const spec = { type: 'object', properties: { ...properties, ...blamed }, 'x-kubernetes-validations': rules };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `ruleds.${group}` },
    spec: {
      group,
      scope: 'Cluster',
      names: { plural: 'ruleds', kind: 'Ruled' },
      versions: [
        { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object', properties: { spec } } } },
      ],
    },
  };
}
