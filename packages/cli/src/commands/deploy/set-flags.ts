import { parseAssignments, type SessionOptions, setValues } from '@flotilla/deploy';
import { type Command, Option } from 'commander';

export type SetFlags = {
  readonly set?: readonly string[];
  readonly unset?: readonly string[];
  readonly keepFailed?: boolean;
};

/** @param conflicts the options of the other things that `deploy` does */
export function addSetFlags(command: Command, conflicts: readonly string[]): void {
  const options = [
    new Option(
      '--set <name:key[=value]>',
      'without files, change a key of a Secret, of the Secret in the envFrom of a Deployment, or of configmap/NAME, and restart its readers; the default value is that of the environment variable KEY; repeatable',
    ),
    new Option('--unset <name:key>', 'remove a key in the same way; repeatable'),
  ];
  const repeated = (value: string, earlier: readonly string[] = []) => [...earlier, value];
  for (const option of options) command.addOption(option.argParser(repeated).conflicts([...conflicts]));
}

/** @throws ConfigError */
export function setWork(flags: SetFlags): (options: SessionOptions) => Promise<boolean> {
  const assignments = parseAssignments(flags, process.env);
  return (options) => setValues({ ...options, keepsFailed: flags.keepFailed }, assignments);
}
