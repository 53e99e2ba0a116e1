// @test bundle

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { operationLease } from '@flotilla/api';
import { clusterOf, kubeconfigNames, type Machine, StateDir } from '@flotilla/cluster';
import { retirement } from '@flotilla/operations';
import { flotillaVersion } from '@flotilla/process';
import { ControlClient } from '@flotilla/supervisor';
import { runOperation } from './commands/shared/run-operation.js';
import { changeCidrs, changeWireguard, retireNode } from './compat.js';

const cidrs = { podSubnet: '10.244.0.0/16', serviceSubnet: '10.96.0.0/16' };
const machine: Machine = {
  host: { name: 'cp1', address: '127.0.0.1' },
  controlPlane: true,
  runtime: 'auto',
  taints: [],
  kubeletArgs: [],
  settings: { ...cidrs, controlPlaneEndpoint: '127.0.0.1:6443', certSANs: [], extraArgs: {}, storeHosts: ['127.0.0.1'] },
};
const list = (...items: object[]) => ({ metadata: {}, items });

/** A control plane whose API server responds with the entry of `objects` that the last segment of the path names. */
async function controlPlane(t: TestContext) {
  const configuration = {
    apiVersion: 'kubeadm.k8s.io/v1beta4',
    kind: 'ClusterConfiguration',
    controlPlaneEndpoint: '127.0.0.1:6443',
    networking: cidrs,
  };
  const data = { ClusterConfiguration: JSON.stringify(configuration) };
  const objects: Record<string, object> = {
    [operationLease.name]: { metadata: {} },
    'kubeadm-config': { data },
    kubernetes: {},
    nodes: list(),
    pods: list(),
  };
  const server = createServer(async (request, response) => {
    const name = request.url?.split('?')[0]?.split('/').at(-1) ?? '';
    if (request.method === 'PUT') objects[name] = (await json(request)) as object;
    if (request.method === 'PATCH') Object.assign(data, ((await json(request)) as { data?: object }).data);
    response.writeHead(name in objects ? 200 : 404).end(JSON.stringify(objects[name]));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const state = new StateDir(mkdtempSync(join(tmpdir(), 'flotilla-steps-')));
  t.after(() => {
    server.close();
    rmSync(state.root, { recursive: true });
  });
  t.mock.method(ControlClient.prototype, 'supervisor', async () => ({ pid: process.pid }));
  state.save({ cluster: clusterOf(machine), specs: [], machine });
  const kubeconfig = {
    'current-context': 'c',
    contexts: [{ name: 'c', context: { cluster: 'c', user: 'c' } }],
    users: [{ name: 'c', user: {} }],
    clusters: [{ name: 'c', cluster: { server: `http://127.0.0.1:${(server.address() as AddressInfo).port}` } }],
  };
  mkdirSync(state.pki, { recursive: true });
  writeFileSync(join(state.pki, kubeconfigNames.admin), JSON.stringify(kubeconfig));
  const lines: string[] = [];
  return { state, objects, lines, print: (line: string) => void lines.push(line) };
}

async function takeSteps(operation: ReturnType<typeof retireNode>): Promise<void> {
  for (const step of operation.steps(await operation.prepare(undefined))) await step.run();
}

test('changeCidrs runs as programs of releases 0.5 and 0.6 call it', async (t) => {
  const { state, lines, print } = await controlPlane(t);
  await runOperation(state, changeCidrs(state, cidrs), { print });
  await runOperation(state, changeCidrs(state, cidrs, print), { print });
  await takeSteps(changeCidrs(state, cidrs, print));
  assert.equal(lines.filter((line) => line.startsWith('[cidrs] Running pods keep')).length, 3);
});

test('changeWireguard runs as programs of releases 0.5 and 0.6 call it', async (t) => {
  const { state, lines, print } = await controlPlane(t);
  await runOperation(state, changeWireguard(state, true, undefined), { print });
  await runOperation(state, changeWireguard(state, false, undefined, print), { print });
  await takeSteps(changeWireguard(state, true, undefined, print));
  assert.deepEqual(
    lines,
    ['on', 'off', 'on'].map((word) => `[wireguard] Turn WireGuard ${word}`),
  );
});

test('prepare checks the preconditions and changes nothing', async (t) => {
  const { state, objects, print } = await controlPlane(t);
  const before = structuredClone(objects);
  await changeWireguard(state, true, undefined, print).prepare();
  await assert.rejects(changeCidrs(state, { ...cidrs, serviceSubnet: '10.97.0.0/16' }, print).prepare(), /cannot change/);
  assert.deepEqual(objects, before);
});

/** Adds the cordoned node n1, with the volume `data`. */
function addNodeWithVolume(objects: Record<string, object>): void {
  const status = {
    conditions: [{ type: 'Ready', status: 'True' }],
    nodeInfo: { kubeletVersion: `v1.36.0+flotilla.${flotillaVersion}` },
  };
  const annotations = { [retirement.cordon]: JSON.stringify({ wasCordoned: true, to: 'cp1' }) };
  const nodeSelectorTerms = [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['n1'] }] }];
  objects['nodes'] = list(
    { metadata: { name: 'cp1' }, status },
    { metadata: { name: 'n1', annotations }, spec: { unschedulable: true }, status },
  );
  objects['persistentvolumes'] = list({
    metadata: { name: 'data', annotations: { 'pv.kubernetes.io/provisioned-by': 'flotilla.local/folder' } },
    spec: { nodeAffinity: { required: { nodeSelectorTerms } } },
  });
}

test("retireNode passes a volume to the caller's function only if the node has its directory", async (t) => {
  const { state, objects, print } = await controlPlane(t);
  addNodeWithVolume(objects);
  const moves: object[] = [];
  const moveVolumes = async (move: object, stopUsers: () => Promise<void>) => {
    await stopUsers();
    moves.push(move);
    // This leaves no further steps, which the tests of the controller cover.
    Object.assign(objects, { nodes: list(), persistentvolumes: list() });
  };
  const retire = () => retireNode(state, { node: 'n1', force: false }, moveVolumes, print);
  objects['plan'] = [];
  await assert.rejects(retire().prepare(), /does not have its directory/);
  objects['plan'] = [['data']];
  await runOperation(state, retire(), { print });
  addNodeWithVolume(objects);
  await takeSteps(retire());
  const move = { from: 'n1', to: 'cp1', names: ['data'] };
  assert.deepEqual(moves, [move, move]);
});
