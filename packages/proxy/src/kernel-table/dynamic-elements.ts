import type { RunCommand } from '../command.js';

/** `nft -j list sets`: elements that the kernel added by itself have a time. */
interface ListedSet {
  readonly family: string;
  readonly table: string;
  readonly name: string;
  readonly elem?: readonly { readonly elem?: { readonly val: unknown; readonly expires?: number } }[];
}

/**
 * What the kernel itself put into sets of a table, such as who uses which endpoint, as commands that put it there again.
 * @param sets the names of those that will be there
 */
export async function rememberedElements(table: string, sets: ReadonlySet<string>, run: RunCommand): Promise<readonly string[]> {
  if (sets.size === 0) return [];
  const [family = ''] = table.split(' ');
  const text = await run('nft', ['-j', 'list', 'sets', family]);
  const { nftables } = JSON.parse(text) as { readonly nftables: readonly { readonly set?: ListedSet }[] }; // nft's own format
  return nftables.flatMap(({ set }) => {
    if (set === undefined || `${set.family} ${set.table}` !== table || !sets.has(set.name)) return [];
    const elements = (set.elem ?? []).flatMap(({ elem }) =>
      elem?.expires === undefined ? [] : [`${String(elem.val)} expires ${elem.expires}s`],
    );
    return elements.length === 0 ? [] : [`add element ${table} ${set.name} { ${elements.join(', ')} }`];
  });
}
