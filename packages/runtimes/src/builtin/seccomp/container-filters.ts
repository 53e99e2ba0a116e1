import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { release } from 'node:os';
import { join } from 'node:path';
import { errorMessage, type Logger } from '@flotilla/base';
import { type ContainerSecurity, RuntimeError } from '../../runtime.js';
import { boundingSet, includesCapability } from '../capabilities.js';
import { addTool } from '../host-tools.js';
import { compileFilter } from './compile-filter.js';
import { defaultProfile } from './default-profile.js';
import { filterProgram } from './filter-program.js';
import { processors } from './machine-code.js';
import type { SeccompProfile } from './profile.js';
import { readProfile } from './read-profile.js';
import type { ArchitectureName } from './system-calls.js';

interface Machine {
  readonly name: keyof typeof processors;
  readonly architectures: readonly ArchitectureName[];
}

/** By Node.js' names. */
const machines: Readonly<Partial<Record<string, Machine>>> = {
  x64: { name: 'amd64', architectures: ['SCMP_ARCH_X86_64', 'SCMP_ARCH_X86'] },
  arm64: { name: 'arm64', architectures: ['SCMP_ARCH_AARCH64', 'SCMP_ARCH_ARM'] },
};

export interface ContainerFiltersOptions {
  /** The runtime's folder. */
  readonly dir: string;
  /** Where `Localhost` profiles are. */
  readonly profilesDir: string;
  readonly log: Logger;
}

/** The seccomp filters of a node's containers. Containers that may do the same share one. */
export class ContainerFilters {
  readonly #options: ContainerFiltersOptions;
  /** Undefined where there are no filters. */
  readonly #machine: Machine | undefined;
  /** Programs of the default profile by capabilities: few sets are ever asked for. */
  readonly #defaults = new Map<string, string>();
  #hasTold = false;

  /** @param status this process's own, which tells whether the kernel was built with filters */
  constructor(options: ContainerFiltersOptions, status = readFileSync('/proc/self/status', 'utf8')) {
    this.#options = options;
    this.#machine = /^Seccomp_filters:/m.test(status) ? machines[process.arch] : undefined;
  }

  /**
   * @returns where containers find the program that runs others under this one's filter; undefined: it has none
   * @throws RuntimeError for a profile that is missing or makes no sense
   */
  programFor(security: ContainerSecurity): string | undefined {
    const { seccomp, privileged, addCapabilities, dropCapabilities } = security;
    if (privileged || seccomp.type === 'Unconfined') return undefined;
    const machine = this.#machine;
    if (machine === undefined) {
      if (!this.#hasTold) this.#options.log.warn({}, 'no seccomp filters can be had here: containers run without');
      this.#hasTold = true;
      return undefined;
    }
    const bounding = boundingSet(addCapabilities, dropCapabilities);
    const has = (capability: string) => includesCapability(bounding, capability);
    if (seccomp.type === 'RuntimeDefault') {
      const program = this.#defaults.get(bounding) ?? this.#add(programOf(defaultProfile(machine.architectures, has), machine));
      this.#defaults.set(bounding, program);
      return program;
    }
    return this.#add(this.#load(join(this.#options.profilesDir, seccomp.localhost), machine, has));
  }

  #load(path: string, machine: Machine, has: (capability: string) => boolean): Buffer {
    const { name, architectures } = machine;
    try {
      const reader = { machine: name, architectures, kernel: release(), has };
      return programOf(readProfile(readFileSync(path, 'utf8'), reader), machine);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException; // fs errors have one
      const why = code === 'ENOENT' ? 'no such file or directory' : errorMessage(error);
      throw new RuntimeError(`cannot load seccomp profile "${path}": ${why}`, { cause: error });
    }
  }

  #add(program: Buffer): string {
    const digest = createHash('sha256').update(program).digest('hex').slice(0, 16);
    return addTool(this.#options.dir, `seccomp-${digest}`, program);
  }
}

function programOf(profile: SeccompProfile, { name }: Machine): Buffer {
  return filterProgram(compileFilter(profile), profile.flags, processors[name]);
}
