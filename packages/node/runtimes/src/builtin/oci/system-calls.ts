import { closeSync } from 'node:fs';
import { getSystemErrorName, promisify } from 'node:util';
import type { Koffi } from '@flotilla/process';

// Linux constants, the same on x86, ARM and RISC-V.
const afUnix = 1;
const sockStream = 1;
const sockCloexec = 0x8_0000;
const msgCmsgCloexec = 0x4000_0000;
const scmRights = 1;
const prSetChildSubreaper = 36;
const tiocgwinsz = 0x5413;
const tiocswinsz = 0x5414;
const pollIn = 1;
const pollHup = 0x10;
const pollMs = 20;

/** The system calls that an OCI runtime's console socket requires and Node.js lacks. */
export interface SystemCalls {
  /** Orphaned descendants become children of this process. */
  becomeSubreaper(): void;
  listen(path: string): number;
  /** Polls the listener for a pending connection, for up to `pollMs`. */
  hasConnection(listener: number): boolean;
  /**
   * Accepts a connection.
   * @returns undefined if it closes without sending a descriptor
   */
  receiveDescriptor(listener: number): number | undefined;
  /** Whether no process has the other side of this terminal master open. */
  isHungUp(master: number): boolean;
  copyWindowSize(from: number, to: number): void;
  /** @returns the child's exit status; 128 + n for signal n */
  waitFor(pid: number): Promise<number>;
}

export function systemCalls(koffi: Koffi): SystemCalls {
  const libc = koffi.load(null);
  const call = (prototype: string, ...args: readonly unknown[]): number => {
    const result: number = libc.func(prototype)(...args);
    if (result < 0) throw new Error(`${prototype} failed: ${getSystemErrorName(-koffi.errno())}`);
    return result;
  };

  const address = koffi.struct('sockaddr_un', { family: 'ushort', path: koffi.array('char', 108) });
  const rights = koffi.struct({ length: 'size_t', level: 'int', type: 'int', descriptor: 'int' });
  koffi.struct('pollfd', { fd: 'int', events: 'short', revents: 'short' });
  koffi.struct('iovec', { base: 'void *', length: 'size_t' });
  koffi.struct('msghdr', {
    name: 'void *',
    nameLength: 'uint',
    iov: 'iovec *',
    iovLength: 'size_t',
    control: 'void *',
    controlLength: 'size_t',
    flags: 'int',
  });

  const poll = libc.func('int poll(_Inout_ pollfd *, ulong, int)');
  const ioctl = libc.func('int ioctl(int, ulong, void *)');
  return {
    becomeSubreaper: () => call('int prctl(int, ulong)', prSetChildSubreaper, 1),
    listen(path) {
      const socket = call('int socket(int, int, int)', afUnix, sockStream | sockCloexec, 0);
      call('int bind(int, sockaddr_un *, uint)', socket, { family: afUnix, path }, koffi.sizeof(address));
      call('int listen(int, int)', socket, 1);
      return socket;
    },
    hasConnection: (fd) => poll({ fd, events: pollIn, revents: 0 }, 1, pollMs) > 0,
    isHungUp(fd) {
      const polled = { fd, events: 0, revents: 0 };
      return poll(polled, 1, 0) > 0 && (polled.revents & pollHup) !== 0;
    },
    receiveDescriptor(listener) {
      const connection = call('int accept4(int, void *, void *, int)', listener, null, null, sockCloexec);
      const data = Buffer.alloc(4_096);
      const control = Buffer.alloc(koffi.sizeof(rights));
      const iov = { base: data, length: data.length };
      const message = { name: null, nameLength: 0, iov, iovLength: 1, control, controlLength: control.length, flags: 0 };
      call('long recvmsg(int, msghdr *, int)', connection, message, msgCmsgCloexec);
      closeSync(connection);
      const { type, descriptor }: { type: number; descriptor: number } = koffi.decode(control, rights);
      return type === scmRights ? descriptor : undefined;
    },
    copyWindowSize(from, to) {
      const size = Buffer.alloc(8);
      if (ioctl(from, tiocgwinsz, size) === 0) ioctl(to, tiocswinsz, size);
    },
    async waitFor(pid) {
      const status: [number] = [0];
      const waitpid = promisify(libc.func('int waitpid(int, _Out_ int *, int)').async);
      if ((await waitpid(pid, status, 0)) !== pid) throw new Error(`failed to wait for process ${pid}`);
      const signal = status[0] & 0x7f;
      return signal === 0 ? status[0] >> 8 : 128 + signal;
    },
  };
}
