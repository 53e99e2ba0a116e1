/** The mounted files and directories that travel with a release, and what happens if a service has changed such a file. */

import { composeFileNames, type FileArchive, isRecord, type KubernetesObject, readJson } from '@flotilla/api';
import { mebibytesText } from '@flotilla/base';
import { annotationOf, recordAt } from '@flotilla/records';
import { flagFor } from './choices.ts';
import type { HostEntry, HostPath } from './facts.ts';
import { asData, asReadableByAll, asSent, commonUser } from './file-access.ts';
import { bytesOf, idOf, type Selection } from './host-entries.ts';
import { manifest } from './manifest.ts';
import { type Context, type Member, ownValue } from './member.ts';
import { uniqueLabel } from './names.ts';
import { findLive } from './running.ts';

/**
 * On the Secret of a service's files, unless 0.10 has written it: the JSON list of the mounts that every user may read, as under 0.10.
 * The application's memory has them too, but a failed release can put that back and keep the Secret.
 */
export const readableByAllAnnotation = 'flotilla.local/readable-by-all';

/** Each release reads them, and each node keeps two copies. */
const sentBytesMax = 4 * 2 ** 30;

/** An archive, as the Secret of a service has it. */
export interface StoredFiles {
  readonly description: FileArchive;
  /** In base64. */
  readonly inline: string | undefined;
}

export interface Sent extends Selection {
  /** What `--mount` calls it. */
  readonly subject: string;
  readonly writable?: FileArchive['writable'];
  /** The archive that stays although the user's machine has something else. */
  readonly kept?: StoredFiles | undefined;
  /** Whether a service has changed this version of the file. */
  readonly isWritten?: boolean;
}

/** Where a service mounts something. */
export interface Place {
  readonly member: Member;
  readonly target: string;
  readonly subject: string;
}

/** The archives in the Secrets of the namespace, those of running services first. */
export function storedFiles({ facts, running }: Pick<Context, 'facts' | 'running'>): readonly StoredFiles[] {
  const secrets = facts.live.filter(({ kind, metadata }) => kind === 'Secret' && metadata.name?.endsWith('-files'));
  const isOwn = ({ metadata }: KubernetesObject) =>
    running.some(({ label, owner }) => owner === 'project' && metadata.name === `${label}-files`);
  return [...secrets.filter(isOwn), ...secrets.filter((secret) => !isOwn(secret))].flatMap((secret) => {
    const data = new Map(Object.entries(recordAt(secret, 'data')).map(([key, value]) => [key, String(value)]));
    return [...data].flatMap(([key, text]) => {
      const { value } = /^mount-\w+$/.test(key) ? readJson(Buffer.from(text, 'base64').toString()) : { value: undefined };
      if (!isRecord(value) || typeof value['id'] !== 'string') return [];
      return {
        description: { ...value, id: value['id'] },
        inline: value['parts'] ? undefined : data.get(key + composeFileNames.inlineSuffix),
      };
    });
  });
}

export class SentFiles {
  readonly #context: Context;
  readonly #readableByAll: Set<string>;
  /** By subject. All services that mount a writable file share it. */
  readonly #writable = new Map<string, Sent | undefined>();

  constructor(context: Context) {
    this.#context = context;
    this.#readableByAll = new Set(context.facts.memory.readableByAll).difference(new Set(context.facts.flags.sent));
  }

  /** For the next release. */
  get readableByAll(): readonly string[] {
    return [...this.#readableByAll].sort();
  }

  get claims(): readonly KubernetesObject[] {
    const { facts } = this.#context;
    return [...this.#writable.values()].flatMap((sent) => {
      if (sent?.writable === undefined) return [];
      const { claim: name } = sent.writable;
      const storage = ownValue(facts.claims, name)?.size ?? '1Gi';
      // Only this class can adopt the directory in which a node has kept the file until then.
      const spec = { accessModes: ['ReadWriteOnce'], storageClassName: 'standard', resources: { requests: { storage } } };
      const annotations = { [composeFileNames.claimAnnotation]: sent.subject };
      return manifest('v1', 'PersistentVolumeClaim', { name, annotations }, { spec });
    });
  }

