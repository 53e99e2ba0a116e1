import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { limitsOf, makeGroups, openCgroupHome, ranOutOfMemory, removeGroups } from './cgroups.js';

/** A recorded tree: files by their paths. */
async function tree(t: TestContext, files: Record<string, string>): Promise<string> {
  const root = await mkdtemp(join(tmpdir(), 'flotilla-cgroups-'));
  t.after(() => rm(root, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(root, path)), { recursive: true });
    await writeFile(join(root, path), text);
  }
  return root;
}

const scope = 'user.slice/user-1000.slice/user@1000.service/app.slice/run-u7.scope';
const resources = { memoryBytes: 64 * 1024 * 1024, cpuMillis: 250, cpuRequestMillis: 100 };

test('in a delegated group of cgroup v2 the kubelet makes room for pods beside itself', async (t) => {
  const root = await tree(t, {
    'proc/self/cgroup': `0::/${scope}\n`,
    'sys/fs/cgroup/cgroup.controllers': 'cpuset cpu io memory pids\n',
    [`sys/fs/cgroup/${scope}/cgroup.controllers`]: 'cpu memory pids\n',
    [`sys/fs/cgroup/${scope}/pods/cgroup.controllers`]: 'cpu memory pids\n',
  });
  const home = openCgroupHome('pods', root);
  const base = join(root, 'sys/fs/cgroup', scope);
  assert.deepEqual(home, { version: 2, folders: [join(base, 'pods')] });
  assert.equal(await readFile(join(base, 'control/cgroup.procs'), 'utf8'), String(process.pid));
  assert.equal(await readFile(join(base, 'cgroup.subtree_control'), 'utf8'), '+memory +cpu +pids');
  assert.equal(await readFile(join(base, 'pods/cgroup.subtree_control'), 'utf8'), '+memory +cpu +pids');
});

test('where others are members of the group, the topmost one takes the pods', async (t) => {
  const session = 'user.slice/user-0.slice/session-4.scope';
  const root = await tree(t, {
    'proc/self/cgroup': `0::/${session}\n`,
    'sys/fs/cgroup/cgroup.controllers': 'cpu memory pids\n',
    'sys/fs/cgroup/pods/cgroup.controllers': 'cpu memory pids\n',
    [`sys/fs/cgroup/${session}/cgroup.controllers`]: 'cpu memory pids\n',
    [`sys/fs/cgroup/${session}/cgroup.subtree_control/refused`]: 'the kernel says EBUSY; a folder cannot be written either',
  });
  assert.deepEqual(openCgroupHome('pods', root), { version: 2, folders: [join(root, 'sys/fs/cgroup/pods')] });
});

test('who was started beside others that moved already takes the group above', async (t) => {
  const root = await tree(t, {
    'proc/self/cgroup': `0::/${scope}/control\n`,
    'sys/fs/cgroup/cgroup.controllers': 'memory\n',
    [`sys/fs/cgroup/${scope}/cgroup.controllers`]: 'memory\n',
  });
  assert.deepEqual(openCgroupHome('pods', root)?.folders, [join(root, 'sys/fs/cgroup', scope, 'pods')]);
});

test('cgroup v1 has a folder a controller; without any there are no limits', async (t) => {
  const root = await tree(t, {
    'proc/self/cgroup': '4:memory:/a\n3:cpu,cpuacct:/b\n1:name=systemd:/c\n',
    'sys/fs/cgroup/memory/a/tasks': '',
    'sys/fs/cgroup/cpu/b/tasks': '',
  });
  assert.deepEqual(openCgroupHome('pods', root), {
    version: 1,
    folders: [join(root, 'sys/fs/cgroup/memory/a/pods'), join(root, 'sys/fs/cgroup/cpu/b/pods')],
  });
  assert.equal(openCgroupHome('pods', await tree(t, { 'proc/self/cgroup': '' })), undefined);
});

test("limits are Kubernetes' numbers in the kernel's words", () => {
  assert.deepEqual(limitsOf(2, resources), {
    'memory.max': '67108864',
    'cpu.max': '25000 100000',
    'cpu.weight': '4',
    'pids.max': '8192',
  });
  assert.deepEqual(limitsOf(1, resources), {
    'memory.limit_in_bytes': '67108864',
    'cpu.cfs_period_us': '100000',
    'cpu.cfs_quota_us': '25000',
    'cpu.shares': '102',
    'pids.max': '8192',
  });
  const none = { memoryBytes: undefined, cpuMillis: undefined, cpuRequestMillis: undefined };
  assert.deepEqual(limitsOf(2, none), { 'cpu.weight': '1', 'pids.max': '8192' });
});

test('a container killed for its memory is told apart', async (t) => {
  const root = await tree(t, {
    'two/memory.events': 'low 0\nmax 12\noom 1\noom_kill 1\n',
    'one/memory.oom_control': 'oom_kill_disable 0\nunder_oom 0\noom_kill 0\n',
  });
  assert.equal(ranOutOfMemory([join(root, 'two')]), true);
  assert.equal(ranOutOfMemory([join(root, 'one'), join(root, 'none')]), false);
});

const real = openCgroupHome('flotilla-test');
test('a real limit holds', { skip: real === undefined ? 'no control groups may be made here' : false }, async () => {
  assert.ok(real);
  const groups = makeGroups(real, 'c', resources);
  const files = real.version === 2 ? 'memory.max' : 'memory.limit_in_bytes';
  const texts = await Promise.all(groups.map((folder) => readFile(join(folder, files), 'utf8').catch(() => '')));
  assert.ok(texts.includes('67108864\n'), texts.join());
  removeGroups(real.folders);
  assert.equal(ranOutOfMemory(groups), false);
});
