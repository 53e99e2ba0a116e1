import { joinSafe, type SafeText, safe } from '@flotilla/base';

/** An element of a set or, with a value, of a map, in nft syntax. */
export interface Element {
  readonly set: SafeText;
  readonly key: SafeText;
  readonly value?: SafeText;
}

export interface Chain {
  readonly name: SafeText;
  readonly rules: readonly SafeText[];
  /** True if several Service ports or policies may use the chain, so it is never deleted. */
  readonly shared?: true;
}

/** An nftables set that belongs to one Service port or policy. It keeps its elements when that owner is updated. */
export interface OwnedSet {
  readonly name: SafeText;
  readonly declaration: SafeText;
}

/** The table objects that belong to one owner, such as a Service port or a policy. */
export interface TableContents {
  readonly elements: readonly Element[];
  readonly chains: readonly Chain[];
  readonly sets: readonly OwnedSet[];
  /** What to write instead if the kernel rejects these contents. Without it, the whole table fails. */
  readonly fallback?: TableContents;
}

export const emptyContents: TableContents = { elements: [], chains: [], sets: [] };

export interface ContentsChange {
  readonly before: TableContents;
  readonly after: TableContents;
}

/** Batch size. nft takes a third longer for 50,000 elements in one command than in many. */
const elementsPerCommand = 500;

/**
 * Renders the minimal nft commands for the changes. They run in one transaction, so no packet sees
 * a partial update.
 * @param table with its family: `ip flotilla-services`
 */
export function renderChanges(table: SafeText, changes: readonly ContentsChange[]): readonly SafeText[] {
  const added = new Map<SafeText, SafeText[]>();
  const deleted = new Map<SafeText, SafeText[]>();
  const declared: SafeText[] = [];
  const filled: SafeText[] = [];
  const dropped: SafeText[] = [];
  const shared = new Set<string>();
  for (const { before, after } of changes) {
    diffElements(before, after, added, deleted);
    for (const { name, declaration } of without(after.sets, before.sets))
      declared.push(safe`add set ${table} ${name} { ${declaration} }`);
    for (const { name } of without(before.sets, after.sets)) dropped.push(safe`delete set ${table} ${name}`);
    for (const { name, rules, shared: isShared } of changedChains(before, after)) {
      if (shared.has(name)) continue;
      if (isShared) shared.add(name);
      declared.push(safe`add chain ${table} ${name}`);
      filled.push(safe`flush chain ${table} ${name}`, ...rules.map((rule) => safe`add rule ${table} ${name} ${rule}`));
    }
    for (const { name } of removedChains(before, after)) filled.push(safe`flush chain ${table} ${name}`);
  }
  const elements = (verb: 'add' | 'delete', sets: ReadonlyMap<SafeText, SafeText[]>) =>
    [...sets].flatMap(([set, entries]) =>
      Array.from({ length: Math.ceil(entries.length / elementsPerCommand) }, (_, i) => {
        const some = entries.slice(i * elementsPerCommand, (i + 1) * elementsPerCommand);
        return safe`${verb} element ${table} ${set} { ${joinSafe(some, ', ')} }`;
      }),
    );
  return [...declared, ...filled, ...elements('delete', deleted), ...elements('add', added), ...dropped];
}

/** The commands that replace a table with an empty one. */
export function renderReset(table: SafeText, empty: SafeText): readonly SafeText[] {
  return [safe`add table ${table}`, safe`delete table ${table}`, empty];
}

/** The unshared chains that a change removes. They are flushed first and deleted later. */
export function removedChains(before: TableContents, after: TableContents): readonly Chain[] {
  return without(before.chains, after.chains).filter(({ shared }) => shared !== true);
}

function changedChains(before: TableContents, after: TableContents): readonly Chain[] {
  const rules = new Map(before.chains.map((chain) => [chain.name, chain.rules.join('\n')]));
  return after.chains.filter((chain) => rules.get(chain.name) !== chain.rules.join('\n'));
}

function without<T extends { readonly name: string }>(these: readonly T[], those: readonly T[]): readonly T[] {
  const names = new Set(those.map(({ name }) => name));
  return these.filter(({ name }) => !names.has(name));
}

function diffElements(
  before: TableContents,
  after: TableContents,
  added: Map<SafeText, SafeText[]>,
  deleted: Map<SafeText, SafeText[]>,
): void {
  const idOf = ({ set, key }: Element) => `${set} ${key}`;
  const old = new Map(before.elements.map((element) => [idOf(element), element]));
  for (const element of after.elements) {
    const previous = old.size === 0 ? undefined : old.get(idOf(element));
    if (previous !== undefined) old.delete(idOf(element));
    if (previous !== undefined && previous.value === element.value) continue;
    if (previous !== undefined) push(deleted, previous.set, previous.key);
    push(added, element.set, element.value === undefined ? element.key : safe`${element.key} : ${element.value}`);
  }
  for (const { set, key } of old.values()) push(deleted, set, key);
}

function push(lists: Map<SafeText, SafeText[]>, name: SafeText, entry: SafeText): void {
  const list = lists.get(name);
  if (list === undefined) lists.set(name, [entry]);
  else list.push(entry);
}
