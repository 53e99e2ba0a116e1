import assert from 'node:assert/strict';
import { test } from 'node:test';
import { codes, compileFilter, type Instruction, instructionsMax } from './compile-filter.js';
import { defaultProfile } from './default-profile.js';
import { type Action, actions, type Condition, operators, refuse, type SeccompProfile } from './profile.js';
import { type ArchitectureName, architectures, numbersOf } from './system-calls.js';

interface Call {
  readonly by: ArchitectureName;
  readonly number: number;
  readonly args?: readonly bigint[];
}

/** What the kernel does with a program: `struct seccomp_data` is the number, the architecture, an address and six arguments. */
function verdict(program: readonly Instruction[], { by, number, args = [] }: Call): Action {
  const data = Buffer.alloc(64);
  data.writeUInt32LE(number, 0);
  data.writeUInt32LE(architectures[by].audit, 4);
  for (const [i, value] of args.entries()) data.writeBigUInt64LE(value, 16 + 8 * i);
  let loaded = 0;
  for (let at = 0; at < program.length; at += 1) {
    const { code, value, jumpTrue, jumpFalse } = program[at]!;
    if (code === codes.return) return value;
    if (code === codes.load) loaded = data.readUInt32LE(value);
    else if (code === codes.and) loaded = (loaded & value) >>> 0;
    else if (code === codes.jump) at += value;
    else {
      const holds: Readonly<Record<number, boolean>> = {
        [codes.jumpEqual]: loaded === value,
        [codes.jumpGreater]: loaded > value,
        [codes.jumpGreaterOrEqual]: loaded >= value,
      };
      assert.ok(code in holds, `instruction ${at} has the unknown code ${code}`);
      at += holds[code] ? jumpTrue : jumpFalse;
    }
  }
  return assert.fail('the program ends without an answer');
}

const [EPERM, ENOSYS] = [refuse(1), refuse(38)];
const { allow } = actions;
const all: readonly ArchitectureName[] = ['SCMP_ARCH_X86_64', 'SCMP_ARCH_X86', 'SCMP_ARCH_AARCH64', 'SCMP_ARCH_ARM'];

/** The default profile's word on a call by its name, on each architecture that has it. */
function defaults(has: readonly string[], name: string, ...args: readonly bigint[]): readonly Action[] {
  const program = compileFilter(defaultProfile(all, (capability) => has.includes(capability)));
  const answers = all.flatMap((by) => {
    const number = numbersOf(by).get(name);
    return number === undefined ? [] : [verdict(program, { by, number, args })];
  });
  assert.ok(answers.length > 0, `${name} exists`);
  return [...new Set(answers)];
}

test('system calls have the numbers of the kernel', () => {
  for (const [by, expected] of [
    ['SCMP_ARCH_X86_64', { read: 0, execve: 59, umount2: 166, tkill: 200, openat: 257, seccomp: 317, rseq: 334, clone3: 435 }],
    [
      'SCMP_ARCH_X86',
      { read: 3, execve: 11, gettid: 224, exit_group: 252, add_key: 286, socket: 359, semget: 393, futex_time64: 422 },
    ],
    ['SCMP_ARCH_ARM', { clone: 120, gettid: 224, socket: 281, kexec_file_load: 401, futex_time64: 422, set_tls: 0xf_0005 }],
    [
      'SCMP_ARCH_AARCH64',
      { io_setup: 0, read: 63, execve: 221, recvmmsg: 243, wait4: 260, seccomp: 277, rseq: 293, file_setattr: 469 },
    ],
  ] as const)
    for (const [name, number] of Object.entries(expected)) assert.equal(numbersOf(by).get(name), number, `${by} ${name}`);
});

test('the default profile allows what programs need, and refuses the rest', () => {
  for (const name of ['read', 'execve', 'mkdirat', 'futex', 'ptrace', 'socketpair', 'stat64', 'futex_time64', 'statx'])
    assert.deepEqual(defaults([], name), [allow], name);
  for (const name of [
    'mount',
    'unshare',
    'setns',
    'keyctl',
    'bpf',
    'reboot',
    'chroot',
    'io_uring_setup',
    'userfaultfd',
    'clock_settime',
  ])
    assert.deepEqual(defaults([], name), [EPERM], name);
  assert.deepEqual(defaults([], 'clone3'), [ENOSYS]);
});

test('capabilities open what they are for', () => {
  for (const [capability, names] of [
    ['sys_admin', ['mount', 'unshare', 'setns', 'clone3', 'bpf']],
    ['sys_chroot', ['chroot']],
    ['sys_time', ['clock_settime', 'clock_settime64']],
    ['syslog', ['syslog']],
  ] as const)
    for (const name of names) assert.deepEqual(defaults([capability], name), [allow], `${capability} ${name}`);
});

