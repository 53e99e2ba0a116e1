import { ConfigError } from '@flotilla/base';
import { withProgress } from '@flotilla/process';
import { failureDetail, followProgram, ProgramError, type ProgramOutput, runProgram } from '@flotilla/system';

/** Homebrew and conda-forge install Compose under its own name, where Docker does not look for plugins. */
const programs = [['docker', 'compose'], ['docker-compose']];
const oldestVersion = '2.26';
/** `include` may have to clone a repository. */
const configTimeoutMs = 120_000;
/** A compiler can be silent for long. */
const silenceMsMax = 60 * 60_000;
const quotedLinesMax = 30;

interface ConfigOptions {
  /** The text of one more file. */
  readonly override?: string;
  readonly interpolates?: boolean;
}

/** Docker Compose, with the flags that select one project. */
export class ComposeProgram {
  readonly #command: readonly string[];

  private constructor(command: readonly string[]) {
    this.#command = command;
  }

  /**
   * @param read runs while the program's version is checked, and is ignored if that is too old
   * @throws ConfigError if it is not installed
   */
  static async use<T>(flags: readonly string[], read: (compose: ComposeProgram) => Promise<T>): Promise<T> {
    let found = 'it is not installed';
    for (const program of programs) {
      const reading = read(new ComposeProgram([...program, ...flags]));
      reading.catch(() => {});
      const output = await runProgram([...program, 'version', '--short']).catch((error: unknown) => {
        if (!(error instanceof ProgramError)) throw error;
      });
      const version = output?.stdout.trim().replace(/^v/, '');
      if (version === undefined) continue;
      if (version.localeCompare(oldestVersion, 'en', { numeric: true }) >= 0) return reading;
      found = `"${program.join(' ')}" is ${version}`;
    }
    throw new ConfigError(
      `a Compose file needs Docker Compose ${oldestVersion} or newer, which reads it and builds its images, but ${found}; see https://docs.docker.com/compose/install/`,
    );
  }

  #commandWith(override: string | undefined): readonly string[] {
    return override === undefined ? this.#command : [...this.#command, '-f', '-'];
  }

  /** @throws ConfigError */
  async config(format: 'json' | 'yaml', { override, interpolates = true }: ConfigOptions = {}): Promise<ProgramOutput> {
    const command = [...this.#commandWith(override), 'config', '--format', format];
    if (!interpolates) command.push('--no-interpolate');
    return runProgram(command, { input: override, timeoutMs: configTimeoutMs }).catch((error: unknown) => {
      const lines = failureDetail(error).split('\n');
      throw new ConfigError(
        `Docker Compose rejects the project: ${lines.filter((line) => !line.includes('level=warning')).join('\n  ')}`,
      );
    });
  }

  /**
   * @param override the text of one more file
   * @throws ConfigError with the end of the output
   */
  async run(verb: 'build' | 'pull', services: readonly string[], signal: AbortSignal, override?: string): Promise<void> {
    const lines: string[] = [];
    const onLine = (line: string) => {
      if (line.trim() !== '' && lines.push(line) > quotedLinesMax) lines.shift();
    };
    const command = [...this.#commandWith(override), '--progress', 'plain', verb, '--', ...services];
    // SIGTERM, because Docker passes that on to its plugin.
    const options = {
      input: override,
      // Compose refuses a service whose platform differs from the shell's default.
      env: { ...process.env, ...(override !== undefined && { DOCKER_DEFAULT_PLATFORM: '' }) },
      signal,
      killSignal: 'SIGTERM',
      idleTimeoutMs: silenceMsMax,
      onLine,
    } as const;
    const title = `${verb === 'build' ? 'Building' : 'Pulling'} ${services.join(', ')}`;
    await withProgress(() => title, followProgram(command, options)).catch((error: unknown) => {
      if (!(error instanceof ProgramError)) throw error;
      const output = lines.length > 0 ? lines : [failureDetail(error)];
      throw new ConfigError(
        [`nothing was changed, because "docker compose ${verb} ${services.join(' ')}" failed:`, ...output].join('\n  '),
      );
    });
  }
}
