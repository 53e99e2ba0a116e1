import type { Command } from 'commander';

/** A subcommand of `flotilla`. Each has its own directory, and is listed in `index.ts` and `help-groups.ts`. */
export interface Subcommand {
  readonly name: string;
  readonly description: string;
  /** Arguments as commander writes them: `<name>`, `[names...]`. */
  readonly arguments?: string;
  /** Acts on no cluster, so it takes neither `--state-dir` nor `--name`; see `select-cluster.ts`. */
  readonly stateless?: true;
  /** Run by Docker Compose, systemd or another command, so `flotilla --help` omits it. */
  readonly internal?: true;
  /** Adds the flags. */
  options?(command: Command): void;
  /**
   * @returns the process's exit code
   * @throws ConfigError, StatusError or ConnectionError, which become one line on standard error and exit code 1
   */
  run(positional: readonly string[], options: never, program: Command): Promise<number>;
}

/** A command that has subcommands: `flotilla image list`. */
export interface SubcommandGroup {
  readonly name: string;
  readonly description: string;
  readonly subcommands: readonly Subcommand[];
}

/** A subcommand whose `run` receives its parsed flags, camel-cased as commander does. */
export interface TypedCommand<Flags> extends Omit<Subcommand, 'run'> {
  run(positional: readonly string[], options: Flags, program: Command): Promise<number>;
}

/** Defines a subcommand. Its `options(command)` must declare flags that match `Flags`, apart from `SelectionFlags`. */
export function defineCommand<Flags>(command: TypedCommand<Flags>): Subcommand {
  return command;
}

/** What every command receives unless it is `stateless`. */
export type SelectionFlags = {
  readonly stateDir: string;
  /** The argument for `withSelectedCluster`. */
  readonly selection: string;
};
