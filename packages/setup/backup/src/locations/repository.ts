import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { ConfigError, errorMessage } from '@flotilla/base';
import { type Sink, sinkOf } from '../archive/archive-writer.js';
import { errorTextMax } from '../limits.js';
import type { Destination } from './files.js';
import type { RepositorySettings } from './repository-settings.js';

interface Snapshot {
  readonly id: string;
  readonly time: string;
  /** restic's hostname field, in which Flotilla stores the cluster's ID. */
  readonly hostname: string;
}

const fileName = 'flotilla-backup.tar';
/**
 * Snapshots are tagged `partial` first, and count as backups only once retagged `complete`, because restic
 * treats EOF as success even if the writer was killed.
 */
const tags = { partial: 'flotilla-partial', complete: 'flotilla' } as const;
/** The timeout for opening the repository. Without it, restic retries an unreachable server for 15 minutes. */
const openTimeoutMs = 60_000;

/** A restic repository, which provides encryption, deduplication and S3. Requires restic 0.14. */
export class Repository implements Destination {
  readonly #settings: RepositorySettings;

  constructor(settings: RepositorySettings) {
    this.#settings = settings;
  }

  /** Checks the access to the repository, and creates it if it does not exist. */
  async ensure(): Promise<void> {
    try {
      await this.#open();
    } catch (error) {
      if (!errorMessage(error).includes('Is there a repository')) throw error;
      await this.#run(['init'], openTimeoutMs); // This is safe, because `restic init` never overwrites an existing repository.
    }
  }

  async save<T>(write: (sink: Sink) => Promise<T>, clusterId: string): Promise<T> {
    // Remove the locks that a killed backup left. `restic unlock` keeps those that are still in use.
    await this.#run(['unlock']);
    const labels = [`--stdin-filename=${fileName}`, `--host=${clusterId}`, `--tag=${tags.partial}`];
    const restic = this.#start(['backup', '--stdin', '--json', '--quiet', ...labels]);
    const output = text(restic.stdout);
    const sink = sinkOf(restic.stdin);
    const explain = async (brokenPipe: unknown) => {
      await restic.succeeded();
      throw brokenPipe;
    };
    try {
      const result = await write((chunk) => sink(chunk).catch(explain));
      restic.stdin.end();
      await restic.succeeded();
      const id = /"snapshot_id":"([0-9a-f]+)"/.exec(await output)?.[1];
      if (id === undefined) throw new ConfigError('restic did not report a snapshot; install restic 0.14 or later');
      await this.#run(['tag', `--set=${tags.complete}`, id]);
      return result;
    } finally {
      await restic.stop();
    }
  }

  /** The complete backups, oldest first. */
  async list(): Promise<readonly Snapshot[]> {
    await this.#open();
    return this.#snapshots(`--tag=${tags.complete}`);
  }

  /**
   * Streams a backup from the repository.
   * @param name `latest`, or a prefix of a snapshot ID
   */
  async *read(name: string): AsyncGenerator<Buffer> {
    const matching = (await this.list()).filter(({ id }) => name === 'latest' || id.startsWith(name));
    const snapshot = matching.at(-1);
    const advice = 'choose an ID from "flotilla backup list"';
    if (snapshot === undefined) throw new ConfigError(`the repository has no backup "${name}"; ${advice}`);
    if (new Set(matching.map(({ id, hostname }) => (name === 'latest' ? hostname : id))).size > 1)
      throw new ConfigError(`"${name}" matches several backups or clusters; ${advice}`);
    const restic = this.#start(['dump', '--no-lock', snapshot.id, `/${fileName}`]);
    try {
      yield* restic.stdout;
      await restic.succeeded();
    } finally {
      await restic.stop();
    }
  }

  /** Deletes a cluster's interrupted backups, and all but its newest complete ones. */
  async retain(clusterId: string, keep: number): Promise<void> {
    const own = (tag: string) => this.#snapshots(`--tag=${tag}`, `--host=${clusterId}`);
    const expired = [...(await own(tags.partial)), ...(await own(tags.complete)).slice(0, -keep)];
    if (expired.length > 0) await this.#run(['forget', '--prune', '--quiet', ...expired.map(({ id }) => id)]);
  }

  async #open(): Promise<void> {
    await this.#run(['cat', 'config', '--no-lock'], openTimeoutMs);
  }

  async #snapshots(...filters: readonly string[]): Promise<readonly Snapshot[]> {
    const snapshots: Snapshot[] | null = JSON.parse(await this.#run(['snapshots', '--json', '--no-lock', ...filters]));
    return (snapshots ?? []).sort((a, b) => Date.parse(a.time) - Date.parse(b.time));
  }

  async #run(args: readonly string[], timeoutMs?: number): Promise<string> {
    const restic = this.#start(args, timeoutMs);
    restic.stdin.end();
    const [output] = await Promise.all([text(restic.stdout), restic.succeeded()]);
    return output;
  }

  #start(args: readonly string[], timeout?: number) {
    const env = { PATH: process.env['PATH'], TMPDIR: process.env['TMPDIR'], ...this.#settings };
    const child = spawn('restic', ['--no-cache', ...args], { env, timeout });
    let stderr = '';
    child.stderr.setEncoding('utf8').on('data', (more: string) => {
      stderr = (stderr + more).slice(-errorTextMax);
    });
    child.stdin.on('error', () => {}); // Ignore write errors, because `succeeded()` reports why restic failed.
    const failure = new Promise<string | undefined>((resolve) => {
      child.once('error', (error) => resolve(`${error.message}; install it, for example with "apt install restic"`));
      child.once('close', (code, signal) => resolve(code === 0 ? undefined : stderr.trim() || `it ended with ${signal ?? code}`));
    });
    return {
      stdin: child.stdin,
      stdout: child.stdout,
      async succeeded(): Promise<void> {
        const message = await failure;
        if (message !== undefined)
          throw new ConfigError(`restic ${args[0]} ${child.killed ? 'timed out' : 'failed'}: ${message}`);
      },
      async stop(): Promise<void> {
        child.kill('SIGINT'); // lets restic remove its repository lock
        child.stdin.destroy();
        await failure;
      },
    };
  }
}
