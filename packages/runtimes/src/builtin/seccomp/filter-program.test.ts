import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { before, type TestContext, test } from 'node:test';
import { compileFilter } from './compile-filter.js';
import { filterProgram } from './filter-program.js';
import { processors } from './machine-code.js';
import { actions, defaultFlags, refuse } from './profile.js';
import type { ArchitectureName } from './system-calls.js';

const machine: { readonly name: keyof typeof processors; readonly own: ArchitectureName } =
  process.arch === 'arm64' ? { name: 'arm64', own: 'SCMP_ARCH_AARCH64' } : { name: 'amd64', own: 'SCMP_ARCH_X86_64' };
let canFilter = false;

before(() => {
  canFilter =
    ['x64', 'arm64'].includes(process.arch) &&
    /^Seccomp_filters:/m.test(execFileSync('cat', ['/proc/self/status'], { encoding: 'utf8' }));
});

/** Makes a program that refuses these calls. @returns how to run it as somebody who gains no privileges */
async function refusing(t: TestContext, ...names: readonly string[]) {
  const dir = await mkdtemp(join(tmpdir(), 'flotilla-filter-'));
  t.after(() => rm(dir, { recursive: true }));
  const rules = [{ names, action: refuse(28), conditions: [] }];
  const filter = compileFilter({ defaultAction: actions.allow, architectures: [machine.own], flags: defaultFlags, rules });
  const path = join(dir, 'program');
  await writeFile(path, filterProgram(filter, defaultFlags, processors[machine.name]), { mode: 0o755 });
  return (...args: readonly string[]) => {
    const { status, stdout, stderr } = spawnSync('setpriv', ['--no-new-privs', path, ...args], {
      encoding: 'utf8',
      env: { WORD: 'kept' },
    });
    return { status, stdout, stderr };
  };
}

test('a program runs under the filter, with its arguments and its environment', async (t) => {
  if (!canFilter) return t.skip('this kernel has no seccomp filters');
  const run = await refusing(t, 'mkdir', 'mkdirat');
  const script =
    'echo "$0 $1 $WORD"; while read -r name value; do [ "$name" != Seccomp: ] || echo "$value"; done </proc/self/status';
  assert.deepEqual(run('/no/such/sh', '/bin/sh/no', '/bin/sh', '', 'name', '-c', script, 'zero', 'a b'), {
    status: 0,
    stdout: 'zero a b kept\n2\n',
    stderr: '',
  });
  const { status, stderr } = run('/bin/mkdir', '', 'mkdir', join(tmpdir(), 'never'));
  assert.equal(status, 1);
  assert.match(stderr, /No space left on device/);
});

test('it ends as env does when there is nothing to run, or no right to', async (t) => {
  if (!canFilter) return t.skip('this kernel has no seccomp filters');
  const run = await refusing(t, 'execve');
  const complaint = '/dev/.init/seccomp: cannot run name\n';
  assert.deepEqual(run('/bin/sh', '', 'name'), { status: 126, stdout: '', stderr: complaint });
  const allowing = await refusing(t);
  assert.deepEqual(allowing('/no/such', '/nor/such', '', 'name'), { status: 127, stdout: '', stderr: complaint });
  assert.deepEqual(allowing('/etc/passwd', '/nor/such', '', 'name'), { status: 126, stdout: '', stderr: complaint });
});

test('it says so when the kernel refuses the filter', async (t) => {
  if (!canFilter) return t.skip('this kernel has no seccomp filters');
  const dir = await mkdtemp(join(tmpdir(), 'flotilla-filter-'));
  t.after(() => rm(dir, { recursive: true }));
  const path = join(dir, 'program');
  await writeFile(path, filterProgram([], defaultFlags, processors[machine.name]), { mode: 0o755 });
  const { status, stderr } = spawnSync('setpriv', ['--no-new-privs', path, '/bin/true', '', 'true'], { encoding: 'utf8' });
  assert.deepEqual([status, stderr], [125, '/dev/.init/seccomp: the kernel refuses the filter\n']);
});
