import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ProgramError, pathExists, runProgram, runProgramSync } from '@flotilla/system';

/** An idle connection closes after this time, also if this process was killed. The next command opens another. */
const idleSeconds = 300;
/** For a request to the local ssh process that holds a connection. */
const controlTimeoutMs = 5_000;
/** A socket's path has at most 103 bytes on macOS, of which our names and ssh's temporary suffix take 44. ssh also expands `%` and `$`. */
const usableParent = /^\/[\w./-]{0,58}$/;

/**
 * Lets all commands for a host share one SSH connection, because firewalls limit new ones: `ufw limit ssh` refuses the sixth in 30 s.
 * The first command opens the connection, and OpenSSH keeps it in a background process.
 */
export class SharedConnection {
  readonly #target: readonly string[];
  readonly #directory: string;
  readonly #socket: string;
  #flags: Promise<readonly string[]> | undefined;

  /** @param target ssh's arguments, up to and including the destination */
  constructor(target: readonly string[]) {
    this.#target = target;
    const parent = usableParent.test(tmpdir()) || process.platform === 'win32' ? tmpdir() : '/tmp';
    this.#directory = mkdtempSync(join(parent, 'flotilla-ssh-'));
    this.#socket = join(this.#directory, 'socket');
  }

  /** The flags with which ssh uses the connection. */
  flags(): Promise<readonly string[]> {
    this.#flags ??= this.#chooseFlags();
    return this.#flags;
  }

  close(): void {
    try {
      if (pathExists(this.#socket))
        runProgramSync(['ssh', '-S', this.#socket, '-O', 'exit', ...this.#target], { timeoutMs: controlTimeoutMs });
    } catch (error) {
      if (!(error instanceof ProgramError)) throw error; // An idle connection ends by itself.
    }
    rmSync(this.#directory, { recursive: true, force: true });
  }

  async #chooseFlags(): Promise<readonly string[]> {
    // OpenSSH for Windows cannot share connections.
    if (process.platform === 'win32' || (await this.#userHasConnection())) return [];
    return ['-o', 'ControlMaster=auto', '-o', `ControlPath=${this.#socket}`, '-o', `ControlPersist=${idleSeconds}`];
  }

  /** A shared connection that the user has opened may be the only way in, as when a login needs a one-time code. */
  #userHasConnection(): Promise<boolean> {
    return runProgram(['ssh', '-O', 'check', ...this.#target, '--', 'true'], { timeoutMs: controlTimeoutMs }).then(
      () => true,
      () => false, // the command that follows reports a missing ssh
    );
  }
}
