import assert from 'node:assert/strict';
import { createCipheriv, randomBytes } from 'node:crypto';
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { type TestContext, test } from 'node:test';
import { zstdCompressSync } from 'node:zlib';
import type { PersistentVolumeClaim, Pod } from '@flotilla/api';
import { silentLogger } from '@flotilla/base';
import { tarEnd, tarHeaders, tarPadding } from '@flotilla/images';
import { until } from '@flotilla/testing';
import { mountedFileLimits } from '../../limits.ts';
import { open, podWith } from '../../testing/test-volumes.ts';
import { VolumeManager } from '../volume-manager.ts';
import { FileClaims } from './file-claims.ts';
import { MountedFiles } from './mounted-files.ts';

const written = 'flotilla.local/written-versions';
const selected = 'volume.kubernetes.io/selected-node';
const owner = { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 };

const file = (name: string, text: string) =>
  Buffer.concat([
    tarHeaders({ name, type: '0', mode: 0o640, ...owner }, text.length),
    Buffer.from(text),
    tarPadding(text.length),
  ]);
const inline = (description: object, tar: Buffer) => ({
  a: btoa(JSON.stringify({ id: 'id', ...description })),
  'a.tar.zst': zstdCompressSync(Buffer.concat([tar, tarEnd])).toString('base64'),
});
const writable = (version: string, text: string) => inline({ writable: { version } }, file('content', text));

const volumeElsewhere = {
  metadata: { name: 'pvc-c', annotations: { 'pv.kubernetes.io/provisioned-by': 'flotilla.local/folder' } },
  spec: {
    claimRef: { uid: 'c' },
    local: { path: '/other' },
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'other', operator: 'Exists' }] }] } },
  },
} as never;

/** The node `n`, whose pods mount the volume `a` from an archive. */
async function openNode(t: TestContext, isWritable: boolean) {
  const annotations: Record<string, string> = { 'flotilla.local/mounted-file': './a' };
  const claim = { metadata: { name: 'a', namespace: 'default', uid: 'c', annotations }, spec: {} } as PersistentVolumeClaim;
  const { dir, options, clock } = await open(t, { a: claim, 'pvc-c': volumeElsewhere });
  const state = { secret: {} as Record<string, string>, blobs: new Map<string, Buffer>(), ended: [] as string[], reads: 0 };
  const claims = new FileClaims({
    nodeName: 'n',
    claims: {
      get: async () => {
        state.reads++;
        return claim as never;
      },
      patch: async (_name, patch) => Object.assign(annotations, (patch as typeof claim).metadata.annotations) as never,
    },
    events: options.events,
    isTiedToNode: () => false,
    terminate: (pod, { reason }) => state.ended.push(`${pod.metadata.uid} ${reason}`),
  });
  const parts = {
    fetch: async () => {},
    read: (digest: string) => Readable.from([state.blobs.get(digest)]),
    requireRoom: async () => {},
  };
  const config = { secret: async () => state.secret };
  const files = new MountedFiles({ rootDir: dir, config, parts, claims, clock, log: silentLogger, signal: t.signal });
  const manager = new VolumeManager({ ...options, mountedFiles: files });

  const start = async (uid: string) => {
    const plain = podWith([{ name: 'a', ...(isWritable ? { persistentVolumeClaim: { claimName: 'a' } } : { emptyDir: {} }) }]);
    const pod: Pod = {
      ...plain,
      metadata: { ...plain.metadata, uid, annotations: { 'flotilla.local/compose-files': '{"archives":{"a":"file"}}' } },
      spec: { ...plain.spec, volumes: [...(plain.spec.volumes ?? []), { name: 'files', secret: { secretName: 'web-files' } }] },
    };
    const [mount] = await manager.mounts(pod, pod.spec.containers[0]!, await manager.prepare(pod), []);
    return { pod, path: mount!.hostPath, isReadOnly: mount!.readOnly, read: () => readFileSync(mount!.hostPath, 'utf8') };
  };
  return { dir, state, annotations, claim, clock, files, manager, options, start };
}

test('a pod keeps the files that it started with, read-only, and they are deleted when no pod has had them for a while', async (t) => {
  const { dir, state, files, manager, start } = await openNode(t, false);
  state.secret = inline({}, file('content', 'one'));
  const old = await start('old');
  state.secret = inline({}, file('content', 'two'));
  const fresh = await start('new');
  assert.deepEqual([(await start('old')).read(), fresh.read(), old.isReadOnly], ['one', 'two', true]);
  assert.equal(statSync(old.path).mode & 0o777, 0o640);

  await manager.remove(old.pod);
  const counts = [];
  for (const _ of [1, 2]) counts.push(await files.sweep().then(() => readdirSync(join(dir, 'compose-files')).length));
  assert.deepEqual([counts, fresh.read()], [[2, 1], 'two']);
});

test('the parts of a large archive need their keys, also when another pod has unpacked them', async (t) => {
  const { state, start } = await openNode(t, false);
  const parts = [file('content/a', 'one'), Buffer.concat([file('content/b', 'two'), tarEnd])].map((tar, index) => {
    const key = randomBytes(32);
    state.blobs.set(`sha256:${index}`, createCipheriv('aes-256-ctr', key, Buffer.alloc(16)).update(zstdCompressSync(tar)));
    return { key: key.toString('base64'), digest: `sha256:${index}` };
  });
  state.secret = { a: btoa(JSON.stringify({ id: 'id', parts })) };
  assert.deepEqual(readdirSync((await start('own')).path), ['a', 'b']);

  const guessed = parts.map((part) => ({ ...part, key: randomBytes(32).toString('base64') }));
  state.secret = { a: btoa(JSON.stringify({ id: 'id', parts: guessed })) };
  await assert.rejects(start('other'), /cannot provide the mounted files/);
});

