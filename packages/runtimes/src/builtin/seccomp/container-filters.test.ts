import assert from 'node:assert/strict';
import { accessSync, constants, mkdirSync, readdirSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { silentLogger } from '@flotilla/base';
import { shell } from '../../runtime-contract.js';
import { ContainerFilters } from './container-filters.js';

const { security } = shell({ dir: '/' }, ''); // asks for RuntimeDefault

async function open(t: TestContext, status: string) {
  const dir = await mkdtemp(join(tmpdir(), 'flotilla-filters-'));
  t.after(() => rm(dir, { recursive: true }));
  const tools = join(dir, 'tools');
  mkdirSync(tools);
  const told: string[] = [];
  const log = { ...silentLogger, warn: (_fields: object, message = '') => told.push(message) };
  return { filters: new ContainerFilters({ dir, profilesDir: dir, log }, status), tools, told };
}

const options = { skip: ['x64', 'arm64'].includes(process.arch) ? false : 'there are no filters for this machine' };

test('containers that may do the same share a program; who may do all has none', options, async (t) => {
  const { filters, tools, told } = await open(t, 'Seccomp:\t0\nSeccomp_filters:\t0\n');
  const program = filters.programFor(security);
  assert.match(program ?? '', /^\/dev\/\.init\/seccomp-[0-9a-f]{16}$/);
  assert.equal(filters.programFor({ ...security, runAsUser: 7 }), program);
  assert.notEqual(filters.programFor({ ...security, addCapabilities: ['SYS_ADMIN'] }), program);
  assert.equal(filters.programFor({ ...security, privileged: true }), undefined);
  assert.equal(filters.programFor({ ...security, seccomp: { type: 'Unconfined', localhost: '' } }), undefined);
  const files = readdirSync(tools);
  assert.equal(files.length, 2);
  for (const file of files) accessSync(join(tools, file), constants.X_OK);
  assert.deepEqual(told, []);
});

test('where the kernel has no filters containers run without, and the log tells it once', options, async (t) => {
  const { filters, tools, told } = await open(t, 'Seccomp:\t0\n');
  assert.deepEqual([filters.programFor(security), filters.programFor(security)], [undefined, undefined]);
  assert.deepEqual(told, ['no seccomp filters can be had here: containers run without']);
  assert.deepEqual(readdirSync(tools), []);
});
