// @test tier=all bundle

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { test } from 'node:test';
import { flotillaCommand } from '@flotilla/cluster';
import { archiveProtocol, imageArchive, receiveArchive } from '@flotilla/images';
import { systemClock } from '@flotilla/process';

/**
 * Pipes an archive into `image load`, with a fake API server.
 * @param nodes each node's image store ID, or its kubelet's error status. The node `down` is not ready.
 * @param ownNode makes this machine that node; otherwise it is a control plane without a kubelet
 * @param args another `image` command to run instead
 */
async function load(t: TestContext, nodes: Readonly<Record<string, string | number>>, ownNode?: string, args = ['load', '-']) {
  const archive = await buffer(imageArchive({ name: 'localhost/app:1', config: {}, files: [{ path: '/a', text: 'a' }] }));
  const uploads: string[] = [];
  const nodeOf = (url = '') => url.split('/')[4] ?? '';
  const items = Object.keys(nodes).map((name) => ({
    metadata: { name },
    status: { conditions: [{ type: 'Ready', status: name === 'down' ? 'Unknown' : 'True' }] },
  }));
  const server = createServer(({ url }, response) => {
    const id = nodes[nodeOf(url)];
    if (typeof id === 'number') response.writeHead(id).end(`status ${id}`);
    else response.end(JSON.stringify(id === undefined ? { metadata: {}, items } : { id }));
  }).on('upgrade', ({ method, url }, socket) => {
    socket.write(`HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${archiveProtocol}\r\n\r\n`);
    void receiveArchive(socket, systemClock, async (received) => {
      assert.deepEqual([method, await buffer(received)], ['POST', archive]);
      if (nodeOf(url) === 'full') throw new Error('disk full');
      uploads.push(nodeOf(url));
      return 'Loaded\n';
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const dir = mkdtempSync(join(tmpdir(), 'flotilla-load-'));
  t.after(() => {
    server.close();
    rmSync(dir, { recursive: true });
  });
  const kubeconfig = {
    'current-context': 'c',
    contexts: [{ name: 'c', context: { cluster: 'c', user: 'c' } }],
    users: [{ name: 'c', user: {} }],
    clusters: [{ name: 'c', cluster: { server: `http://127.0.0.1:${(server.address() as AddressInfo).port}` } }],
  };
  const specs = ownNode === undefined ? [] : [{ component: 'kubelet', host: ownNode, args: [] }];
  writeFileSync(join(dir, 'kubeconfig'), JSON.stringify(kubeconfig));
  writeFileSync(
    join(dir, 'cluster.json'),
    JSON.stringify({ cluster: { nodes: Object.keys(nodes).map((name) => ({ name })) }, specs }),
  );
  const [executable, ...leading] = flotillaCommand;
  return new Promise<{ code: unknown; stdout: string; stderr: string; uploads: string[] }>((resolve) => {
    execFile(executable, [...leading, 'image', ...args, '--state-dir', dir], (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, stdout, stderr, uploads: uploads.sort() }),
    ).stdin?.end(archive);
  });
}

test('image load uploads once per image store, and warns about skipped nodes that are unready or run an old kubelet', async (t) => {
  const { stderr, ...result } = await load(t, { a: 'shared', b: 'shared', c: 'own', old: 404, down: 503 });
  assert.deepEqual(result, { code: 0, stdout: 'Loaded\n', uploads: ['a', 'c'] });
  assert.match(stderr, /skipped old: .*upgrade it.*skipped down: it is not ready.*Available on a, b, c\n/s);
});

test('exits with 1 if a ready node fails, and still loads the others', async (t) => {
  const { code, stderr, uploads } = await load(t, { a: 'a', full: 'full', denied: 403 });
  assert.deepEqual([code, uploads], [1, ['a']]);
  assert.match(stderr, /Error: denied: status 403.*Error: full: disk full/s);
});

test('a control plane without a kubelet fails if no node can load the image', async (t) => {
  const { code, stderr } = await load(t, { a: 501 });
  assert.equal(code, 1);
  assert.match(stderr, /no node can load the image/);
});

test('a node whose kubelet is too old loads into its own store, with a warning', async (t) => {
  const { stderr, ...result } = await load(t, { old: 404, b: 'b' }, 'old');
  assert.deepEqual(result, { code: 0, stdout: 'Loaded image: localhost/app:1\n', uploads: [] });
  assert.match(stderr, /Warning: loading only into this machine's image store: old: /);
});

test('image prune says that there is nothing to prune only if it could look at every node', async (t) => {
  const complete = await load(t, {}, undefined, ['prune']);
  assert.deepEqual([complete.code, complete.stdout], [0, 'There are no images to prune.\n'], complete.stderr);
  const partial = await load(t, { a: 403 }, undefined, ['prune']);
  assert.deepEqual([partial.code, partial.stdout], [1, '']);
  assert.match(partial.stderr, /^Error: a: /m);
});
