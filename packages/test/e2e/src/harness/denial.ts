import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from '@flotilla/testing';

const namespace = 'walled';
/**
 * The label of the pods that the policy isolates. The other pods have no policy, so only these
 * pods' rules can block traffic.
 */
const isolatedLabels = { walled: 'yes' };
const port = 8080;

/** A pod of the image that every node has; it serves HTTP unless it has a script to run. */
function pod(name: string, labels: Readonly<Record<string, string>>, script?: string): object {
  const container = { name: 'main', image: 'flotilla/hello', ...(script !== undefined && { command: ['node', '-e', script] }) };
  const spec = { containers: [container], restartPolicy: 'Never', terminationGracePeriodSeconds: 0 };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { namespace, name, labels }, spec };
}

const denyAll = {
  apiVersion: 'networking.k8s.io/v1',
  kind: 'NetworkPolicy',
  metadata: { namespace, name: 'deny-all' },
  spec: { podSelector: { matchLabels: isolatedLabels }, policyTypes: ['Ingress', 'Egress'] },
};

/** A script that tries to connect to `ip` during its first two seconds, and prints whether it succeeded. */
const connectScript = (ip: string) => `
  const { connect } = require('node:net');
  const end = Date.now() + 2000;
  const next = () => {
    if (Date.now() > end) return console.log('nothing came through');
    const socket = connect({ host: '${ip}', port: ${port}, timeout: 200 });
    socket.on('connect', () => { console.log('came through'); process.exit(); });
    socket.on('timeout', () => socket.destroy());
    socket.on('error', () => {});
    socket.on('close', () => setTimeout(next, 10));
  };
  next();`;

/**
 * Verifies that a deny-all NetworkPolicy is enforced: connections in both directions work before it
 * is applied and fail afterwards, and a pod created later is blocked from its first packet.
 * @param kubectl runs kubectl with access to this machine's temporary files; returns its output and
 * throws if it fails
 */
export async function proveDenial(kubectl: (...args: readonly string[]) => Promise<string>): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'flotilla-denial-'));
  const apply = async (...items: readonly object[]) => {
    const file = join(folder, 'manifest.json');
    writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    await kubectl('apply', '-f', file);
  };
  const inNamespace = (...args: readonly string[]) => kubectl(`--namespace=${namespace}`, ...args);
  const addressOf = (name: string) => inNamespace('get', 'pod', name, '-o', 'jsonpath={.status.podIP}');
  const ask = (from: string, to: string) => inNamespace('exec', from, '--', 'node', '-e', connectScript(to));
  const said = async (name: string) => {
    const phase = () => inNamespace('get', 'pod', name, '-o', 'jsonpath={.status.phase}');
    await eventually(`${name} succeeds`, async () => assert.equal(await phase(), 'Succeeded'), 60_000);
    return inNamespace('logs', name);
  };
  try {
    await kubectl('create', 'namespace', namespace);
    await eventually('the pods are created', () => apply(pod('open', {}), pod('walled', isolatedLabels)));
    await inNamespace('wait', 'pod/open', 'pod/walled', '--for=condition=Ready', '--timeout=90s');
    const [open, inside] = await Promise.all([addressOf('open'), addressOf('walled')]);
    assert.equal(await ask('open', inside), 'came through\n');
    assert.equal(await ask('walled', open), 'came through\n');
    await apply(pod('early', isolatedLabels, connectScript(open)));
    assert.equal(await said('early'), 'came through\n');

    await apply(denyAll);
    await eventually('ingress to the isolated pod is blocked', async () => {
      assert.equal(await ask('open', inside), 'nothing came through\n');
    });
    assert.equal(await ask('walled', open), 'nothing came through\n');
    await apply(pod('late', isolatedLabels, connectScript(open)));
    assert.equal(await said('late'), 'nothing came through\n');
  } finally {
    await inNamespace('delete', 'pods', '--all');
    await kubectl('delete', 'namespace', namespace, '--ignore-not-found', '--wait=false');
    rmSync(folder, { recursive: true });
  }
}
