/**
 * What `filterProgram` wraps: installs the filter, then becomes the first of some files that can be run.
 *
 *     PROGRAM FILE… '' ARGUMENT0 ARGUMENT…
 *
 * Ends as env(1) does: with 125 when the kernel refuses the filter, with 127 when there is no such file, else with 126. Addresses are those
 * of `layout` in filter-program.ts. Each line has the bytes and what an assembler calls them.
 */
export interface Processor {
  /** `EM_…` of an ELF header. */
  readonly elfMachine: number;
  readonly code: string;
}

const x86_64 = `
  start:
  49 89 e4             | mov  r12, rsp            the number of arguments, then the arguments, then the environment
  b8 3d 01 00 00       | mov  eax, 317            seccomp(
  bf 01 00 00 00       | mov  edi, 1                SECCOMP_SET_MODE_FILTER,
  8b 34 25 10 02 40 00 | mov  esi, [0x400210]       flags,
  ba 00 02 40 00       | mov  edx, 0x400200         filter)
  0f 05                | syscall
  bb 7d 00 00 00       | mov  ebx, 125
  85 c0                | test eax, eax
  75 6b                | jne  refused
  4d 8d 6c 24 10       | lea  r13, [r12+16]       files
  4d 89 ee             | mov  r14, r13
  find:
  49 8b 06             | mov  rax, [r14]
  49 83 c6 08          | add  r14, 8
  80 38 00             | cmp  byte [rax], 0
  75 f4                | jne  find                r14: what follows the empty argument
  49 8b 04 24          | mov  rax, [r12]
  4d 8d 7c c4 10       | lea  r15, [r12+rax*8+16] environment
  bb 7f 00 00 00       | mov  ebx, 127
  try:
  49 8b 7d 00          | mov  rdi, [r13]
  49 83 c5 08          | add  r13, 8
  80 3f 00             | cmp  byte [rdi], 0
  74 1e                | je   none
  4c 89 f6             | mov  rsi, r14
  4c 89 fa             | mov  rdx, r15
  b8 3b 00 00 00       | mov  eax, 59             execve(file, arguments, environment)
  0f 05                | syscall
  83 f8 fe             | cmp  eax, -2             ENOENT
  74 e1                | je   try
  83 f8 ec             | cmp  eax, -20            ENOTDIR
  74 dc                | je   try
  bb 7e 00 00 00       | mov  ebx, 126
  eb d5                | jmp  try
  none:
  be 60 02 40 00       | mov  esi, 0x400260
  e8 29 00 00 00       | call print
  49 8b 36             | mov  rsi, [r14]
  e8 21 00 00 00       | call print
  be a0 02 40 00       | mov  esi, 0x4002a0
  e8 17 00 00 00       | call print
  eb 0a                | jmp  end
  refused:
  be 20 02 40 00       | mov  esi, 0x400220
  e8 0b 00 00 00       | call print
  end:
  89 df                | mov  edi, ebx
  b8 e7 00 00 00       | mov  eax, 231            exit_group(code)
  0f 05                | syscall
  0f 0b                | ud2                      the filter may forbid even that
  print:
  31 d2                | xor  edx, edx
  length:
  80 3c 16 00          | cmp  byte [rsi+rdx], 0
  74 04                | je   write
  ff c2                | inc  edx
  eb f6                | jmp  length
  write:
  bf 02 00 00 00       | mov  edi, 2
  b8 01 00 00 00       | mov  eax, 1              write(2, text, length)
  0f 05                | syscall
  c3                   | ret
`;

const aarch64 = `
  start:
  f3 03 00 91 | mov  x19, sp                the number of arguments, then the arguments, then the environment
  14 08 a0 d2 | mov  x20, 0x400000
  20 00 80 d2 | mov  x0, 1                  seccomp(SECCOMP_SET_MODE_FILTER,
  81 0a 41 f9 | ldr  x1, [x20, 0x210]         flags,
  82 02 08 91 | add  x2, x20, 0x200           filter)
  a8 22 80 d2 | mov  x8, 277
  01 00 00 d4 | svc  0
  b5 0f 80 52 | mov  w21, 125
  c0 03 00 35 | cbnz w0, refused
  76 42 00 91 | add  x22, x19, 16           files
  f7 03 16 aa | mov  x23, x22
  find:
  e9 86 40 f8 | ldr  x9, [x23], 8
  29 01 40 39 | ldrb w9, [x9]
  c9 ff ff 35 | cbnz w9, find               x23: what follows the empty argument
  69 02 40 f9 | ldr  x9, [x19]
  78 0e 09 8b | add  x24, x19, x9, lsl 3
  18 43 00 91 | add  x24, x24, 16           environment
  f5 0f 80 52 | mov  w21, 127
  try:
  c0 86 40 f8 | ldr  x0, [x22], 8
  09 00 40 39 | ldrb w9, [x0]
  69 01 00 34 | cbz  w9, none
  e1 03 17 aa | mov  x1, x23
  e2 03 18 aa | mov  x2, x24
  a8 1b 80 d2 | mov  x8, 221                execve(file, arguments, environment)
  01 00 00 d4 | svc  0
  1f 08 00 31 | cmn  w0, 2                  ENOENT
  00 ff ff 54 | b.eq try
  1f 50 00 31 | cmn  w0, 20                 ENOTDIR
  c0 fe ff 54 | b.eq try
  d5 0f 80 52 | mov  w21, 126
  f4 ff ff 17 | b    try
  none:
  81 82 09 91 | add  x1, x20, 0x260
  0c 00 00 94 | bl   print
  e1 02 40 f9 | ldr  x1, [x23]
  0a 00 00 94 | bl   print
  81 82 0a 91 | add  x1, x20, 0x2a0
  08 00 00 94 | bl   print
  03 00 00 14 | b    end
  refused:
  81 82 08 91 | add  x1, x20, 0x220
  05 00 00 94 | bl   print
  end:
  e0 03 15 2a | mov  w0, w21
  c8 0b 80 d2 | mov  x8, 94                 exit_group(code)
  01 00 00 d4 | svc  0
  00 00 00 00 | udf  0                      the filter may forbid even that
  print:
  02 00 80 d2 | mov  x2, 0
  length:
  29 68 62 38 | ldrb w9, [x1, x2]
  69 00 00 34 | cbz  w9, write
  42 04 00 91 | add  x2, x2, 1
  fd ff ff 17 | b    length
  write:
  40 00 80 d2 | mov  x0, 2
  08 08 80 d2 | mov  x8, 64                 write(2, text, length)
  01 00 00 d4 | svc  0
  c0 03 5f d6 | ret
`;

export const processors = {
  amd64: { elfMachine: 62, code: x86_64 },
  arm64: { elfMachine: 183, code: aarch64 },
} as const satisfies Readonly<Record<string, Processor>>;
