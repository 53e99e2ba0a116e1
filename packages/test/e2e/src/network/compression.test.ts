// @test tier=release bundle process=own

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { kinds } from '@flotilla/api';
import { FakeCluster } from '@flotilla/client/testing';
import { eventually, feature, flotillaBundle, freePort, requires } from '@flotilla/testing';
import { findBrowser, startBrowser } from '../harness/browser.ts';

const executable = findBrowser();
const lines = (count: number, line: (i: number) => string) => Array.from({ length: count }, (_, i) => line(i)).join('\n');
const files: Readonly<Record<string, readonly [type: string, body: string]>> = {
  '/': ['text/html', '<link rel=stylesheet href=app.css><p class=c99><img src=logo.svg><script src=app.js></script>'],
  // Longer than zstd's window, which a browser would reject if it grew with the body.
  '/app.js': ['text/javascript', `let sum = 0;\n${lines(40_000, (i) => `sum += ${i};`)}\ndocument.title = sum;`],
  '/app.css': ['text/css', lines(100, (i) => `.c${i} { width: ${i}px }`)],
  '/logo.svg': ['image/svg+xml', `<svg xmlns="http://www.w3.org/2000/svg" width="42">${lines(300, () => '<g/>')}</svg>`],
};
const paths = Object.keys(files);

/** Runs the gateway with one Ingress for every host, and returns its port. */
async function startGateway(stack: AsyncDisposableStack, podPort: number): Promise<number> {
  const cluster = stack.adopt(await FakeCluster.start(), (started) => started.stop());
  const { storage } = cluster;
  const metadata = { name: 'web', labels: { 'kubernetes.io/service-name': 'web' } };
  const defaultBackend = { service: { name: 'web', port: { number: 80 } } };
  const slice = { addressType: 'IPv4', ports: [{ name: '', port: podPort }], endpoints: [{ addresses: ['127.0.0.1'] }] };
  storage.create(kinds.ingressClasses, '', { metadata, spec: { controller: 'flotilla.local/gateway' } });
  storage.create(kinds.services, 'default', { metadata, spec: { ports: [{ port: 80 }] } });
  storage.create(kinds.endpointSlices, 'default', { metadata, ...slice });
  storage.create(kinds.ingresses, 'default', { metadata, spec: { ingressClassName: 'web', defaultBackend } });

  const port = await freePort();
  const kubeconfig = cluster.writeKubeconfig(stack.use(mkdtempDisposableSync(join(tmpdir(), 'flotilla-gateway-'))).path);
  const flags = [`--kubeconfig=${kubeconfig}`, '--bind-address=127.0.0.1', `--http-port=${port}`, '--healthz-port=0'];
  const gateway = spawn(process.execPath, [flotillaBundle, 'gateway', '--log-level=warn', ...flags], { stdio: 'inherit' });
  const closed = once(gateway, 'close');
  stack.defer(async () => {
    gateway.kill();
    await closed;
  });
  await eventually('the gateway serves the site', async () => (await fetch(`http://127.0.0.1:${port}/`)).ok);
  return port;
}

test(
  'a browser uses compressed assets, and revalidates them',
  requires(feature('Chromium', executable !== undefined)),
  async () => {
    await using stack = new AsyncDisposableStack();
    const unmodified = new Set<string>();
    const pod = stack.use(
      createServer(({ url = '', headers }, response) => {
        const [type, body] = files[url] ?? ['text/plain', ''];
        const caching = { etag: '"v1"', 'cache-control': 'no-cache' };
        if (headers['if-none-match'] !== caching.etag) response.writeHead(200, { ...caching, 'content-type': type }).end(body);
        else {
          unmodified.add(url);
          response.writeHead(304, caching).end();
        }
      }),
    );
    await once(pod.listen(0, '127.0.0.1'), 'listening');
    const port = await startGateway(stack, (pod.address() as AddressInfo).port);
    const browser = stack.use(await startBrowser(executable!));

    for (const [encoding, extraHTTPHeaders] of [
      ['zstd', {}],
      ['gzip', { 'accept-encoding': 'gzip' }],
    ] as const) {
      const page = await browser.newPage({ extraHTTPHeaders });
      const encodings = new Map<string, string | undefined>();
      page.on('response', (response) => encodings.set(new URL(response.url()).pathname, response.headers()['content-encoding']));
      unmodified.clear();

      const effectsOfVisit = async () => {
        await page.goto(`http://localhost:${port}/`);
        return page.evaluate('[document.title, document.querySelector("p").clientWidth, document.images[0].naturalWidth]');
      };

      assert.deepEqual(await effectsOfVisit(), ['799980000', 99, 42]);
      assert.deepEqual(
        paths.map((path) => encodings.get(path)),
        [undefined, encoding, encoding, encoding],
      );

      assert.deepEqual(await effectsOfVisit(), ['799980000', 99, 42]);
      assert.deepEqual(
        paths.filter((path) => unmodified.has(path)),
        paths,
      );
    }
  },
);
