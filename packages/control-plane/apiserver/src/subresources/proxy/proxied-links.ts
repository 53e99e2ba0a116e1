import { posix } from 'node:path';
import { PassThrough, pipeline, type Readable } from 'node:stream';
import { createUnzip } from 'node:zlib';

/** The client-side and backend locations of a proxied page. */
export interface ProxiedLocation {
  /** The path that maps to the backend's root: `/api/v1/namespaces/default/pods/web/proxy`. */
  readonly root: string;
  /** The backend, such as `10.0.0.7:80`. */
  readonly host: string;
  /** The client's Host header: the API server, or a `kubectl proxy` in front of it. */
  readonly clientHost: string;
}

/** Attributes that hold a URL, by tag; as in Kubernetes. */
const urlAttributes: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    a: 'href',
    applet: 'codebase',
    area: 'href',
    audio: 'src',
    base: 'href',
    blockquote: 'cite',
    body: 'background',
    button: 'formaction',
    command: 'icon',
    del: 'cite',
    embed: 'src',
    form: 'action',
    frame: 'longdesc src',
    head: 'profile',
    html: 'manifest',
    iframe: 'longdesc src',
    img: 'longdesc src usemap',
    input: 'src usemap formaction',
    ins: 'cite',
    link: 'href',
    object: 'classid codebase data usemap',
    q: 'cite',
    script: 'src',
    source: 'src',
    video: 'poster src',
  }).map(([tag, names]) => [tag, names.split(' ')]),
);

/** Splits a URL into scheme, authority, path and the rest (RFC 3986, appendix B). */
const parts = /^([a-z][a-z0-9+.-]*:)?(?:\/\/([^/?#]*))?([^?#]*)(.*)$/is;

/**
 * Rewrites a link to the backend so that it goes through the proxy. Relative and external links are
 * unchanged.
 */
export function proxiedLink(link: string, { root, host, clientHost }: ProxiedLocation): string {
  const [, scheme = '', authority = '', path = '', rest = ''] = parts.exec(link) ?? [];
  const elsewhere = authority !== '' && authority !== host && authority !== clientHost;
  if (elsewhere || !path.startsWith('/')) return link;
  const server = authority === clientHost && authority !== '' ? `${scheme}//${authority}` : '';
  const inside = path.startsWith(root) ? path : posix.join(root, path);
  return server + escaped(inside) + rest;
}

/** Percent-encodes characters that could end the attribute value or start a tag. */
function escaped(path: string): string {
  return path.replace(/[\0-\x20"<>\\^`{|}]/g, encodeURIComponent);
}

/**
 * Splits an attribute's source text into the part before the value, the value and the closing
 * quote.
 */
const attributeText = /^([^=]*=\s*["']?)(.*?)(["']?)$/s;

/**
 * Rewrites the links of an HTML page to go through the proxy. All other bytes are preserved,
 * whatever the charset.
 * @param encoding the Content-Encoding: `gzip`, `deflate` or empty; the result is uncompressed
 */
export async function proxiedPage(page: Readable, encoding: string, place: ProxiedLocation): Promise<Readable> {
  const { RewritingStream } = await import('parse5-html-rewriting-stream'); // loaded lazily, because few requests need it
  const rewriting = new RewritingStream();
  rewriting.on('startTag', ({ tagName, attrs, sourceCodeLocation: where }, raw) => {
    const names = urlAttributes.get(tagName);
    if (names === undefined || where == null) return rewriting.emitRaw(raw);
    let text = '';
    let at = 0;
    for (const { name } of attrs) {
      const attribute = (where as TagLocation).attrs?.[name];
      if (attribute === undefined || !names.includes(name)) continue;
      const [start, end] = [attribute.startOffset, attribute.endOffset].map((offset) => offset - where.startOffset);
      const [whole, before = '', value = '', after = ''] = attributeText.exec(raw.slice(start, end)) ?? [];
      if (whole === undefined) continue;
      text += raw.slice(at, start) + before + proxiedLink(value, place) + after;
      at = end ?? at;
    }
    rewriting.emitRaw(text + raw.slice(at));
  });
  const unpacked = encoding === '' ? page : pipeline(page, createUnzip(), ignored);
  // The parser emits output even without a consumer, so it must be piped onward immediately.
  return pipeline(unpacked, bytesAsText, rewriting, textAsBytes, new PassThrough(), ignored);
}

/** parse5's source location of a start tag. */
interface TagLocation {
  readonly attrs?: Readonly<Record<string, { readonly startOffset: number; readonly endOffset: number }>>;
}

/** A no-op callback for `pipeline`. Errors need no handling here, because the consumer gets them from the last stream. */
const ignored = () => {};

async function* bytesAsText(chunks: AsyncIterable<Buffer>): AsyncIterable<string> {
  for await (const chunk of chunks) yield chunk.toString('latin1');
}

async function* textAsBytes(texts: AsyncIterable<string>): AsyncIterable<Buffer> {
  for await (const text of texts) yield Buffer.from(text, 'latin1');
}
