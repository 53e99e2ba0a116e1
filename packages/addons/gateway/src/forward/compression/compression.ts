import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import type { HeaderList } from '@flotilla/http';
import { compression as limits } from '../../limits.ts';
import { changeHeaders, type HeaderStep } from '../change.ts';
import type { CompressionChoice } from './choice.ts';
import type { Compressor, Compressors } from './compressors.ts';
import { compressedTag, originalTags } from './entity-tags.ts';
import { type Encoding, encodingFor, noTransform } from './negotiation.ts';

/**
 * The size of a compressed response can reveal a secret that stands beside a visitor's input, which assets rarely have.
 * A comma joins a second type, which browsers would use.
 */
const contentTypes = {
  assets: /^(?:(?:text|application)\/(?:x-)?(?:java|ecma)script|text\/css|image\/svg\+xml)\s*(?:;[^,]*)?$/i,
  text: /^(?:text\/(?!event-stream)[\w.+-]+|application\/(?:(?:x-)?(?:javascript|ecmascript|ndjson|yaml)|json|xml)|\w+\/[\w.-]+\+(?:json|xml))\s*(?:;[^,]*)?$/i,
};

/** These fields describe the pod's own bytes. */
export const integrityFields: readonly string[] = ['content-digest', 'repr-digest', 'digest', 'content-md5', 'signature'];

/** Decides whether the response to one request is compressed, and keeps the headers of both correct. */
export class Compression {
  readonly #request: IncomingMessage;
  readonly #types: RegExp;
  readonly #compressors: Compressors;
  readonly #namespace: string;
  /** As the client sent it. */
  readonly #ifNoneMatch: string | undefined;

  /** Restores the pod's entity tags in the request's conditions. */
  constructor(request: IncomingMessage, choice: Exclude<CompressionChoice, 'off'>, compressors: Compressors, namespace: string) {
    this.#request = request;
    this.#types = contentTypes[choice];
    this.#compressors = compressors;
    this.#namespace = namespace;

    const { headers } = request;
    this.#ifNoneMatch = headers['if-none-match'];
    // A shared cache lists all its copies, and must not be told to use one that this client cannot decode.
    if (this.#ifNoneMatch !== undefined) {
      const accepted = encodingFor(request);
      headers['if-none-match'] = originalTags(this.#ifNoneMatch, (encoding) => encoding === accepted);
    }
    if (headers['if-match'] !== undefined) headers['if-match'] = originalTags(headers['if-match'], () => true);
  }

  /**
   * @param list the response's headers for the client, which this modifies
   * @param received the pod's headers
   * @returns the compressor for the body, which the caller must end or destroy
   */
  start(code: number, list: HeaderList, received: IncomingHttpHeaders, hasBody: boolean): Compressor | undefined {
    if (code === 304) this.#describeCachedCopy(list);
    if (code !== 200 && code !== 206) return undefined;
    const bytes = received['content-length'] === undefined ? undefined : Number(received['content-length']);
    if (code === 200 && bytes !== undefined && bytes < limits.bodyBytesMin) return undefined;
    if (!this.#types.test(fieldOf(list, 'content-type') ?? '') || mustKeepBytes(list)) return undefined;

    // Another request may get this resource compressed, even if this one does not.
    addVary(list);
    if (code === 206 || !hasBody || fieldOf(list, 'set-cookie') !== undefined) return undefined;
    if (received.trailer !== undefined) return undefined; // It may announce a digest.
    const encoding = encodingFor(this.#request);
    if (encoding === undefined) return undefined;

    const compressor = this.#compressors.open(encoding, bytes, this.#namespace);
    if (compressor !== undefined) describeEncoding(list, encoding);
    return compressor;
  }

  /** A cache replaces the headers of its copy with those of a 304, which rarely has a Content-Type. */
  #describeCachedCopy(list: HeaderList): void {
    const encoding = encodingFor(this.#request);
    const tag = fieldOf(list, 'etag') ?? '';
    // All copies share a weak tag, so a shared cache may apply this to a compressed one.
    if (tag.startsWith('W/') && fieldOf(list, 'vary') !== undefined) addVary(list);
    if (encoding === undefined) return;

    const cachedTag = compressedTag(tag, encoding);
    const isCompressed = cachedTag !== undefined && cachedTag !== tag && this.#ifNoneMatch?.includes(cachedTag);
    if (isCompressed) changeHeaders(list, [{ verb: 'set', name: 'etag', value: cachedTag }]);
    if (isCompressed || fieldOf(list, 'vary') !== undefined) addVary(list);
  }
}

function mustKeepBytes(list: HeaderList): boolean {
  if (fieldOf(list, 'content-encoding') !== undefined) return true;
  if (noTransform.test(fieldOf(list, 'cache-control') ?? '')) return true;
  // An invalid tag has no weak form, and without a tag the client could not revalidate its copy.
  if (compressedTag(fieldOf(list, 'etag') ?? '""', 'gzip') === undefined) return true;
  if (/^attachment\b/i.test(fieldOf(list, 'content-disposition') ?? '')) return true;
  return integrityFields.some((name) => fieldOf(list, name) !== undefined);
}

function addVary(list: HeaderList): void {
  const names = (fieldOf(list, 'vary') ?? '').toLowerCase().split(/[\s,]+/);
  if (names.includes('accept-encoding') || names.includes('*')) return;
  changeHeaders(list, [{ verb: 'add', name: 'vary', value: 'Accept-Encoding' }]);
}

function describeEncoding(list: HeaderList, encoding: Encoding): void {
  const tag = compressedTag(fieldOf(list, 'etag') ?? '', encoding);
  const step = (name: string, value?: string): HeaderStep => ({ verb: value ? 'set' : 'remove', name, value: value ?? '' });
  // The pod's ranges do not fit the compressed bytes.
  changeHeaders(list, [step('content-encoding', encoding), step('etag', tag), step('content-length'), step('accept-ranges')]);
}

function fieldOf(list: HeaderList, name: string): string | undefined {
  for (let at = 0; at < list.length; at += 2) if (list[at] === name) return String(list[at + 1]);
  return undefined;
}
