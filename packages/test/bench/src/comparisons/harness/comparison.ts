import { Command } from 'commander';

export interface Outcome {
  readonly differences: number;
  /** Follows the number of differences in the last line. */
  readonly detail?: string;
}

/** Creates a subcommand of `compare`, which exits with 1 if Flotilla and Kubernetes differ. */
export function comparisonCommand<Flags>(name: string, compare: (flags: Flags, command: Command) => Promise<Outcome>): Command {
  return new Command(name).action(async (flags: Flags, command: Command) => {
    const { differences, detail } = await compare(flags, command);
    console.log(`\n${differences} differences${detail === undefined ? '' : `; ${detail}`}`);
    if (differences > 0) process.exitCode = 1;
  });
}
