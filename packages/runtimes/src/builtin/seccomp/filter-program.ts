import { assert } from '@flotilla/base';
import { machineCode, plainStack, writeElfHeaders } from '@flotilla/process';
import type { Instruction } from './compile-filter.js';
import type { Processor } from './machine-code.js';

/** What the program's complaints begin with. */
export const complaint = '/dev/.init/seccomp: ';

/** Where the file has what; it is loaded as it is at `address`. */
const layout = {
  address: 0x40_0000,
  code: 0xb0,
  /** `struct sock_fprog` */
  filter: 0x200,
  flags: 0x210,
  refusal: 0x220,
  failure: 0x260,
  lineEnd: 0x2a0,
  instructions: 0x2b0,
} as const;

const instructionBytes = 8;
const pageBytes = 0x1_0000; // the largest that arm64 has

/** An executable file without libraries that runs a program under a filter: see machine-code.ts. @param flags of seccomp(2) */
export function filterProgram(instructions: readonly Instruction[], flags: number, { elfMachine, code }: Processor): Buffer {
  const file = Buffer.alloc(layout.instructions + instructions.length * instructionBytes);
  const bytes = machineCode(code);
  assert(layout.code + bytes.length <= layout.filter, 'the code ends before the data begin');
  const { address } = layout;
  const segments = [
    { type: 1, flags: 5, offset: 0, address, bytes: file.length, align: pageBytes }, // PT_LOAD: all of it may be read and run
    { ...plainStack, align: 0 },
  ];
  writeElfHeaders(file, { type: 2, machine: elfMachine, entry: address + layout.code, segments }); // ET_EXEC
  bytes.copy(file, layout.code);
  file.writeUInt16LE(instructions.length, layout.filter);
  file.writeBigUInt64LE(BigInt(layout.address + layout.instructions), layout.filter + 8);
  file.writeUInt32LE(flags, layout.flags);
  file.write(`${complaint}the kernel refuses the filter\n`, layout.refusal);
  file.write(`${complaint}cannot run `, layout.failure);
  file.write('\n', layout.lineEnd);
  instructions.forEach(({ code: operation, jumpTrue, jumpFalse, value }, i) => {
    const at = layout.instructions + i * instructionBytes;
    file.writeUInt16LE(operation, at);
    file.writeUInt8(jumpTrue, at + 2);
    file.writeUInt8(jumpFalse, at + 3);
    file.writeUInt32LE(value, at + 4);
  });
  return file;
}
