import {
  equalJson,
  type FieldError,
  fieldErrorText,
  isInt64,
  isRecord,
  type KubernetesObject,
  validateAnnotations,
  validateLabels,
} from '@flotilla/api';

interface Review {
  readonly kind: string;
  readonly apiVersion: string;
}

type Texts = Readonly<Record<string, string>>;

/** What a webhook's answer must have at one path. `sent` is the value at that path in what the answer should echo. */
interface Requirement {
  readonly path: readonly string[];
  isMet(received: unknown, sent: unknown): boolean;
  message(received: unknown, sent: unknown): string;
}

const isEcho = (received: unknown, sent: unknown) => received === sent;

/** In the order in which they are reported. A v1beta1 webhook need not echo `kind`, `apiVersion` and `uid`. */
const reviewRequirements: readonly (Requirement & { readonly isV1Only?: true })[] = [
  {
    path: [],
    isV1Only: true,
    isMet: (received, sent) => ['kind', 'apiVersion'].every((key) => valueAt(received, [key]) === valueAt(sent, [key])),
    message: (received, sent) => `expected webhook response of ${kindText(sent)}, got ${kindText(received)}`,
  },
  { path: ['response'], isMet: isRecord, message: () => 'no response provided' },
  {
    path: ['response', 'uid'],
    isV1Only: true,
    isMet: isEcho,
    message: (received, sent) => `expected response.uid=${JSON.stringify(sent)}, got ${JSON.stringify(received ?? '')}`,
  },
  {
    path: ['response', 'result'],
    isMet: (result) => valueAt(result, ['status']) === 'Success',
    message: (result) => textAt(result, 'message') || `response.result.status was '${textAt(result, 'status')}', not 'Success'`,
  },
];

/** The requirements on a converted object, by the part that they concern, in the order in which they are reported. */
const objectRequirements: readonly (readonly [ConvertedObjectError['part'], Requirement])[] = [
  ['version', { path: [], isMet: isRecord, message: () => 'not an object' }],
  ['version', sameType('apiVersion', 'groupVersion')],
  ['version', sameType('kind', 'kind')],
  ['identity', sameIdentity('name', 'name')],
  ['identity', sameIdentity('namespace', 'namespace')],
  ['identity', sameIdentity('uid', 'UID')],
  ['metadata', { path: ['metadata'], isMet: isRecord, message: () => 'missing metadata in converted object' }],
  ['metadata', stringMap('labels')],
  ['metadata', validIfChanged('labels', (texts) => validateLabels(texts, 'metadata.labels'))],
  ['metadata', stringMap('annotations')],
  // The path is singular, as in Kubernetes' error.
  ['metadata', validIfChanged('annotations', (texts) => validateAnnotations(texts, 'metadata.annotation'))],
];

/**
 * Returns the converted objects from a conversion webhook's response.
 * @throws Error if the response does not match the ConversionReview or reports a failure
 */
export function convertedObjects(review: Review, uid: string, answer: unknown): readonly unknown[] {
  const sent = { ...review, response: { uid } };
  for (const requirement of reviewRequirements) {
    if (requirement.isV1Only && review.apiVersion.endsWith('/v1beta1')) continue;
    const problem = problemWith(requirement, answer, sent);
    if (problem !== undefined) throw new Error(problem);
  }

  const objects = valueAt(answer, ['response', 'convertedObjects']);
  return Array.isArray(objects) ? objects : [];
}

/** An invalid converted object. `part` selects which of Kubernetes' error messages applies. */
export class ConvertedObjectError extends Error {
  readonly part: 'version' | 'identity' | 'metadata';

  constructor(part: ConvertedObjectError['part'], message: string) {
    super(message);
    this.part = part;
  }
}

/**
 * Validates a converted object and restores the original metadata, of which a webhook may change
 * only labels and annotations.
 * @throws ConvertedObjectError if the version, kind, identity or metadata is wrong
 */
export function acceptConverted(original: KubernetesObject, converted: unknown, apiVersion: string): KubernetesObject {
  const sent = { ...original, apiVersion };
  for (const [part, requirement] of objectRequirements) {
    const problem = problemWith(requirement, converted, sent);
    if (problem !== undefined) throw new ConvertedObjectError(part, problem);
  }

  const accepted = converted as KubernetesObject; // safe cast: it meets the requirements
  const { labels: _labels, annotations: _annotations, ...kept } = original.metadata;
  const { labels, annotations } = accepted.metadata;
  const metadata = { ...kept, ...(labels && { labels }), ...(annotations && { annotations }) };
  return { ...accepted, kind: original.kind, metadata };
}

function problemWith({ path, isMet, message }: Requirement, received: unknown, sent: unknown): string | undefined {
  const values = [valueAt(received, path), valueAt(sent, path)] as const;
  return isMet(...values) ? undefined : message(...values);
}

function sameType(field: string, title: string): Requirement {
  const message = (received: unknown, sent: unknown) => `invalid ${title} (expected ${sent ?? ''}, received ${text(received)})`;
  return { path: [field], isMet: isEcho, message };
}

function sameIdentity(field: string, title: string): Requirement {
  return {
    path: ['metadata', field],
    isMet: (received, sent) => text(received) === (sent ?? ''),
    message: (received, sent) => `must have the same ${title}: ${sent ?? ''} != ${text(received)}`,
  };
}

function stringMap(field: string): Requirement {
  const firstNonString = (map: object) => Object.entries(map).find(([, value]) => typeof value !== 'string');
  return {
    path: ['metadata', field],
    isMet: (map) => map === undefined || map === null || (isRecord(map) && firstNonString(map) === undefined),
    message(map) {
      if (!isRecord(map)) return `invalid metadata.${field} of type ${goType(map)} in converted object`;
      const [key, value] = firstNonString(map) ?? [];
      return `metadata.${field}[${key}] must be a string, but is ${goType(value)} in converted object`;
    },
  };
}

/** An invalid map that the webhook only passed on is accepted, so that the stored object stays readable. */
function validIfChanged(field: string, validate: (texts: Texts) => readonly FieldError[]): Requirement {
  const errorsOf = (map: unknown) => validate((map ?? {}) as Texts); // safe cast: `stringMap` is required first
  return {
    path: ['metadata', field],
    isMet: (received, sent) => equalJson(received, sent) || errorsOf(received).length === 0,
    message(received) {
      const texts = errorsOf(received).map(fieldErrorText);
      return texts.length === 1 ? texts.join() : `[${texts.join(', ')}]`;
    },
  };
}

function valueAt(document: unknown, path: readonly string[]): unknown {
  return path.reduce((value, key) => (isRecord(value) ? value[key] : undefined), document);
}

/** The Go type name of a decoded JSON value. */
function goType(value: unknown): string {
  if (value === null) return '<nil>';
  if (Array.isArray(value)) return '[]interface {}';
  if (typeof value === 'object') return 'map[string]interface {}';
  if (typeof value === 'number' || typeof value === 'bigint') return isInt64(value) ? 'int64' : 'float64';
  return typeof value === 'boolean' ? 'bool' : 'string';
}

function kindText(document: unknown): string {
  return `${textAt(document, 'apiVersion')}, Kind=${textAt(document, 'kind')}`;
}

function textAt(document: unknown, key: string): string {
  return text(valueAt(document, [key]));
}

function text(value: unknown): string {
  return typeof value === 'string' ? value : '';
}
