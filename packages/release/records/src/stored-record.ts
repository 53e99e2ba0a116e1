/**
 * The stored form of a record: a Secret with gzipped JSON, as Helm has. Further Secrets, its parts, hold what does not fit
 * into one, and the data of Secrets of other namespaces, which must stay there.
 */

import { createHash } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';
import { isRecord, releaseImagesAnnotation, releaseRecordLabel, type Secret } from '@flotilla/api';
import { hasCode } from '@flotilla/base';
import type { Application } from './application.ts';
import { annotationOf, fieldAt, identityOf, kindOf, textAt } from './objects.ts';
import { contentOf, type Entry, type ReleaseRecord, results } from './record.ts';
import { confined, signatureOf } from './trust.ts';

/** Outside the signed data, because a later rollback changes it. */
export const resultAnnotation = 'flotilla.local/release-result';
const format = 1;
export const recordSecretType = 'flotilla.local/release';
/** A Secret holds 1 MiB. */
const chunkBytes = 900_000;
const decodedBytesMax = 64 * 2 ** 20;
const partsMax = 100;

/** A part is named by the hash of its data, so that an interrupted update leaves the earlier version whole. */
export interface PartName {
  readonly namespace: string;
  readonly name: string;
}

export function recordName({ name }: Application, number: number): string {
  return `flotilla-release.${name}.${number}`;
}

export function numberOf(application: Application, { metadata }: Pick<Secret, 'metadata'>): number | undefined {
  const number = Number(metadata.name?.split('.').at(-1));
  return Number.isSafeInteger(number) && metadata.name === recordName(application, number) ? number : undefined;
}

/** The names are derived, so that an edited record cannot name another Secret. */
export function partsOf(application: Application, head: Secret): readonly PartName[] {
  const lines = Buffer.from(head.data?.['parts'] ?? '', 'base64')
    .toString()
    .split('\n');
  return lines.slice(0, partsMax).flatMap((line) => {
    const [, namespace, hash] = /^([a-z0-9-]+) ([0-9a-f]{32})$/.exec(line) ?? [];
    return namespace === undefined ? [] : { namespace, name: `${head.metadata.name}.${application.namespace}.${hash}` };
  });
}

function hashOf(chunk: Buffer): string {
  return createHash('sha256').update(chunk).digest('hex').slice(0, 32);
}

function signedFields(application: Application, { metadata, data }: Secret): readonly unknown[] {
  return [application.namespace, metadata.name, data?.['record'], data?.['parts'] ?? ''];
}

function chunksOf(value: unknown): readonly Buffer[] {
  const bytes = gzipSync(JSON.stringify(value));
  return Array.from({ length: Math.ceil(bytes.length / chunkBytes) }, (_, index) =>
    bytes.subarray(index * chunkBytes, (index + 1) * chunkBytes),
  );
}

function parse(chunks: readonly Buffer[]): unknown {
  try {
    return JSON.parse(gunzipSync(Buffer.concat(chunks), { maxOutputLength: decodedBytesMax }).toString());
  } catch (error) {
    if (!hasCode(error, 'ERR_BUFFER_TOO_LARGE')) throw error;
    throw new RangeError(`its objects and the versions that they replace exceed ${decodedBytesMax / 2 ** 20} MiB`);
  }
}

export function encodeRecord(
  application: Application,
  { number, result, ...record }: ReleaseRecord,
  key: string | undefined,
): { readonly head: Secret; readonly parts: readonly Secret[] } {
  const home = application.namespace;
  const elsewhere = new Map<string, Record<string, unknown>>();
  const withoutOthersData =
    (list: string) =>
    (entry: Entry): Entry => {
      const { namespace = home } = entry;
      if (kindOf(entry) !== 'Secret' || namespace === home || contentOf(entry) === undefined) return entry;
      elsewhere.set(namespace, { ...elsewhere.get(namespace), [`${list} ${identityOf(entry)}`]: entry.content });
      return { ...entry, content: 'withheld' };
    };
  const objects = record.objects.map(withoutOthersData('objects'));
  const before = record.before?.map(withoutOthersData('before'));

  const [first, ...overflow] = chunksOf({ format, ...record, objects, before });
  const chunks = [
    ...overflow.map((chunk) => ({ namespace: home, chunk })),
    ...[...elsewhere].flatMap(([namespace, value]) => chunksOf(value).map((chunk) => ({ namespace, chunk }))),
  ];
  if (chunks.length > partsMax) throw new RangeError(`it has Secrets of over ${partsMax} namespaces, or is too large`);
  const partList = chunks.map(({ namespace, chunk }) => `${namespace} ${hashOf(chunk)}`).join('\n');

  const common = { apiVersion: 'v1', kind: 'Secret', type: recordSecretType } as const;
  const metadata = {
    name: recordName(application, number),
    namespace: home,
    labels: { [releaseRecordLabel]: application.name },
    annotations: { [resultAnnotation]: result, [releaseImagesAnnotation]: record.images.join(' ') },
  };
  const unsigned = { ...common, metadata, data: { record: first?.toString('base64') ?? '', parts: btoa(partList) } };
  const signature = key === undefined ? '' : signatureOf(key, signedFields(application, unsigned));
  const head = { ...unsigned, data: { ...unsigned.data, signature } };

  const parts = partsOf(application, head).map((place, index) => ({
    ...common,
    metadata: place,
    data: { part: chunks[index]?.chunk.toString('base64') ?? '' },
  }));
  return { head, parts };
}

