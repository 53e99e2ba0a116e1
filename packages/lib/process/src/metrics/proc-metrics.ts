import { readdir, readFile } from 'node:fs/promises';
import { Gauge, type Registry } from 'prom-client';

/** Registers the process metrics that come from Linux's /proc. Elsewhere they have no value. */
export function registerProcMetrics(registers: Registry[]): void {
  const fact = (name: string, help: string, read: () => Promise<number | undefined>) =>
    new Gauge({
      name,
      help,
      registers,
      async collect() {
        // Without /proc, the metric is omitted.
        const value = await read().catch(() => undefined);
        if (value === undefined) this.reset();
        else this.set(value);
      },
    });
  fact('process_open_fds', 'File descriptors in use.', openFiles);
  fact('process_max_fds', 'The limit on file descriptors.', () => limit('Max open files'));
  fact('process_virtual_memory_bytes', 'Bytes of address space in use.', virtualBytes);
  fact('process_virtual_memory_max_bytes', 'The limit on address space, in bytes.', () => limit('Max address space'));
}

async function openFiles(): Promise<number> {
  return (await readdir('/proc/self/fd')).length;
}

async function limit(name: string): Promise<number | undefined> {
  const line = new RegExp(`^${name} +(\\S+)`, 'm').exec(await readFile('/proc/self/limits', 'utf8'));
  if (line === null) return undefined;
  return line[1] === 'unlimited' ? Number.POSITIVE_INFINITY : Number(line[1]);
}

async function virtualBytes(): Promise<number | undefined> {
  const line = /^VmSize:\s+(\d+) kB$/m.exec(await readFile('/proc/self/status', 'utf8'));
  return line === null ? undefined : Number(line[1]) * 1_024;
}
