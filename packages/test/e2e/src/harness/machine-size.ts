import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { feature, type Requirement } from '@flotilla/testing';
import type { TestMachines } from './machines.ts';

const mebibyte = 2 ** 20;
/** What a VM's kernel keeps for itself, and what systemd, journald and sshd take of the rest. */
const kernelBytes = 64 * mebibyte;
const systemBytes = 96 * mebibyte;

/** Only there do a test machine's daemons and pods share a cgroup. */
export const cgroupsV1: Requirement = feature('cgroup v1', () => existsSync('/sys/fs/cgroup/memory/memory.limit_in_bytes'));

/** Gives a test machine one core and the memory of a small VM. Its `/proc/meminfo` follows its cgroup, so the kubelet evicts as on that VM. */
export class MachineSize implements Disposable {
  /** The most memory that was in use so far, without the page cache. */
  peakBytes = 0;
  readonly #cgroup: string;
  readonly #meminfo: string;
  readonly #totalBytes: number;
  readonly #timer = setInterval(() => this.#update(), 250);

  private constructor(cgroup: string, meminfo: string, totalBytes: number) {
    this.#cgroup = cgroup;
    this.#meminfo = meminfo;
    this.#totalBytes = totalBytes;
    writeFileSync(meminfo, '');
    this.#update();
  }

  /** @param directory one that the machine can read */
  static async limit(machines: TestMachines, name: string, memoryBytes: number, directory: string): Promise<MachineSize> {
    const own = await machines.output(name, 'cat', '/proc/self/cgroup');
    const cgroupOf = (controller: string) =>
      join('/sys/fs/cgroup', controller, new RegExp(`\\b${controller}\\b[^:]*:(.*-${name})$`, 'm').exec(own)![1]!);
    writeFileSync(join(cgroupOf('cpu'), 'cpu.cfs_quota_us'), readFileSync(join(cgroupOf('cpu'), 'cpu.cfs_period_us')));

    const memory = cgroupOf('memory');
    for (const file of ['memory.limit_in_bytes', 'memory.memsw.limit_in_bytes'])
      if (existsSync(join(memory, file))) writeFileSync(join(memory, file), String(memoryBytes - kernelBytes - systemBytes));
    return new MachineSize(memory, join(directory, 'meminfo'), memoryBytes - kernelBytes);
  }

  /** The command with which the machine sees its size. A reboot undoes it. */
  get mountCommand(): string {
    return `mount --bind ${this.#meminfo} /proc/meminfo`;
  }

  /** How many processes the kernel has killed for lack of memory, in the cgroups that still exist. */
  get oomKills(): number {
    const files = readdirSync(this.#cgroup, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('oom_control'));
    return files.reduce((sum, file) => sum + this.#read(file, 'oom_kill'), 0);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }

  #read(file: string, field: string): number {
    return Number(new RegExp(`^${field} (\\d+)$`, 'm').exec(readFileSync(join(this.#cgroup, file), 'utf8'))![1]);
  }

  #update(): void {
    const usedBytes = Number(readFileSync(join(this.#cgroup, 'memory.usage_in_bytes'), 'utf8'));
    const cacheBytes = this.#read('memory.stat', 'total_inactive_file') + this.#read('memory.stat', 'total_active_file');
    this.peakBytes = Math.max(this.peakBytes, usedBytes - cacheBytes);

    // As in the kernel's estimate, the page cache counts as available.
    const freeBytes = Math.max(0, this.#totalBytes - systemBytes - usedBytes);
    const availableBytes = freeBytes + cacheBytes;
    const fields = { MemTotal: this.#totalBytes, MemFree: freeBytes, MemAvailable: availableBytes, SwapTotal: 0, SwapFree: 0 };
    const lines = Object.entries(fields).map(
      ([name, bytes]) => `${name}: ${String(Math.floor(bytes / 1_024)).padStart(10)} kB\n`,
    );
    // The text keeps its length and is not truncated first, so a reader never finds the file empty.
    writeFileSync(this.#meminfo, lines.join(''), { flag: 'r+' });
  }
}
