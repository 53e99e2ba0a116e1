import { hostname } from 'node:os';
import type { KubernetesObject, Persisted } from '@flotilla/api';

type Objects = readonly Persisted<KubernetesObject>[];
/** Normalized lines, which are the same in every run of a scenario, with their counts. */
export type Lines = ReadonlyMap<string, number>;

const omittedFields = new Set([
  'request',
  'token',
  'authentication.kubernetes.io/credential-id',
  'uid',
  'resourceVersion',
  'managedFields',
  'creationTimestamp',
  'selfLink',
  'apiVersion',
  'kind',
  'ca.crt',
]);
const hashLabels = ['pod-template-hash', 'controller-revision-hash', 'controller.kubernetes.io/hash'];
/** The length of the random suffix of generated names. */
const suffixLength = 5;
/** Fields that identify list items. */
const keyNames = ['type', 'name', 'key', 'ip', 'uid', 'topologyKey'];

/**
 * Converts objects to normalized lines, masking times, UIDs, hashes and generated names.
 * @param looks the objects at each checkpoint of one scenario, by checkpoint name
 */
export function normalizeSnapshots(looks: Readonly<Record<string, Objects>>): ReadonlyMap<string, Lines> {
  const plain = plainWords(Object.values(looks));
  return new Map(Object.entries(looks).map(([name, objects]) => [name, plainLines(objects, plain)]));
}

function plainLines(objects: Objects, plain: (line: string) => string): Lines {
  const lines = new Map<string, number>();
  for (const object of objects) {
    const said =
      object.kind === 'Event'
        ? [eventLine(object)]
        : [...fieldsOf(object, '')].map(([path, value]) => `${object.kind}/${object.metadata.name} ${path}: ${value}`);
    for (const line of said.map(plain)) lines.set(line, (lines.get(line) ?? 0) + 1);
  }
  return lines;
}

function eventLine(object: KubernetesObject): string {
  // The cast gives access to core/v1 Event fields; events.k8s.io Events are read through core/v1 too.
  const event = object as unknown as Readonly<Record<string, unknown>>;
  const about = event['involvedObject'] as Readonly<Record<string, string>>;
  const whom = `${about['apiVersion']} ${about['kind']}/${about['name']}${about['fieldPath'] === undefined ? '' : ` ${about['fieldPath']}`}`;
  const { component = '', host = '' } = (event['source'] ?? {}) as Readonly<Record<string, string>>;
  const by = `source=${component}@${host} by=${event['reportingComponent'] ?? ''}@${event['reportingInstance'] ?? ''}`;
  const times = ['eventTime', 'firstTimestamp', 'lastTimestamp'].filter((name) => (event[name] ?? null) !== null).join(' ');
  const related = event['related'] === undefined ? '' : ` related=${fieldsText(event['related'])}`;
  // record only whether the event repeated, because exact counts depend on timing
  const often = Number(event['count'] ?? 1) > 1 || event['series'] !== undefined ? 'often' : 'once';
  const how = `action=${event['action'] ?? ''} ${often}`;
  return `Event ${event['type']} ${event['reason']} ${whom}: ${event['message']} (${by} ${how}${related} ${times})`;
}

function fieldsText(value: unknown): string {
  return [...fieldsOf(value, '')]
    .map((pair) => pair.join('='))
    .toSorted()
    .join(' ');
}

/**
 * Flattens a value to its leaf fields. An empty list equals an absent one, since Go encodes nil as
 * omitted or null.
 */
function* fieldsOf(value: unknown, path: string): Generator<readonly [string, string]> {
  if (Array.isArray(value)) {
    for (const item of value) {
      const key = typeof item === 'object' && item !== null ? keyNames.find((name) => name in item) : undefined;
      yield* fieldsOf(item, `${path}[${key === undefined ? '' : (item as Record<string, string>)[key]}]`);
    }
  } else if (typeof value === 'object' && value !== null) {
    const entries = Object.entries(value);
    if (entries.length === 0) yield [path, '{}'];
    for (const [name, field] of entries) if (!omittedFields.has(name)) yield* fieldsOf(field, `${path}.${name}`);
  } else yield [path, JSON.stringify(value)];
}

