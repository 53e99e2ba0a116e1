import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { nextStepsText } from './next-steps.ts';

const atAddress = (address: string) => ({ address, endpoint: `${address}:6443`, joinEndpoint: `${address}:6443` });

function text(fields = {}) {
  return nextStepsText({
    ...atAddress('203.0.113.11'),
    kubeconfig: '/var/lib/flotilla/kubeconfig',
    externalIp: undefined,
    runsPods: true,
    sudoUser: undefined,
    joinForNodes: 'flotilla join …',
    joinForControlPlanes: undefined,
    ...fields,
  });
}

/** Runs the printed command on a workstation that has a kubeconfig, with an `ssh` that runs the given script. */
function fetched(fields: object, ssh = 'echo "$@"') {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'flotilla-workstation-'));
  const cwd = directory.path;
  writeFileSync(join(cwd, 'site.kubeconfig'), 'earlier');
  const command = /^ {2}(.*>site\.kubeconfig.*)$/m.exec(text(fields))?.[1];
  spawnSync('sh', ['-c', `ssh() { ${ssh}; }; ${command}`], { cwd });
  return readFileSync(join(cwd, 'site.kubeconfig'), 'utf8').trim();
}

test('ends with the release of a Compose file, and the page that continues from there', () => {
  assert.match(text(), /flotilla join .*deploy -f PATH\/compose\.yaml --site SERVICE=203\.0\.113\.11 .*one-vm\.md[^\n]*$/s);
  assert.doesNotMatch(text(), /repeat "flotilla init"/);
});

test('fetches the kubeconfig with the login that has called init, and with sudo only if that is not root', () => {
  for (const sudoUser of [undefined, 'root'])
    assert.equal(fetched({ sudoUser }), 'root@203.0.113.11 cat /var/lib/flotilla/kubeconfig');
  assert.equal(fetched({ sudoUser: 'admin' }), 'admin@203.0.113.11 sudo cat /var/lib/flotilla/kubeconfig');
});

test("quotes the kubeconfig's path for the machine's shell", () => {
  assert.equal(fetched({ kubeconfig: '/a b' }), "root@203.0.113.11 cat '/a b'");
});

test("leaves the workstation's kubeconfig alone if SSH fails", () => {
  assert.equal(fetched({ endpoint: 'api.local:6443' }, 'false'), 'earlier');
});

test('puts the public address in place of an endpoint that only the machine can reach', () => {
  const behindNat = { ...atAddress('10.0.0.11'), externalIp: '203.0.113.11' };
  assert.equal(fetched(behindNat, 'echo $1 https://10.0.0.11:6443'), 'root@203.0.113.11 https://203.0.113.11:6443');
  assert.equal(fetched({ endpoint: 'api.local:6443' }, 'echo https://api.local:6443'), 'https://203.0.113.11:6443');
});

test("keeps a load balancer's endpoint", () => {
  const balanced = { endpoint: 'api.example.com:443', joinEndpoint: 'api.example.com:443' };
  assert.equal(fetched(balanced, 'echo https://api.example.com:443'), 'https://api.example.com:443');
});

test('says what to do first if the machine runs no pods, or has only a private address', () => {
  assert.match(text({ runsPods: false }), /first join a node, or repeat "flotilla init" with --schedulable/);
  assert.match(text(atAddress('10.0.0.11')), /cannot reach 10\.0\.0\.11, first repeat "flotilla init" with --node-external-ip/);
  assert.doesNotMatch(text({ ...atAddress('10.0.0.11'), externalIp: '203.0.113.11' }), /--node-external-ip/);
});