test('the default profile looks at arguments', () => {
  const [thread, newUser, newNet] = [0x3d_0f00n, 0x1000_0000n, 0x4000_0000n];
  assert.deepEqual(defaults([], 'clone', thread), [allow]);
  for (const flags of [newUser, newNet, thread | newUser])
    assert.deepEqual(defaults([], 'clone', flags), [EPERM], `clone ${flags}`);
  assert.deepEqual(defaults(['sys_admin'], 'clone', newUser), [allow]);
  for (const [family, expected] of [
    [1n, allow],
    [37n, allow],
    [38n, EPERM], // AF_ALG
    [39n, allow],
    [40n, EPERM], // AF_VSOCK
    [41n, allow],
  ] as const)
    assert.deepEqual(defaults([], 'socket', family), [expected], `socket ${family}`);
  for (const kept of [0n, 8n, 0x2_0000n, 0x2_0008n, 0xffff_ffffn]) assert.deepEqual(defaults([], 'personality', kept), [allow]);
  for (const other of [4n, 0x4_0000n, 0x1_0000_0000n]) assert.deepEqual(defaults([], 'personality', other), [EPERM]);
});

test('calls that are newer than the profile do not exist, nor do those of x32; other architectures are fatal', () => {
  const program = compileFilter(defaultProfile(['SCMP_ARCH_X86_64'], () => false));
  const by = 'SCMP_ARCH_X86_64';
  assert.equal(verdict(program, { by, number: 500 }), ENOSYS);
  assert.equal(verdict(program, { by, number: 0x4000_0000 }), ENOSYS); // read
  assert.equal(verdict(program, { by, number: 400 }), EPERM);
  assert.equal(verdict(program, { by: 'SCMP_ARCH_X86', number: 3 }), actions.killProcess);
  assert.equal(verdict(program, { by: 'SCMP_ARCH_AARCH64', number: 63 }), actions.killProcess);
  const open: SeccompProfile = { defaultAction: allow, architectures: [by], flags: 0, rules: [rule(['mkdir'])] };
  assert.equal(verdict(compileFilter(open), { by, number: 500 }), allow);
  assert.equal(verdict(compileFilter(open), { by, number: 0x4000_0000 + 83 }), ENOSYS);
});

test('arguments are compared as unsigned numbers of 64 bits', () => {
  const edges = [
    0n,
    1n,
    2n,
    0xffff_fffen,
    0xffff_ffffn,
    0x1_0000_0000n,
    0x1_0000_0001n,
    0x7fff_ffff_ffff_ffffn,
    0xffff_ffff_ffff_ffffn,
  ];
  const holds = ({ operator, value, valueTwo }: Condition, given: bigint): boolean => {
    const results = {
      NE: given !== value,
      LT: given < value,
      LE: given <= value,
      EQ: given === value,
      GE: given >= value,
      GT: given > value,
      MASKED_EQ: (given & value) === valueTwo,
    };
    return results[operator];
  };
  for (const operator of operators)
    for (const value of edges)
      for (const given of edges) {
        const condition: Condition = {
          argument: 5,
          operator,
          value,
          valueTwo: operator === 'MASKED_EQ' ? given & value & ~1n : 0n,
        };
        const program = compileFilter(profileOf([{ ...rule(['mkdir']), conditions: [condition] }]));
        const args = [0n, 0n, 0n, 0n, 0n, given];
        const expected = holds(condition, given) ? refuse(7) : allow;
        assert.equal(verdict(program, { by: 'SCMP_ARCH_X86_64', number: 83, args }), expected, `${given} ${operator} ${value}`);
      }
});

test('a rule without conditions counts before others, then the first whose conditions all hold', () => {
  const first = (value: bigint): Condition => ({ argument: 0, operator: 'EQ', value, valueTwo: 0n });
  const second: Condition = { argument: 1, operator: 'GT', value: 10n, valueTwo: 0n };
  const program = compileFilter(
    profileOf([
      { names: ['mkdir'], action: refuse(2), conditions: [first(1n), second] },
      { names: ['mkdir', 'rmdir'], action: refuse(3), conditions: [first(1n)] },
      { names: ['rmdir'], action: refuse(4), conditions: [] },
    ]),
  );
  const ask = (number: number, ...args: readonly bigint[]) => verdict(program, { by: 'SCMP_ARCH_X86_64', number, args });
  assert.deepEqual([ask(83, 1n, 11n), ask(83, 1n, 10n), ask(83, 2n, 11n)], [refuse(2), refuse(3), allow]);
  assert.deepEqual([ask(84, 1n), ask(84, 2n)], [refuse(4), refuse(4)]);
});

test('every call gets the answer of its own rule, however long the program', () => {
  const numbers = numbersOf('SCMP_ARCH_X86_64');
  const names = [...numbers.keys()];
  const rules = names.map((name, i) => ({ names: [name], action: refuse(1 + i), conditions: [] }));
  const program = compileFilter(profileOf(rules));
  names.forEach((name, i) => {
    const number = numbers.get(name) ?? -1;
    assert.equal(verdict(program, { by: 'SCMP_ARCH_X86_64', number }), refuse(1 + i), name);
  });
  const six = [0, 1, 2, 3, 4, 5].map((argument): Condition => ({ argument, operator: 'EQ', value: 1n, valueTwo: 0n }));
  assert.throws(
    () => compileFilter(profileOf(rules.map((one) => ({ ...one, conditions: six })))),
    new RegExp(`instructions, and the kernel takes ${instructionsMax}`),
  );
});

function profileOf(rules: SeccompProfile['rules']): SeccompProfile {
  return { defaultAction: allow, architectures: ['SCMP_ARCH_X86_64'], flags: 0, rules };
}

function rule(names: readonly string[]): SeccompProfile['rules'][number] {
  return { names, action: refuse(7), conditions: [] };
}
