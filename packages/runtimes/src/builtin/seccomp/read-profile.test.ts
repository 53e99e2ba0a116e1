import assert from 'node:assert/strict';
import { test } from 'node:test';
import { actions, refuse } from './profile.js';
import { type ProfileReader, readProfile } from './read-profile.js';

const reader: ProfileReader = {
  machine: 'amd64',
  architectures: ['SCMP_ARCH_X86_64', 'SCMP_ARCH_X86'],
  kernel: '6.1.0-18-amd64',
  has: (capability) => capability === 'sys_admin',
};

const read = (profile: object) => readProfile(JSON.stringify({ defaultAction: 'SCMP_ACT_ALLOW', ...profile }), reader);
const errno = { names: ['mkdir'], action: 'SCMP_ACT_ERRNO' };

test('actions and their errno', () => {
  const of = (members: object) => read({ syscalls: [{ ...errno, ...members }] }).rules[0]?.action;
  assert.equal(of({}), refuse(1));
  assert.equal(of({ errnoRet: 28 }), refuse(28));
  assert.equal(of({ action: 'SCMP_ACT_KILL' }), actions.killThread);
  assert.equal(of({ action: 'SCMP_ACT_TRACE', errnoRet: 5 }), actions.trace + 5);
  assert.equal(read({ defaultAction: 'SCMP_ACT_ERRNO', defaultErrnoRet: 38 }).defaultAction, refuse(38));
});

test('architectures: the own one always, others of this machine when they are named, in either form', () => {
  const both = ['SCMP_ARCH_X86_64', 'SCMP_ARCH_X86'];
  assert.deepEqual(read({}).architectures, ['SCMP_ARCH_X86_64']);
  assert.deepEqual(read({ architectures: ['SCMP_ARCH_X86', 'SCMP_ARCH_X32', 'SCMP_ARCH_ARM'] }).architectures, both);
  const archMap = [
    { architecture: 'SCMP_ARCH_AARCH64', subArchitectures: ['SCMP_ARCH_ARM'] },
    { architecture: 'SCMP_ARCH_X86_64', subArchitectures: ['SCMP_ARCH_X86', 'SCMP_ARCH_X32'] },
  ];
  assert.deepEqual(read({ archMap }).architectures, both);
  assert.deepEqual(read({ archMap: archMap.slice(0, 1) }).architectures, ['SCMP_ARCH_X86_64']);
});

test("rules are left out that are for other machines, kernels or capabilities, as in Docker's own profile", () => {
  const counts = (members: object) => read({ syscalls: [{ ...errno, ...members }] }).rules.length === 1;
  for (const includes of [
    { caps: ['CAP_SYS_ADMIN'] },
    { arches: ['arm64', 'amd64'] },
    { minKernel: '4.8' },
    { minKernel: '6.1' },
  ]) {
    assert.equal(counts({ includes }), true, JSON.stringify(includes));
    assert.equal(counts({ excludes: includes }), false, JSON.stringify(includes));
  }
  for (const includes of [{ caps: ['CAP_SYS_ADMIN', 'CAP_BPF'] }, { arches: ['s390x'] }, { minKernel: '6.10' }])
    assert.equal(counts({ includes }), false, JSON.stringify(includes));
  assert.equal(counts({ includes: {}, excludes: null, args: null }), true);
});

test('conditions on one argument are alternatives, on several they hold together', () => {
  const equal = (index: number, value: number) => ({ index, value, op: 'SCMP_CMP_EQ' });
  const conditionsOf = (...args: object[]) =>
    read({ syscalls: [{ ...errno, args }] }).rules.map(({ conditions }) => conditions.length);
  assert.deepEqual(conditionsOf(equal(0, 1), equal(1, 2)), [2]);
  assert.deepEqual(conditionsOf(equal(0, 1), equal(0, 2)), [1, 1]);
  const [rule] = read({ syscalls: [{ ...errno, args: [{ index: 2, value: 7, valueTwo: 3, op: 'SCMP_CMP_MASKED_EQ' }] }] }).rules;
  assert.deepEqual(rule?.conditions, [{ argument: 2, operator: 'MASKED_EQ', value: 7n, valueTwo: 3n }]);
  const text =
    '{"defaultAction":"SCMP_ACT_ALLOW","syscalls":[{"names":["mkdir"],"action":"SCMP_ACT_KILL","args":[{"index":0,"value":9007199254740993,"op":"SCMP_CMP_EQ"}]}]}';
  assert.equal(readProfile(text, reader).rules[0]?.conditions[0]?.value, 9_007_199_254_740_993n);
});

test('a bad profile is refused with the place where it is bad', () => {
  for (const [profile, problem] of [
    [{ defaultAction: undefined }, /^defaultAction is missing$/],
    [{ defaultAction: 'ALLOW' }, /^defaultAction: "ALLOW" is not an action$/],
    [{ architectures: ['amd64'] }, /^"amd64" is not an architecture$/],
    [{ syscalls: {} }, /^syscalls is not a list$/],
    [{ syscalls: [errno, 'mkdir'] }, /^syscalls\[1\] is not an object$/],
    [{ syscalls: [{ names: [''], action: 'SCMP_ACT_LOG' }] }, /^syscalls\[0\]: "" is not the name of a system call$/],
    [{ syscalls: [{ names: ['mkdir'] }] }, /^syscalls\[0\]\.action: undefined is not an action$/],
    [{ syscalls: [{ ...errno, action: 'SCMP_ACT_NOTIFY' }] }, /SCMP_ACT_NOTIFY needs an agent/],
    [{ syscalls: [{ ...errno, errnoRet: -1 }] }, /^syscalls\[0\]\.action: errno: -1 is not a whole number from 0 to 4095$/],
    [{ syscalls: [{ ...errno, args: [{ index: 6, op: 'SCMP_CMP_EQ' }] }] }, /^syscalls\[0\]\.args\[0\]\.index: 6 is not/],
    [{ syscalls: [{ ...errno, args: [{ value: -1, op: 'SCMP_CMP_EQ' }] }] }, /^syscalls\[0\]\.args\[0\]\.value: -1 is not/],
    [{ syscalls: [{ ...errno, args: [{ value: 1, op: '==' }] }] }, /^syscalls\[0\]\.args\[0\]\.op: "==" is not a comparison$/],
    [{ syscalls: [{ ...errno, includes: { minKernel: 'new' } }] }, /"new" is not a version/],
    [{ flags: ['FAST'] }, /^"FAST" is not a flag$/],
  ] as const)
    assert.throws(
      () => read(profile),
      ({ message }: Error) => problem.test(message),
      JSON.stringify(profile),
    );
  assert.throws(() => readProfile('{', reader), SyntaxError);
  assert.throws(() => readProfile('[]', reader), /the profile is not an object/);
});
