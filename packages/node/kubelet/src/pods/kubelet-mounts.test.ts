import assert from 'node:assert/strict';
import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { type Container, composeNames, type Pod } from '@flotilla/api';
import type { PodSandbox } from '@flotilla/runtimes';
import { terminationMessageFile } from '../status/termination-messages.ts';
import { kubeletMounts } from './kubelet-mounts.ts';

test('mounts a world-writable termination message file at terminationMessagePath', async (t) => {
  const dir = await mkdtemp(join(tmpdir(), 'flotilla-mounts-'));
  t.after(() => rm(dir, { recursive: true }));
  const pod: Pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec: { containers: [] } };
  const place = { sandbox: { ips: ['10.0.0.1'] } as unknown as PodSandbox, volumes: new Map(), env: [], attempt: 3 };
  for (const [terminationMessagePath, expected] of [
    [undefined, '/dev/termination-log'],
    ['/tmp/word', '/tmp/word'],
    ['word', '/word'],
  ]) {
    const container: Container = { name: 'main', ...(terminationMessagePath !== undefined && { terminationMessagePath }) };
    const [mount] = await kubeletMounts(dir, pod, container, place, 'cluster.local');
    const hostPath = terminationMessageFile(dir, 'main', 3);
    assert.deepEqual(mount, { hostPath, containerPath: expected, readOnly: false, selinuxRelabel: true });
    assert.equal((await stat(hostPath)).mode & 0o777, 0o666);
  }
});

test('/etc/hosts is read-only with the root file system only in a Compose pod', async (t) => {
  const dir = await mkdtemp(join(tmpdir(), 'flotilla-mounts-'));
  t.after(() => rm(dir, { recursive: true }));
  const place = { sandbox: { ips: ['10.0.0.1'] } as unknown as PodSandbox, volumes: new Map(), env: [], attempt: 0 };
  const isReadOnly = async (annotations: Record<string, string>, readOnlyRootFilesystem: boolean) => {
    const pod: Pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web', annotations }, spec: { containers: [] } };
    const mounts = await kubeletMounts(dir, pod, { name: 'main', securityContext: { readOnlyRootFilesystem } }, place, 'local');
    return mounts.find(({ containerPath }) => containerPath === '/etc/hosts')?.readOnly;
  };
  const compose = { [composeNames.podAnnotation]: '{}' };
  assert.equal(await isReadOnly(compose, true), true);
  assert.equal(await isReadOnly(compose, false), false);
  assert.equal(await isReadOnly({}, true), false);
});