/**
 * @param readPart returns undefined if the part is missing or hidden
 * @returns the record, confined to its namespace unless it is signed
 * @throws if it is damaged, or of a later format
 */
export async function decodeRecord(
  application: Application,
  head: Secret,
  key: string | undefined,
  readPart: (part: PartName) => Promise<Secret | undefined>,
): Promise<{ readonly record: ReleaseRecord; readonly isSigned: boolean }> {
  const home = application.namespace;
  const isSigned = key !== undefined && head.data?.['signature'] === signatureOf(key, signedFields(application, head));
  const parts = partsOf(application, head);
  const chunksIn = async (namespace: string): Promise<readonly Buffer[] | undefined> => {
    const own = parts.filter((part) => part.namespace === namespace);
    const chunks = (await Promise.all(own.map(readPart))).map((secret) => Buffer.from(secret?.data?.['part'] ?? '', 'base64'));
    return chunks.every((chunk, index) => own[index]?.name.endsWith(hashOf(chunk))) ? chunks : undefined;
  };

  const stored = parse([Buffer.from(head.data?.['record'] ?? '', 'base64'), ...((await chunksIn(home)) ?? [])]);
  const record = checkRecord({
    ...(isRecord(stored) && stored),
    number: numberOf(application, head),
    result: annotationOf(head, resultAnnotation),
  });
  if (!isSigned) return { record: confined(record, home), isSigned };

  const elsewhere = new Map<string, unknown>();
  for (const namespace of new Set(parts.map((part) => part.namespace))) {
    const chunks = namespace === home ? undefined : await chunksIn(namespace);
    if (chunks !== undefined) elsewhere.set(namespace, parse(chunks));
  }
  const withOthersData = (list: string) => (entry: Entry) => {
    const content = fieldAt(elsewhere.get(entry.namespace ?? ''), `${list} ${identityOf(entry)}`);
    return content === undefined ? entry : { ...entry, content: content as Entry['content'] }; // its hash is signed
  };
  const complete = {
    ...record,
    objects: record.objects.map(withOthersData('objects')),
    before: record.before?.map(withOthersData('before')),
  };
  return { record: complete, isSigned };
}

/** @throws what `decodeRecord` would throw if the record were stored */
export async function checkReadable(application: Application, record: ReleaseRecord): Promise<void> {
  // With any key, the parts in other namespaces are read too.
  const { head, parts } = encodeRecord(application, record, 'trial');
  await decodeRecord(application, head, 'trial', async ({ name }) => parts.find(({ metadata }) => metadata.name === name));
}

function checkRecord(value: Readonly<Record<string, unknown>>): ReleaseRecord {
  if (value['format'] !== format) throw new RangeError('another version of Flotilla has written it');

  const isText = (item: unknown) => typeof item === 'string' && !/\p{Cc}/u.test(item);
  const isListOf = (list: unknown, isValid: (item: unknown) => boolean) => Array.isArray(list) && list.every(isValid);
  const isValid =
    results.some((result) => result === value['result']) &&
    ['origin', 'time', 'user', 'commit'].every((field) => isText(value[field] ?? '')) &&
    Number.isSafeInteger(value['returnsTo'] ?? 0) &&
    isRecord(value['imageSources']) &&
    isListOf(value['images'], isText) &&
    isListOf(value['remotes'] ?? [], isText) &&
    isListOf(value['answered'], isText) &&
    isListOf(value['created'], isText) &&
    isListOf(value['kept'], isNamed) &&
    isListOf(value['objects'], isEntry) &&
    isListOf(value['before'] ?? [], isEntry);
  if (!isValid) {
    const odd = [value['objects'], value['before'], value['kept']].flat().find((entry) => isRecord(entry) && !isNamed(entry));
    const name = JSON.stringify(textAt(odd, 'name'));
    throw new RangeError(name ? `it cannot hold an object named ${name}` : 'a field has the wrong form');
  }

  const { format: _, ...record } = value;
  return record as unknown as ReleaseRecord; // checked above
}

/** Each of these becomes a segment of a request's path. */
function isNamed(value: unknown): boolean {
  const names = [
    fieldAt(value, 'type', 'group') || 'core',
    ...['version', 'plural', 'kind'].map((field) => fieldAt(value, 'type', field)),
    fieldAt(value, 'namespace') ?? 'none',
  ];
  // The names of some kinds, such as roles, may have almost any character.
  const isObjectName = /^(?!\.+$)[^/\\%?#\p{Cc}]+$/u.test(textAt(value, 'name') ?? '');
  return isObjectName && names.every((name) => typeof name === 'string' && /^[a-z0-9][a-z0-9.-]*$/i.test(name));
}

function isEntry(value: unknown): boolean {
  const content = fieldAt(value, 'content');
  return isNamed(value) && (content === 'absent' || content === 'withheld' || isRecord(fieldAt(content, 'metadata')));
}