test('an archive that is a link, is too large or is missing fails only its pod', async (t) => {
  const { dir, state, start } = await openNode(t, false);
  const cases = [
    [inline({}, tarHeaders({ name: 'content', type: '2', linkName: dir, ...owner }, 0)), /neither a file nor a directory/],
    [inline({}, file('content', 'x'.repeat(33 * 2 ** 20))), /unpacks to more than 32 MiB/],
    [{}, /has no key a; release the project again/],
  ] as const;
  for (const [secret, problem] of cases) {
    state.secret = secret;
    await assert.rejects(start('u'), problem);
  }
  assert.deepEqual(readdirSync(join(dir, 'compose-files')), []);
});

test('pods share a writable file, which leaves nothing behind unless its bytes have changed', async (t) => {
  const { dir, state, annotations, manager, start } = await openNode(t, true);
  state.secret = writable('v1', 'one');
  const [first, second] = [await start('first'), await start('second')];
  assert.deepEqual([first.path, first.isReadOnly], [second.path, false]);

  writeFileSync(first.path, 'one');
  await manager.release(first.pod);
  assert.equal(second.read(), 'one');
  await manager.release(second.pod);
  assert.deepEqual([readdirSync(join(dir, 'volumes')), annotations[written]], [[], undefined]);
});

test("the first write gives the claim this node, and the owner's next version leaves that write in place", async (t) => {
  const { state, annotations, clock, manager, start } = await openNode(t, true);
  state.secret = writable('v1', 'one');
  const first = await start('first');
  writeFileSync(first.path, 'own');
  await until(() => {
    clock.advance(mountedFileLimits.settleMs);
    return annotations[written] !== undefined;
  });
  assert.deepEqual([annotations[written], annotations[selected]], ['v1', 'n']);
  await manager.release(first.pod);
  assert.equal((await start('second')).read(), 'own');

  // This write comes too late for the watcher.
  state.secret = writable('v2', 'two');
  const third = await start('third');
  assert.deepEqual([third.read(), first.read()], ['two', 'own']);
  writeFileSync(third.path, 'at its end');
  await manager.release(third.pod);
  assert.deepEqual([annotations[written], existsSync(third.path)], ['v1,v2', true]);
});

test('a pod ends once a pod on another node has written its file', async (t) => {
  const { state, annotations, manager, start } = await openNode(t, true);
  state.secret = writable('v1', 'one');
  const { pod } = await start('u');
  await manager.refresh(pod);
  await until(() => state.reads > 0);
  assert.deepEqual(state.ended, []);

  annotations[selected] = 'other';
  await manager.refresh(pod);
  await until(() => state.ended.length > 0);
  assert.deepEqual([state.ended, annotations[written]], [['u MountedFileElsewhere'], undefined]);
});

test('a pod still ends if its kubelet learns of the other node only after a restart', async (t) => {
  const { state, annotations, claim, manager, options, start } = await openNode(t, true);
  state.secret = writable('v1', 'one');
  const { pod } = await start('u');

  annotations[selected] = 'other';
  Object.assign(claim, { spec: { volumeName: 'pvc-c' }, status: { phase: 'Bound' } });
  options.claims.forget(pod);
  await manager.prepare({ ...pod, status: { phase: 'Running' } });
  await manager.refresh(pod);
  await until(() => state.ended.length > 0);
  await assert.rejects(start('late'), /node affinity/);
  assert.deepEqual(state.ended, ['u MountedFileElsewhere', 'late MountedFileElsewhere']);
});

test("a Job's chmod of a file counts as a write, and that of a service or a console does not", async (t) => {
  const { state, annotations, manager, start } = await openNode(t, true);
  state.secret = writable('v1', 'one');
  const [other, job, service] = [await start('other'), await start('job'), await start('service')];
  chmodSync(job.path, 0o600);
  await manager.release({ ...other.pod, spec: { ...other.pod.spec, restartPolicy: 'Never' } });
  assert.equal(annotations[written], undefined);

  const ownerReferences = [{ apiVersion: 'batch/v1', kind: 'Job', name: 'prepare', uid: 'j', controller: true }];
  await manager.release({ ...job.pod, metadata: { ...job.pod.metadata, ownerReferences } });
  assert.equal(annotations[written], 'v1');
  await manager.release(service.pod);
  assert.equal(statSync(service.path).mode & 0o777, 0o600);
});

test('neither the name of a version nor a link in the claim leads to the node', async (t) => {
  const { dir, state, start } = await openNode(t, true);
  state.secret = writable('../escaped', 'x');
  await assert.rejects(start('u'), /has no version/);

  mkdirSync(join(dir, 'volumes/pvc-c'), { recursive: true });
  writeFileSync(join(dir, 'private'), 'of the node');
  symlinkSync(join(dir, 'private'), join(dir, 'volumes/pvc-c/v1'));
  state.secret = writable('v1', 'x');
  await assert.rejects(start('u'), /does not lead to a file in the volume/);
  assert.equal(readFileSync(join(dir, 'private'), 'utf8'), 'of the node');
});
