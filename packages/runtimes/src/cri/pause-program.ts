interface Machine {
  /** The processor, as ELF numbers it. */
  readonly id: number;
  /** Ignores SIGCHLD, so that the kernel buries the ended processes that are left to the first of a namespace, and waits without end. */
  readonly code: Buffer;
}

const machines: Readonly<Record<string, Machine>> = {
  x64: {
    id: 62,
    code: Buffer.from(
      [
        'b80d000000', // mov eax, 13 (rt_sigaction)
        'bf11000000', // mov edi, 17 (SIGCHLD)
        '488d3513000000', // lea rsi, [rip + 19]: the end of the code
        '31d2', // xor edx, edx
        '41ba08000000', // mov r10d, 8
        '0f05', // syscall
        'b822000000', // mov eax, 34 (pause)
        '0f05', // syscall
        'ebf7', // jmp to the last mov
      ].join(''),
      'hex',
    ),
  },
  arm64: {
    id: 183,
    code: Buffer.concat(
      [
        0xd28010c8, // mov x8, 134 (rt_sigaction)
        0xd2800220, // mov x0, 17 (SIGCHLD)
        0x10000181, // adr x1, 48 bytes on: the end of the code
        0xd2800002, // mov x2, 0
        0xd2800103, // mov x3, 8
        0xd4000001, // svc 0
        0xd2800928, // mov x8, 73 (ppoll)
        0xd2800000, // mov x0, 0: no files
        0xd2800001, // mov x1, 0
        0xd2800002, // mov x2, 0: no end
        0xd2800003, // mov x3, 0
        0xd4000001, // svc 0
        0x17fffffa, // b to the mov of ppoll
        0xd503201f, // nop
      ].map((instruction) => {
        const bytes = Buffer.alloc(4);
        bytes.writeUInt32LE(instruction);
        return bytes;
      }),
    ),
  },
};

const baseAddress = 0x40_0000n;
const headersBytes = 64 + 56;

/**
 * A whole program of some 200 bytes that does nothing but stay: it holds a pod's namespaces where no registry has an image for that.
 * @returns undefined for processors that it is not written for
 */
export function pauseProgram(arch: string = process.arch): Buffer | undefined {
  const machine = machines[arch];
  if (machine === undefined) return undefined;
  const action = Buffer.alloc(32); // struct sigaction: its handler is SIG_IGN, the rest is empty
  action.writeUInt8(1, 0);
  const sizeBytes = BigInt(headersBytes + machine.code.length + action.length);
  const header = Buffer.alloc(headersBytes);
  header.write('\x7fELF\x02\x01\x01', 0, 'latin1'); // 64 bits, little-endian, version 1
  header.writeUInt16LE(2, 16); // an executable
  header.writeUInt16LE(machine.id, 18);
  header.writeUInt32LE(1, 20);
  header.writeBigUInt64LE(baseAddress + BigInt(headersBytes), 24); // where it begins to run
  header.writeBigUInt64LE(64n, 32); // the program header follows
  header.writeUInt16LE(64, 52);
  header.writeUInt16LE(56, 54);
  header.writeUInt16LE(1, 56);
  header.writeUInt32LE(1, 64); // one segment to load: this whole file,
  header.writeUInt32LE(5, 68); // to read and to run
  header.writeBigUInt64LE(baseAddress, 80);
  header.writeBigUInt64LE(baseAddress, 88);
  header.writeBigUInt64LE(sizeBytes, 96);
  header.writeBigUInt64LE(sizeBytes, 104);
  header.writeBigUInt64LE(0x1000n, 112);
  return Buffer.concat([header, machine.code, action]);
}
