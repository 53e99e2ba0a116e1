import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nextStepsText } from './next-steps.ts';

const atAddress = (address) => ({ address, endpoint: `${address}:6443`, joinEndpoint: `${address}:6443` });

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

const fetchCommand = (fields) => /umask 077; (.*) >site\.kubeconfig\)$/m.exec(text(fields))?.[1];

test('ends with the release of a Compose file, and the page that continues from there', () => {
  assert.match(text(), /flotilla join .*deploy -f PATH\/compose\.yaml --site SERVICE=203\.0\.113\.11 .*one-vm\.md[^\n]*$/s);
  assert.doesNotMatch(text(), /repeat "flotilla init"/);
});

test('fetches the kubeconfig with the login that has called init, and with sudo only if that is not root', () => {
  assert.equal(fetchCommand({}), 'ssh root@203.0.113.11 cat /var/lib/flotilla/kubeconfig');
  assert.equal(fetchCommand({ sudoUser: 'root' }), fetchCommand({}));
  assert.equal(fetchCommand({ sudoUser: 'admin' }), 'ssh admin@203.0.113.11 sudo cat /var/lib/flotilla/kubeconfig');
});

test("quotes the kubeconfig's path for both shells", () => {
  assert.equal(fetchCommand({ kubeconfig: '/a b' }), String.raw`ssh root@203.0.113.11 cat ''\''/a b'\'''`);
});

test('puts the public address in place of an endpoint that only the machine can reach', () => {
  const behindNat = { ...atAddress('10.0.0.11'), externalIp: '203.0.113.11' };
  assert.match(fetchCommand(behindNat), /^ssh root@203\.0\.113\.11 .* \| sed s,\/\/10\.0\.0\.11:,\/\/203\.0\.113\.11:,$/);
  assert.match(fetchCommand({ endpoint: 'api.local:6443' }), / sed s,\/\/api\.local:,\/\/203\.0\.113\.11:,$/);
});

test("keeps a load balancer's endpoint", () => {
  assert.doesNotMatch(fetchCommand({ endpoint: 'api.example.com:443', joinEndpoint: 'api.example.com:443' }), /sed/);
});

test('says what to do first if the machine runs no pods, or has only a private address', () => {
  assert.match(text({ runsPods: false }), /first join a node, or repeat "flotilla init" with --schedulable/);
  assert.match(text(atAddress('10.0.0.11')), /cannot reach 10\.0\.0\.11, first repeat "flotilla init" with --node-external-ip/);
  assert.doesNotMatch(text({ ...atAddress('10.0.0.11'), externalIp: '203.0.113.11' }), /--node-external-ip/);
});
