// @test tier=all bundle

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { createGunzip } from 'node:zlib';
import { checkoutRoot } from '@flotilla/cluster';
import { program, requires } from '@flotilla/testing';

test('the audit covers only the bundled packages, and fails for an advisory', requires(program('npm')), async (t) => {
  const advisory = { id: 1, title: 'A planted flaw', severity: 'high', vulnerable_versions: '*' };
  let audited: readonly string[] = [];
  const registry = createServer(async (request, response) => {
    if (request.url !== '/-/npm/v1/security/advisories/bulk') {
      response.writeHead(404).end();
      return;
    }
    audited = Object.keys((await json(request.pipe(createGunzip()))) as object);
    response.end(JSON.stringify({ preact: [advisory] }));
  });
  await once(registry.listen(0, '127.0.0.1'), 'listening');
  t.after(() => registry.close());

  const script = join(checkoutRoot, 'packages/cli/scripts/audit.mjs');
  const { port } = registry.address() as AddressInfo;
  const flags = [`--registry=http://127.0.0.1:${port}`, '--noproxy=127.0.0.1', '--audit-level=high'];
  await assert.rejects(promisify(execFile)(process.execPath, [script, ...flags]), { code: 1, stdout: /A planted flaw/ });
  for (const name of ['undici', 'classic-level', '@xterm/xterm']) assert.ok(audited.includes(name), name);
  assert.ok(!audited.includes('typescript'));
});
