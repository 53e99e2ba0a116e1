// @test tier=all bundle

import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { test } from 'node:test';
import { flotillaCommand, identify, localCluster } from '@flotilla/cluster';
import { ensureClusterPki } from '@flotilla/cluster/generate-pki';
import { stopCluster } from '@flotilla/machine';
import { ControlClient, SupervisedDir } from '@flotilla/supervisor';
import { until } from '@flotilla/testing';

const timeout = 60_000;

/** A real supervisor, of a cluster without processes. */
async function supervise(t: TestContext): Promise<{ readonly state: SupervisedDir; readonly supervisor: ChildProcess }> {
  const state = new SupervisedDir(mkdtempSync(join(tmpdir(), 'flotilla-down-')));
  const options = { nodes: 1, controlPlanes: 1, apiPort: 1, clusterCidr: '127.10.0.0/16', controlPlaneCidr: '127.11.0.0/16' };
  const cluster = localCluster({ ...options, serviceCidr: '127.96.0.0/16' });
  await ensureClusterPki(state.pki, cluster, Date.now());
  state.save({ cluster, specs: [] });
  const [executable, ...leading] = flotillaCommand;
  const supervisor = spawn(executable, [...leading, 'supervise', '--state-dir', state.root], { stdio: 'inherit' });
  t.after(() => {
    supervisor.kill('SIGKILL');
    rmSync(state.root, { recursive: true, force: true });
    rmSync(state.sockets, { recursive: true, force: true });
  });
  await until(async () => {
    assert.equal(supervisor.exitCode, null);
    return (await new ControlClient(state).processes()) !== undefined;
  });
  return { state, supervisor };
}

test('finds and stops a supervisor whose state directory was deleted', { timeout }, async (t) => {
  const { state, supervisor } = await supervise(t);
  const exited = once(supervisor, 'exit');
  rmSync(state.root, { recursive: true });
  assert.equal(await stopCluster(state), true);
  await exited;
  assert.equal(existsSync(state.root), false);
});

test('finds and stops a supervisor whose pid file is truncated', { timeout }, async (t) => {
  const { state, supervisor } = await supervise(t);
  const exited = once(supervisor, 'exit');
  writeFileSync(join(state.root, 'supervisor.pid'), '');
  assert.equal(state.loadSupervisor(), undefined);
  assert.equal(await stopCluster(state), true);
  await exited;
});

test('ignores stale pid files, and signals no process that reuses their PIDs', { timeout }, async (t) => {
  const state = new SupervisedDir(mkdtempSync(join(tmpdir(), 'flotilla-down-')));
  t.after(() => rmSync(state.root, { recursive: true }));
  mkdirSync(state.pids);
  writeFileSync(join(state.root, 'supervisor.pid'), JSON.stringify({ pid: process.pid, startTicks: 1 }));
  writeFileSync(join(state.pids, 'store-1.pid'), '{"pid":');
  writeFileSync(join(state.pids, 'store-2.pid'), JSON.stringify({ pid: process.pid, startTicks: 1 }));
  writeFileSync(join(state.pids, 'store-3.pid'), JSON.stringify({ ...identify(process.pid), bootId: 'an earlier boot' }));
  state.saveSupervisor(2 ** 30);
  assert.equal(await stopCluster(state), false);
});
