import { CommandError, type RunCommand } from '../command.js';

/** Removes the tables of these names, in both families; others are never touched. Where there is no nft, there are none. @throws CommandError */
export async function removeTables(names: readonly string[], run: RunCommand): Promise<void> {
  let listed: string;
  try {
    listed = await run('nft', ['list', 'tables']);
  } catch (error) {
    if (error instanceof CommandError && error.missing) return;
    throw error;
  }
  const ours = names.flatMap((name) => [`ip ${name}`, `ip6 ${name}`]);
  const present = ours.filter((table) => listed.split('\n').includes(`table ${table}`));
  if (present.length > 0) await run('nft', ['-f', '-'], present.map((table) => `delete table ${table}\n`).join(''));
}
