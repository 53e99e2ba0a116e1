// @test tier=all bundle process=own

import assert from 'node:assert/strict';
import { once } from 'node:events';
import fs, { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { machineId } from '@flotilla/api';
import { type Machine, type SavedCluster, storePeerUrl, writePrivate } from '@flotilla/cluster';
import { systemClock } from '@flotilla/process';
import { isolatedNetwork, mockBuiltin, requires } from '@flotilla/testing';
import { localMembers, storeMemberOf } from '../../cluster/identity/local-member.ts';
import { fakeMember } from '../../testing/fake-members.ts';
import { fakeProgram, withoutSystemd } from '../../testing/fake-program.ts';
import { laterId, recordMembers, runningMachine } from '../../testing/running-machine.ts';
import { restoreSteps } from './restore.ts';
import { refuseRunningPeers } from './running-peers.ts';

/** A control plane with data, whose store commands only record their flags and create their directory. */
async function start(t: TestContext, members = [fakeMember(1)], changes: Partial<Machine> = {}) {
  const machine = await runningMachine(t, members, changes);
  const { state } = machine;
  const snapshot = join(state.root, 'snapshot');
  const dataDir = join(state.data, 'store');
  writePrivate(snapshot, '');
  const command = { flags: {} as Record<string, string>, failure: {} };
  fakeProgram(t, (args) => {
    if (!args.includes('restore')) return { stdout: '{"totalKey":1}' };
    command.flags = Object.fromEntries(args.map((arg) => arg.slice(2).split(/=(.*)/)));
    writePrivate(join(command.flags['data-dir'] ?? '', 'member/db'), 'restored');
    return command.failure;
  });

  const replace = async () => {
    const steps = await restoreSteps(state, snapshot, false, machine.print);
    await steps.find(({ id }) => id === 'replace')?.run();
    return steps;
  };
  const dataIn = (directory = dataDir) => readFileSync(join(directory, 'member/db'), 'utf8');
  return { ...machine, dataDir, command, replace, dataIn };
}

for (const isLink of [false, true])
  test(`a restore starts a new cluster, and keeps the previous data${isLink ? " on the owner's disk" : ''}`, async (t) => {
    const { state, dataDir, command, replace, dataIn, lines } = await start(t);
    if (isLink) {
      for (const path of [state.data, join(state.root, 'disk')]) mkdirSync(path, { recursive: true });
      symlinkSync(join(state.root, 'disk'), dataDir);
    }
    writePrivate(join(dataDir, 'member/db'), 'previous');
    writePrivate(join(dataDir, 'disk-alarm'), '');
    const staged = isLink ? join(dataDir, 'store.restored') : `${dataDir}.restored`;
    writePrivate(join(staged, 'member/interrupted'), '');

    const steps = await replace();
    const [, aside = ''] = /is kept in (.*)/.exec(lines.join()) ?? [];
    assert.deepEqual([dataIn(), dataIn(aside), readdirSync(join(dataDir, 'member'))], ['restored', 'previous', ['db']]);
    assert.deepEqual([existsSync(staged), existsSync(join(dataDir, 'disk-alarm'))], [false, false]);
    assert.equal(aside.startsWith(`${dataDir}/`), isLink);
    assert.deepEqual([command.flags['name'], command.flags['initial-cluster']], ['cp1', `cp1=${storePeerUrl('192.0.2.1')}`]);
    assert.match(command.flags['initial-cluster-token'] ?? '', /^restored-/);
    assert.equal(steps.at(-1)?.isDone?.(), false);
  });

test('a restored control plane takes its name back from a later machine', async (t) => {
  const { replace, addNode, nodeNames } = await start(t);
  withoutSystemd(t);
  await addNode('cp1', '192.0.2.3', laterId);
  await (await replace()).at(-1)?.run();
  assert.deepEqual(await nodeNames(), []);
});

test("a restored control plane keeps its predecessor's Node", async (t) => {
  const joinedMs = Date.UTC(2100, 0);
  t.mock.method(systemClock, 'wallMs', () => joinedMs);
  const { replace, addNode, nodeNames } = await start(t, undefined, { id: machineId(joinedMs, 'a') });
  withoutSystemd(t);
  await addNode('cp1', '192.0.2.3', machineId(1_000, 'b'));
  await (await replace()).at(-1)?.run();
  assert.deepEqual(await nodeNames(), ['cp1']);
});

test('only on a control plane, a restore must leave the disk above the eviction threshold', async (t) => {
  const { state, replace } = await start(t);
  writePrivate(join(state.root, 'snapshot'), '12345');
  const free = 256 * 2 ** 20 + 3;
  mockBuiltin(t, fs, 'statfsSync', () => ({ bsize: 1, blocks: 2 ** 36, bavail: free, bfree: free, files: 0, ffree: 0 }));
  await assert.rejects(replace(), /to stay above the node's eviction threshold/);

  const { cluster, specs } = state.load()!;
  state.save({ cluster, specs });
  await assert.doesNotReject(replace());
});

test("a restore leaves a machine's pods running, and stops a local cluster's as it is told to", async (t) => {
  const { state, supervisor, print } = await start(t);
  withoutSystemd(t);
  supervisor.hasIdentity = false;
  const stop = async (force: boolean) => {
    await (await restoreSteps(state, join(state.root, 'snapshot'), force, print))[0]?.run();
    return supervisor.actions.splice(0);
  };
  assert.deepEqual(await stop(true), []);

  const { cluster, specs } = state.load()!;
  state.save({ cluster, specs: specs.map(({ podsRootDir, ...spec }) => spec) });
  assert.deepEqual([await stop(false), await stop(true)], [[], ['stop kubelet']]);
});

test('a restore that fails or is interrupted leaves the data', async (t) => {
  const { dataDir, command, replace, dataIn } = await start(t);
  writePrivate(join(dataDir, 'member/db'), 'previous');
  for (const [failure, message] of [
    [{ status: 1, stderr: 'Error: the disk is full\n' }, 'the disk is full'],
    [{ status: null, signal: 'SIGINT' }, 'interrupted by SIGINT'],
    [{ status: null, signal: 'SIGHUP' }, 'interrupted by SIGHUP'],
  ] as const) {
    command.failure = failure;
    await assert.rejects(replace(), { message });
    assert.equal(dataIn(), 'previous');
  }
});

test("a local cluster's member is restored with its peers at their last addresses, and is not started", async (t) => {
  const { state, command, replace, lines } = await start(
    t,
    [1, 2, 3].map((n) => fakeMember(n)),
  );
  const { cluster, specs } = state.load()!;
  const withoutToken = (args: readonly string[]) => args.filter((arg) => !arg.startsWith('--initial-cluster-token'));
  state.save({ cluster, specs: specs.map((spec) => ({ ...spec, args: withoutToken(spec.args) })) });
  recordMembers(state, [fakeMember(1, { address: '192.0.2.7' }), fakeMember(2, { address: '192.0.2.8' })]);

  const steps = await replace();
  const urls = [1, 8, 3].map((n, i) => `cp${i + 1}=${storePeerUrl(`192.0.2.${n}`)}`);
  assert.deepEqual([command.flags['initial-cluster'], command.flags['initial-cluster-token']], [urls.join(), undefined]);
  assert.deepEqual([lines, steps.at(-1)?.isDone?.()], [['[restore] Restored the store from the snapshot'], true]);
});

test('a machine without a store member cannot restore', async (t) => {
  const { state } = await runningMachine(t, undefined, { controlPlane: false });
  assert.throws(() => localMembers(state, 'restore'), /runs no store member/);
});

test('a restore is refused while the member of another host listens', requires(isolatedNetwork), async (t) => {
  const [own, peer] = [fakeMember(1, { address: '127.0.7.1' }), fakeMember(2, { address: '127.0.7.2' })];
  const { state, store } = await runningMachine(t, [own, peer], { host: { name: 'cp1', address: own.address } });
  const saved = state.load()!;
  const check = (kind: string) => refuseRunningPeers({ kind } as SavedCluster, storeMemberOf(saved)!, state.pki);
  const listen = async (address: string) => {
    const server = createServer((socket) => socket.destroy());
    t.after(() => server.close());
    await once(server.listen(2379, address), 'listening');
    return server;
  };

  await listen(own.address);
  const server = await listen(peer.address);
  await assert.rejects(check('machine'), /the control plane at 127\.0\.7\.2 is still running/);
  for (const kind of ['local', 'compose']) await check(kind);

  // The store's list counts if it responds, and otherwise this host's record.
  store.members = [own];
  await check('machine');
  own.state = 'down';
  await assert.rejects(check('store host'), /the store member at 127\.0\.7\.2 is still running/);
  await once(server.close(), 'close');
  await check('machine');
});

test('a peer that is slow to accept a connection is not taken for stopped', requires(isolatedNetwork), async (t) => {
  const [own, peer] = [fakeMember(1, { address: '127.0.7.3' }), fakeMember(2, { address: '127.0.7.4' })];
  const { state } = await runningMachine(t, [own, peer], { host: { name: 'cp1', address: own.address } });
  const server = createServer((socket) => socket.destroy());
  t.after(() => server.close());
  await once(server.listen(2379, peer.address), 'listening');

  // Half a second passes on this clock before any connection is established.
  t.mock.method(systemClock, 'after', (delayMs: number, fn: () => void) => {
    if (delayMs <= 500) queueMicrotask(fn);
    return () => {};
  });
  const saved = state.load()!;
  await assert.rejects(refuseRunningPeers(saved, storeMemberOf(saved)!, state.pki), /at 127\.0\.7\.4 is still running/);
});
