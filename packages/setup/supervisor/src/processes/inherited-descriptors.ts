import { closeSync, existsSync, readdirSync, readFileSync } from 'node:fs';

const closeOnExec = 0o2000000;

/**
 * Closes the file descriptors that every child, and so every pod, would inherit, such as the lock of a calling script. Node.js opens its own
 * with O_CLOEXEC, but sets that flag only on the lowest of those it inherits.
 */
export function closeInheritedDescriptors(): void {
  for (const fd of readdirSync('/proc/self/fdinfo').map(Number)) {
    const info = `/proc/self/fdinfo/${fd}`;
    if (fd <= 2 || !existsSync(info)) continue; // skip stdio, and the descriptor that readdirSync used, which is closed by now
    const flags = /^flags:\s*(\d+)/m.exec(readFileSync(info, 'utf8'))?.[1];
    if (flags !== undefined && (Number.parseInt(flags, 8) & closeOnExec) === 0) closeSync(fd);
  }
}