/** Replaces template hashes with placeholders, numbered per owner. */
function plainHashes(objects: Objects): ReadonlyMap<string, string> {
  const counts = new Map<string, number>();
  const plain = new Map<string, string>();
  for (const { kind, metadata } of objects) {
    const hash = hashLabels.map((label) => metadata.labels?.[label]).find((value) => value !== undefined);
    if (hash === undefined || kind === 'Pod' || plain.has(hash)) continue;
    const owner = metadata.ownerReferences?.[0]?.name ?? metadata.name;
    const count = (counts.get(owner) ?? 0) + 1;
    counts.set(owner, count);
    plain.set(hash, `{hash${count}}`);
  }
  return plain;
}

/** Masks generated names, including those of pods deleted before any checkpoint. */
function plainNames(objects: Objects): ReadonlyMap<string, string> {
  const plain = new Map<string, string>();
  for (const object of objects) {
    const { name, generateName = name } = object.metadata;
    if (object.kind === 'Event') {
      const { involvedObject: about } = object as unknown as { involvedObject: { kind: string; name: string } };
      const [, generated] = (about.kind === 'Pod' && /^(.*-)[bcdfghjklmnpqrstvwxz2456789]{5}$/.exec(about.name)) || [];
      if (generated !== undefined) plain.set(about.name, `${generated}*`);
    } else if (name.length === generateName.length + suffixLength) plain.set(name, `${generateName}*`);
  }
  return plain;
}

/** Returns a function that replaces run-specific values in a line with stable placeholders. */
function plainWords(looks: readonly Objects[]): (line: string) => string {
  const objects = [...new Map(looks.flat().map((object) => [object.metadata.uid, object])).values()].toSorted(byAge);
  const names = [...plainNames(objects)].toSorted(([a], [b]) => b.length - a.length);
  const hashes = plainHashes(objects);
  return (line) => {
    let text = line;
    for (const [name, plain] of names) text = text.replaceAll(name, plain);
    for (const [hash, plain] of hashes) text = text.replaceAll(hash, plain);
    return (
      text
        .replaceAll(/(\{hash\d+\}-)[a-z0-9]{5}\b/g, '$1*') // mask the name suffixes of pods that were deleted before any snapshot
        .replaceAll(/((?:Created|Deleted) pod: \S+-)[a-z0-9]{5}(?= )/g, '$1*')
        .replaceAll(/(pods \\?"\S+-)[a-z0-9]{5}(?=\\?" is forbidden)/g, '$1*')
        // lowercase the verb in StatefulSet events, as Kubernetes 1.34 writes it
        .replaceAll(/\b(Create|Update|Delete)(?= (Pod|Claim) .* in StatefulSet )/g, (verb) => verb.toLowerCase())
        .replaceAll(/(kube-api-access-)[a-z0-9]{5}\b/g, '$1*')
        .replaceAll(/[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}/g, '{uid}')
        .replaceAll(/\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z| \+0000 UTC)/g, '{time}')
        .replaceAll(/(Successfully assigned \S+ to )\S+/g, '$1{node}')
        .replaceAll(/(^Pod\/\S+ \.spec\.nodeName: ).*/g, '$1{node}')
        .replaceAll(/(nodePort: )\d+/g, '$1{node port}')
        .replaceAll(/\b10\.96\.\d+\.\d+\b/g, '{service ip}')
        .replaceAll(/\b10\.9\.\d+\.\d+\b/g, '{pod ip}')
        .replaceAll(/-\d{8}(-[a-z0-9]{5}\b)?/g, (_all, random) => `-{minute}${random === undefined ? '' : '-*'}`)
        .replaceAll(new RegExp(`@(\\S+-)?${hostname()}\\b`, 'g'), '@$1{host}')
    );
  };
}

function byAge({ metadata: a }: Objects[number], { metadata: b }: Objects[number]): number {
  const [left = '', right = ''] = [a.creationTimestamp, b.creationTimestamp];
  return left.localeCompare(right) || Number(a.resourceVersion) - Number(b.resourceVersion);
}
