/** The owners and modes that the files of the user's machine get in a container. From Linux, they are those of the files. */

import type { HostEntry } from './facts.ts';
import { type Context, ownValue } from './member.ts';

export interface User {
  readonly uid: number;
  readonly gid: number;
}

/** The user as which all these services start, if that is one and the same, and known by its number. */
export function commonUser({ project, facts }: Context, services: readonly string[]): User | undefined {
  const texts = services.map((name) => ownValue(project.services, name)?.user || ownValue(facts.images, name)?.user || '0');
  const users = texts.map((text) => text.replaceAll(/\broot\b/g, '0').split(':'));
  const [[uid = '', gid = ''] = []] = users;
  if (!/^\d+$/.test(uid) || users.some(([other]) => other !== uid)) return undefined;
  return { uid: Number(uid), gid: /^\d+$/.test(gid) ? Number(gid) : 0 };
}

/** The bits that let every user read an entry, and enter or run it if its owner may. */
export function readBits({ mode }: Pick<HostEntry, 'mode'>): number {
  return mode & 0o100 ? 0o555 : 0o444;
}

/**
 * For files that travel with a release. Docker Desktop lets every user of a container use them as their owner. The nearest that
 * one owner and mode come to that is the service's own user, or else read access for all.
 */
export function asSent({ facts }: Context, entry: HostEntry, user: User | undefined): HostEntry {
  if (facts.userId !== undefined) return entry;
  if (user !== undefined && user.uid !== 0) return { ...entry, ...user };

  const mode = entry.mode | readBits(entry);
  // ssh refuses a key that its own user owns and others may read.
  return mode === entry.mode ? { ...entry, uid: 0, gid: 0 } : { ...entry, mode };
}

/** As 0.10 has mounted every file. A site may rely on that, also for a file that must belong to root. */
export function asReadableByAll(entry: HostEntry, user: User | undefined): HostEntry {
  const mode = entry.type === 'directory' || entry.mode & 0o111 ? 0o755 : 0o644;
  return { ...entry, mode, ...(entry.uid !== user?.uid && { uid: 0, gid: 0 }) };
}

/** For files that go into a claim, where the service must be able to write to them. */
export function asData({ facts }: Context, entry: HostEntry, user: User | undefined): HostEntry {
  if (facts.userId !== undefined) return entry;
  if (user !== undefined && user.uid !== 0) return { ...entry, ...user };
  return { ...entry, uid: 0, gid: 0, mode: entry.mode | readBits(entry) | 0o222 };
}

/** For a directory without data. One that is as Git or mkdir has left it was not prepared for the service, so all may write. */
export function asEmptyDirectory(context: Context, entry: HostEntry, user: User | undefined): HostEntry {
  const isUntouched = entry.uid === context.facts.userId && (entry.mode === 0o755 || entry.mode === 0o775);
  return isUntouched && entry.uid !== user?.uid ? { ...entry, mode: 0o777 } : asData(context, entry, user);
}