  /** Whether a service has changed the file, so that it must not go back to being read from the release. */
  hasWrites(subject: string): boolean {
    return this.#writtenVersions(this.#claimOf(subject)).length > 0;
  }

  readOnly(place: Place, source: HostPath): Sent | undefined {
    if (!this.#fits(place, source)) return undefined;
    this.#checkLeftBehind(place, undefined);
    return { subject: place.subject, source, entries: this.entriesOf(place, source.entries, [place.member.name]) };
  }

  /** @param services all that mount the file */
  writable(place: Place, source: HostPath, services: readonly string[]): Sent | undefined {
    this.#checkLeftBehind(place, this.#claimOf(place.subject));
    return this.#writable.getOrInsertComputed(place.subject, () => {
      if (!this.#fits(place, source)) return undefined;
      // Programs such as MySQL skip a file that all may write to, so that is only for several users, or one whose number is unknown.
      const isOpen = commonUser(this.#context, services) === undefined && !this.isReadableByAll(place, false);
      if (isOpen && this.#context.facts.userId === undefined)
        this.#context.report.note(
          `Writable for every user of the container: ${place.subject}, because no single user ID runs its services. Programs such as MySQL ignore such a file; add :ro if it is only read`,
        );
      const entries = isOpen
        ? source.entries.map((entry) => asData(this.#context, entry, undefined))
        : this.entriesOf(place, source.entries, services);
      return this.#chooseVersion(place, { source, entries });
    });
  }

  /** @param staysInSecret for one of Compose's `secrets` or `configs` that is an item of the Secret, as it was in 0.10 */
  entriesOf(
    place: Place,
    entries: readonly HostEntry[],
    services: readonly string[],
    staysInSecret = false,
  ): readonly HostEntry[] {
    const user = commonUser(this.#context, services);
    if (this.isReadableByAll(place, staysInSecret)) return entries.map((entry) => asReadableByAll(entry, user));
    return entries.map((entry) => asSent(this.#context, entry, user));
  }

  isReadableByAll({ member, target, subject }: Place, staysInSecret: boolean): boolean {
    const { facts, running, report } = this.#context;
    if (facts.flags.sent.includes(subject)) return false;

    const listOf = (secret: string) => annotationOf(findLive(facts, 'Secret', secret), readableByAllAnnotation);
    const isListed = listOf(`${member.label}-files`)?.includes(JSON.stringify(subject)) === true;
    const isOfEarlierRelease = this.#runningMounts(member).some(
      ({ path, secret }) => path === target && secret !== undefined && !listOf(secret),
    );
    if (isOfEarlierRelease && !staysInSecret && running.some(({ label }) => label === member.label))
      report.note(`Restarts once: ${member.name}, because its mounted files now arrive in archives`);
    if ((isOfEarlierRelease || isListed) && !facts.memory.readableByAll?.includes(subject)) {
      this.#readableByAll.add(subject);
      report.note(
        `Stays readable for every user of the container: ${subject}. For the owners and modes of your files, pass ${flagFor(subject, 'send')}`,
      );
    }
    return this.#readableByAll.has(subject);
  }

  /** Those of the service. A new service may be one that was renamed. */
  #runningMounts({ label }: Member) {
    const { running } = this.#context;
    const own = running.filter((service) => service.label === label);
    return (own.length > 0 ? own : running.filter(({ owner }) => owner === 'project')).flatMap(({ mounts }) => mounts);
  }

  wasFile({ member, target }: Place): boolean {
    return this.#runningMounts(member).some(({ path, isFile }) => isFile && path === target);
  }

  #fits({ member, target, subject }: Place, { entries }: HostPath): boolean {
    if (bytesOf(entries) <= sentBytesMax) return true;
    const text = `${subject} is larger than the ${mebibytesText(sentBytesMax)} that a release carries; mount its directory, and pass --mount DIRECTORY=copy`;
    return this.#context.report.refuse([...member.path, 'volumes'], text, target) ?? false;
  }

  #claimOf(subject: string): string {
    const [, chosen] = /^claim:([^/]+)$/.exec(ownValue(this.#context.choices.mounts, subject) ?? '') ?? [];
    return chosen ?? uniqueLabel(`${subject}-file`);
  }

  #writtenVersions(claim: string): readonly string[] {
    return ownValue(this.#context.facts.claims, claim)?.written ?? [];
  }

  /** The version of a claim's file that is in use. After the application's removal, only the claim can tell. */
  #current(claim: string): {
    readonly stored: StoredFiles | undefined;
    readonly version: string | undefined;
    readonly isWritten: boolean;
  } {
    const written = this.#writtenVersions(claim);
    const stored = storedFiles(this.#context).find(({ description }) => description.writable?.claim === claim);
    const version = stored?.description.writable?.version ?? written.at(-1);
    return { stored, version, isWritten: version !== undefined && written.includes(version) };
  }

  /** Stops a release in which another file takes the place of one that the service has changed. */
  #checkLeftBehind({ member, target, subject }: Place, claim: string | undefined): void {
    const { facts, report } = this.#context;
    const earlier = this.#runningMounts(member).find(({ path }) => path === target)?.fileClaim;
    if (earlier === undefined || earlier === claim || !this.#current(earlier).isWritten) return;
    if (facts.flags.sent.includes(subject) || Object.hasOwn(facts.flags.mounts, subject)) return;

    const text = `${member.name} has changed ${target}, which is in the claim ${earlier}, and ${subject} would replace it; if that is the same file, pass ${flagFor(subject, `claim:${earlier}`)}, and otherwise pass ${flagFor(subject, 'send')}`;
    report.add({ kind: 'consent', path: [...member.path, 'volumes'], item: target, text });
  }

  #chooseVersion({ member, target, subject }: Place, selection: Selection): Sent | undefined {
    const { facts, choices, report } = this.#context;
    const where = { path: [...member.path, 'volumes'], item: target };
    const claim = this.#claimOf(subject);
    if (Object.hasOwn(facts.claims, claim) && ownValue(facts.claims, claim)?.written === undefined)
      return report.refuse(
        where.path,
        `${subject} is a file, but the claim ${claim} is not that of a mounted file; name another`,
        target,
      );

    const { stored, version, isWritten } = this.#current(claim);
    const [file] = selection.source.kind === 'file' ? selection.entries : [];
    const content = file && selection.source.hashOf(file);
    const isSent = facts.flags.sent.includes(subject);
    const released = stored?.description.writable;
    if (content === undefined) {
      if (stored === undefined || isSent)
        return report.add({ kind: 'consent', ...where, text: `${subject} was a file, and is now missing; bring it back` });
      report.unsent.add(`${subject}, because it is missing here. The service keeps the file that it has written`);
      return { ...selection, subject, writable: released, kept: stored, isWritten };
    }

    if (!isWritten || isSent) {
      if (isWritten) report.note(`Overwritten: ${target} of ${member.name}, which the service has changed, with ${subject}`);
      const isSame = !isWritten && version !== undefined && stored?.description.id === idOf(selection);
      return { ...selection, subject, writable: { claim, content, version: isSame ? version : facts.newVersion() } };
    }

    if (content !== released?.content) {
      if (ownValue(choices.mounts, subject) !== 'keep') {
        const problem = released
          ? 'differs from its last release, but a service has changed that file too'
          : `is also in the claim ${claim}, as a service has changed it`;
        const text = `${subject} ${problem}; pass ${flagFor(subject, 'send')} to replace the service's file, or ${flagFor(subject, 'keep')} to keep it from now on`;
        return report.add({ kind: 'consent', ...where, text });
      }
      report.unsent.add(`${subject}, because the service keeps its own. To replace that, pass ${flagFor(subject, 'send')}`);
    }
    return { ...selection, subject, writable: released ?? { claim, content, version: version ?? '' }, kept: stored, isWritten };
  }
}
