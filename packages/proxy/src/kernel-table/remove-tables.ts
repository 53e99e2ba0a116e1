import { safe, safeName } from '@flotilla/base';
import { CommandError, type RunCommand, script } from '../command.js';

/** Removes the tables of these names, in both families; others are never touched. Where there is no nft, there are none. @throws CommandError */
export async function removeTables(names: readonly string[], run: RunCommand): Promise<void> {
  let listed: string;
  try {
    listed = await run('nft', ['list', 'tables']);
  } catch (error) {
    if (error instanceof CommandError && error.missing) return;
    throw error;
  }
  const ours = names.flatMap((name) => [safe`ip ${safeName(name)}`, safe`ip6 ${safeName(name)}`]);
  const present = ours.filter((table) => listed.split('\n').includes(`table ${table}`));
  if (present.length > 0) await run('nft', ['-f', '-'], script(present.map((table) => safe`delete table ${table}`)));
}
