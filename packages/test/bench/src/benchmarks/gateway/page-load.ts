import { once } from 'node:events';
import { copyFileSync, globSync, readFileSync, statSync } from 'node:fs';
import { type ClientHttp2Session, connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:net';
import { extname, join } from 'node:path';
import { duplexPair, pipeline } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { zstdDecompressSync } from 'node:zlib';
import type { Figures } from '../harness/rounds.ts';
import { type Peer, site } from './servers.ts';

const pageBytes = 1_500_000;
/** 10 Mbit/s. */
const linkBytesPerMs = 1_250;

/** The contents of a page's files, by path. */
export type Page = ReadonlyMap<string, Buffer>;

/** Gives the backend the largest scripts and styles of a real application, Playwright's trace viewer, that fit into 1.5 MB. */
export function publishPage(folder: string): Page {
  const application = fileURLToPath(new URL('lib/vite/traceViewer', import.meta.resolve('playwright-core')));
  const files = globSync(join(application, '**/*.{js,css}')).map((file) => ({ file, bytes: statSync(file).size }));
  const page = new Map<string, Buffer>();
  let leftBytes = pageBytes;
  for (const { file, bytes } of files.sort((a, b) => b.bytes - a.bytes)) {
    if (bytes > leftBytes) continue;
    leftBytes -= bytes;
    const path = `/asset-${page.size}${extname(file)}`;
    copyFileSync(file, join(folder, path));
    page.set(path, readFileSync(file));
  }
  if (leftBytes > pageBytes / 20)
    throw new Error(`${application} no longer has 1.5 MB of scripts and styles; choose other files`);
  return page;
}

/** Loads and decodes all files as a browser with an empty cache does, over one new HTTP/2 connection. */
export async function loadPage({ host, port }: Peer, page: Page): Promise<Figures> {
  const startMs = performance.now();
  const socket = connect(port, host).setNoDelay();
  const [link, farEnd] = duplexPair();
  farEnd.pipe(socket);
  pipeline(socket, paced, farEnd, () => link.destroy()); // The requests report a failure.
  const session = connectHttp2(`https://${site}`, {
    createConnection: () => connectTls({ socket: link, servername: site, ALPNProtocols: ['h2'], rejectUnauthorized: false }),
    settings: { initialWindowSize: pageBytes },
  });
  try {
    await once(session, 'connect');
    session.setLocalWindowSize(2 * pageBytes);
    await Promise.all(Array.from(page, ([path, expected]) => loadFile(session, path, expected)));
    return { 'Time to load, ms': performance.now() - startMs, 'Received, kB': socket.bytesRead / 1_000 };
  } finally {
    session.destroy();
    socket.destroy();
  }
}

async function loadFile(session: ClientHttp2Session, path: string, expected: Buffer): Promise<void> {
  const stream = session.request({ ':path': path, 'accept-encoding': 'gzip, deflate, br, zstd' });
  const [headers] = await once(stream, 'response');
  const body = await buffer(stream);
  const decoded = headers['content-encoding'] === 'zstd' ? zstdDecompressSync(body) : body;
  if (!decoded.equals(expected)) throw new Error(`${path} arrived with other contents, and the status ${headers[':status']}`);
}

/** Delivers each chunk when its last byte would have crossed the link. */
async function* paced(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let dueMs = 0;
  for await (const chunk of chunks) {
    dueMs = Math.max(dueMs, performance.now()) + chunk.length / linkBytesPerMs;
    await sleep(Math.max(0, dueMs - performance.now()));
    yield chunk;
  }
}
