import { mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ConfigError, defined } from '@flotilla/base';
import {
  flagOf,
  flotillaCommand,
  type Host,
  type ProcessSpec,
  refuseMissingDisks,
  type SavedCluster,
  type StateDir,
} from '@flotilla/cluster';
import { systemClock } from '@flotilla/process';
import { isOnOwnDisk, noTimeout, ProgramFailed, pathExists, refuseDanglingLink, runProgramSync } from '@flotilla/system';

/**
 * The revision bump of a restore. It exceeds what a cluster writes after a snapshot, so that running nodes do not
 * mistake new revisions for ones they have seen.
 */
const revisionsBetween = 1_000_000_000;

/** What `flotilla store snapshot extract` prints. */
export interface MemberPosition {
  readonly revision: number;
  readonly term: number;
  readonly index: number;
  readonly writtenAt: string;
  readonly members: readonly KnownMember[];
  readonly fault?: string;
}

export interface KnownMember {
  readonly id?: string;
  readonly name: string;
  readonly peerURLs: readonly string[];
}

export function addressOf({ peerURLs }: KnownMember): string {
  return new URL(peerURLs[0] ?? '').hostname;
}

/** A store member whose data directory is on this host. The methods that touch it need the process to be stopped. */
export class LocalMember {
  readonly spec: ProcessSpec;
  /** The name in the store. On a machine, it differs from the name of the process. */
  readonly name: string;
  readonly address: string;
  readonly #dataDir: string;

  constructor(spec: ProcessSpec) {
    this.spec = spec;
    this.name = this.#flag('name');
    this.address = new URL(this.#flag('initial-advertise-peer-urls')).hostname;
    this.#dataDir = this.#flag('data-dir');
  }

  /** Its ID when it last ran. */
  get id(): string | undefined {
    return this.record?.id;
  }

  /** The entry of its name in the members file. */
  get record(): KnownMember | undefined {
    const named = this.#recorded().filter(({ name }) => name === this.name);
    // After a change of address, the record still has the previous one.
    return named.length === 1 ? named[0] : named.find((member) => addressOf(member) === this.address);
  }

  /**
   * The addresses of the other members, as far as this host knows them. The flags count only if no peer is recorded: they
   * list the members at the time of the join, and one that has left may run another cluster, even a restored copy of this one.
   */
  get peerAddresses(): readonly string[] {
    const hasRecordedPeer = this.#recorded().some(({ name }) => name !== this.name && name !== '');
    const members = hasRecordedPeer ? this.#recorded() : [...this.#recorded(), ...this.#initial()];
    return [...new Set(members.map(addressOf))].filter((address) => address !== this.address);
  }

  /** The other members when this one last ran. */
  get peers(): readonly Host[] {
    const recorded = this.#recorded();
    const others = (recorded.length > 0 ? recorded : this.#initial()).filter(({ name }) => name !== this.name && name !== '');
    return others.map((member) => ({ name: member.name, address: addressOf(member) }));
  }

  #recorded(): readonly KnownMember[] {
    const file = flagOf(this.spec, 'members-file');
    try {
      return file !== undefined && pathExists(file) ? JSON.parse(readFileSync(file, 'utf8')).members : [];
    } catch (error) {
      // The member does not start with a damaged file, and says why. That must not break `status`, which prints its error.
      if (error instanceof SyntaxError) return [];
      throw error;
    }
  }

  #initial(): readonly KnownMember[] {
    const entries = this.#flag('initial-cluster').split(',');
    return entries.map((entry) => entry.split('=')).map(([name = '', ...peerURLs]) => ({ name, peerURLs }));
  }

