// @test tier=all bundle

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { flotillaCommand } from '@flotilla/cluster';

test('--timeout ends a command whose API accepts connections and never responds, and names the API', async (t) => {
  const frozen = createServer();
  await once(frozen.listen(0, '127.0.0.1'), 'listening');
  const server = `http://127.0.0.1:${(frozen.address() as AddressInfo).port}`;
  const cwd = mkdtempSync(join(tmpdir(), 'flotilla-frozen-'));
  t.after(() => {
    frozen.close().closeAllConnections();
    rmSync(cwd, { recursive: true });
  });
  const kubeconfig = {
    'current-context': 'c',
    contexts: [{ name: 'c', context: { cluster: 'c', user: 'c' } }],
    users: [{ name: 'c', user: {} }],
    clusters: [{ name: 'c', cluster: { server } }],
  };
  writeFileSync(join(cwd, 'kubeconfig'), JSON.stringify(kubeconfig));
  writeFileSync(join(cwd, 'app.json'), JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'app' } }));

  const [executable, ...leading] = flotillaCommand;
  const commands = ['delete pod web', 'delete -f app.json', 'deploy -f app.json', 'deploy --restart deployment/web'];
  await Promise.all(
    commands.map((command) => {
      const args = [...leading, ...command.split(' '), '--kubeconfig=kubeconfig', '--timeout=1s'];
      const stderr = new RegExp(`^Error: ${server}: the API did not respond within 7s;`, 'm');
      return assert.rejects(promisify(execFile)(executable, args, { cwd }), { code: 1, stderr }, command);
    }),
  );
});
