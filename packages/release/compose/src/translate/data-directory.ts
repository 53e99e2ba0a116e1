/** What the claim of a writable directory gets from the user's machine. A release changes nothing in it unless the owner asks. */

import { flagFor } from './choices.ts';
import type { HostEntry, HostPath } from './facts.ts';
import { asData, asEmptyDirectory, type User } from './file-access.ts';
import { hasData, isData, madeEntry, nameOf, type Selection, toEntryPath } from './host-entries.ts';
import { type Context, ownValue } from './member.ts';
import { abridged } from './report.ts';

/** Data of the user's machine that goes into a claim before the release. */
export interface DataCopy {
  readonly claim: string;
  /** The name of a volume of the local engine, or the path of a directory. */
  readonly from: string;
  /** What is sent of a directory. Without it, Docker reads all the data, including the files of other users. */
  readonly selection?: Selection;
  /** For edits that go into a claim that exists: the directory within it, or an empty text. */
  readonly into?: string;
}

/** As opposed to the owner's later edits, and to directories without files. */
export function isFirstCopyOfData({ selection, into }: DataCopy): boolean {
  return into === undefined && (selection?.entries.some(({ type }) => type !== 'directory') ?? true);
}

export interface DataDirectory {
  readonly subject: string;
  readonly from: string;
  readonly source: HostPath;
  readonly claim: string;
  /** The directory's place in the claim. */
  readonly subPath: string;
  /** The directories in it that services mount by themselves. */
  readonly mounted: readonly string[];
  /** That of the services which write to it. */
  readonly user: User | undefined;
}

/** How a new claim starts. One without data still gets the directory's owner and mode, and its empty directories. */
export function firstCopy(context: Context, directory: DataDirectory, copiesData: boolean): DataCopy | undefined {
  const { claim, from, source, user } = directory;
  if (copiesData && (context.facts.userId !== undefined || source.obstacle !== undefined)) return { claim, from };
  if (copiesData) return { claim, from, selection: { source, entries: source.entries.map((one) => asData(context, one, user)) } };
  if (source.entries.length === 0) return undefined;

  const mounted = directory.mounted.map(toEntryPath);
  const isEmpty = !hasData(source);
  const isNeeded = ({ path }: HostEntry) => isEmpty || path === '' || mounted.some((one) => `${one}/`.startsWith(`${path}/`));
  const found = source.entries.filter((entry) => entry.type === 'directory' && isNeeded(entry));
  const missing = directory.mounted.filter((one) => !found.some(({ path }) => path === toEntryPath(one)));
  const entries = [
    ...found.map((entry) => asEmptyDirectory(context, entry, user)),
    ...missing.map((path) => madeEntry(path, 'directory', 0o777)),
  ];
  return { claim, from, selection: { source, entries } };
}

/** Sends the files that are newer than the claim if the owner asks for that, and otherwise names them. It never deletes. */
export function laterCopy(
  context: Context,
  { subject, from, source, claim, subPath, user }: DataDirectory,
): DataCopy | undefined {
  const { facts, report } = context;
  const filledMs = ownValue(facts.claims, claim)?.filledMs ?? Number.POSITIVE_INFINITY;
  const edited = source.entries.filter((entry) => isData(entry) && entry.ctimeMs > filledMs);
  const names = edited.map(nameOf);
  if (!facts.flags.sent.includes(subject)) {
    if (edited.length > 0)
      report.unsent.add(
        `the files of ${subject} that are newer than its claim ${claim} (${abridged(names, 5)}), because a release changes nothing in a claim. To send them, pass ${flagFor(subject, 'send')}`,
      );
    return undefined;
  }

  if (source.obstacle !== undefined) return report.refuse([], `${flagFor(subject, 'send')}: ${subject} ${source.obstacle}`);
  if (edited.length === 0) {
    report.note(`Nothing to send: no file of ${subject} is newer than its claim ${claim}`);
    return undefined;
  }

  report.note(`Sent first, overwriting the files of these names in the claim ${claim}: ${abridged(names, 1_000)}`);
  const parents = new Set(edited.flatMap(({ path }) => [...path.matchAll(/\//g)].map(({ index }) => path.slice(0, index))));
  const entries = [...source.entries.filter(({ path }) => parents.has(path)), ...edited];
  return { claim, from, into: subPath, selection: { source, entries: entries.map((one) => asData(context, one, user)) } };
}