  /**
   * Moves the data aside.
   * @returns its new data directory, or undefined if there was none
   */
  setAside(): string | undefined {
    const aside = this.#sibling(`before-${systemClock.wallMs()}`);
    if (!pathExists(this.#movable(this.#dataDir))) return undefined;

    if (isOnOwnDisk(this.#dataDir)) {
      mkdirSync(aside, { mode: 0o700 });
      rmSync(join(this.#dataDir, 'disk-alarm'), { force: true });
    }
    renameSync(this.#movable(this.#dataDir), this.#movable(aside));
    return aside;
  }

  /** Another data directory on the same disk. If the member's is a link or a mount point, that is inside it. */
  #sibling(suffix: string): string {
    refuseDanglingLink(this.#dataDir);
    const stem = isOnOwnDisk(this.#dataDir) ? join(this.#dataDir, basename(this.#dataDir)) : this.#dataDir;
    return `${stem}.${suffix}`;
  }

  /** The part of a data directory that one rename moves. A link or a mount point must stay where it is. */
  #movable(dataDir: string): string {
    return isOnOwnDisk(this.#dataDir) ? join(dataDir, 'member') : dataDir;
  }

  /**
   * Saves the member's data as a snapshot.
   * @throws ConfigError if it has none
   */
  extract(snapshot: string): MemberPosition {
    return JSON.parse(runStoreCommand('snapshot', 'extract', snapshot, `--data-dir=${this.#dataDir}`));
  }

  /**
   * Replaces the data with a snapshot's. A failure leaves it as it was.
   * @param members `alone` starts a new cluster of this member; `initial` one of the members in its flags
   * @returns where the previous data is kept
   */
  restore(snapshot: string, members: 'alone' | 'initial'): string | undefined {
    const staged = this.#sibling('restored');
    rmSync(staged, { recursive: true, force: true });
    runStoreCommand('snapshot', 'restore', snapshot, '--mark-compacted', ...this.#restoreFlags(members, staged));

    const aside = this.setAside();
    renameSync(this.#movable(staged), this.#movable(this.#dataDir));
    rmSync(staged, { recursive: true, force: true });
    return aside;
  }

  #restoreFlags(members: 'alone' | 'initial', dataDir: string): readonly string[] {
    const peerUrl = this.#flag('initial-advertise-peer-urls');
    const isAlone = members === 'alone';
    const flags = {
      name: this.name,
      'initial-cluster-token': isAlone ? `restored-${systemClock.wallMs()}` : flagOf(this.spec, 'initial-cluster-token'),
      'initial-advertise-peer-urls': peerUrl,
      'members-file': flagOf(this.spec, 'members-file'),
      'initial-cluster': isAlone ? `${this.name}=${peerUrl}` : this.#currentInitialCluster(),
      'data-dir': dataDir,
      'bump-revision': revisionsBetween,
    };
    return Object.entries(flags).flatMap(([name, value]) => (value === undefined ? [] : `--${name}=${value}`));
  }

  /** The members in the flags. The others get their recorded addresses, because they may have moved since the flags were written. */
  #currentInitialCluster(): string {
    const recordedUrls = new Map(this.#recorded().map(({ name, peerURLs }) => [name, peerURLs[0]]));
    recordedUrls.delete(this.name);
    return this.#initial()
      .map(({ name, peerURLs }) => `${name}=${recordedUrls.get(name) || peerURLs[0]}`)
      .join();
  }

  #flag(name: string): string {
    return defined(flagOf(this.spec, name), `a store member has --${name}`);
  }
}

/** The store member of a machine, if it has one. */
export function storeMemberOf({ specs }: SavedCluster): LocalMember | undefined {
  const spec = specs.find(({ component }) => component === 'store');
  return spec && new LocalMember(spec);
}

/** @throws ConfigError if the state directory has no store member */
export function localMembers(state: StateDir, command: string): { saved: SavedCluster; members: readonly LocalMember[] } {
  refuseMissingDisks(state);
  const saved = state.loadToChange();
  if (saved === undefined) throw new ConfigError(`${state.root} contains no cluster; check --state-dir`);

  const members = saved.specs.filter(({ component }) => component === 'store').map((spec) => new LocalMember(spec));
  if (members.length === 0)
    throw new ConfigError(`this machine runs no store member; run "flotilla ${command}" on a machine that does`);
  return { saved, members };
}

/**
 * Runs a subcommand of `flotilla store`.
 * @returns its standard output
 * @throws ConfigError with its standard error if it fails
 */
export function runStoreCommand(...args: readonly string[]): string {
  try {
    return runProgramSync([...flotillaCommand, 'store', ...args], { timeoutMs: noTimeout }).stdout;
  } catch (error) {
    if (!(error instanceof ProgramFailed)) throw error;
    // The terminal signals the child too, which says nothing about the member's data.
    if (error.signal === 'SIGINT' || error.signal === 'SIGHUP') throw new Error(`interrupted by ${error.signal}`);
    throw new ConfigError(error.detail.replace(/^Error: /, ''));
  }
}
