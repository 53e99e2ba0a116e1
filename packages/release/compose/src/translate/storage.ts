/** Decides what stands behind each volume and each mounted path of the user's machine. */

import { basename, dirname, isAbsolute, posix, relative } from 'node:path';
import { compareQuantities, type KubernetesObject } from '@flotilla/api';
import type { ClaimUse } from './attached-data.ts';
import { flagFor, type MountChoice, readExtension } from './choices.ts';
import { type DataCopy, firstCopy, laterCopy } from './data-directory.ts';
import { commonUser } from './file-access.ts';
import { hasData } from './host-entries.ts';
import { manifest } from './manifest.ts';
import { type Context, type Member, ownValue } from './member.ts';
import type { Mount } from './model.ts';
import { toLabel, uniqueLabel } from './names.ts';
import { type Sent, SentFiles } from './sent-files.ts';

/** `standard` does not enforce a size, but `why` reports a claim that exceeds it. */
const defaultSize = '10Gi';
/** These describe the machine that runs the container, so the user's own would be wrong, and the node's are not the project's. */
const machinePath = /^\/($|(boot|dev|etc|lib|proc|run|sys|usr|var\/(run|log|lib\/docker))(\/|$))/;
const timeZonePath = /^\/(etc\/(localtime|timezone)$|usr\/share\/zoneinfo)/;
const engineSocket = /(docker|podman|containerd)\.sock$/;

interface InClaim {
  readonly claim: string;
  readonly subPath: string;
}

export type Backing =
  | InClaim
  | Sent
  /** Nothing is mounted, by choice or because of a problem. */
  | undefined;

interface Claim {
  /** Unless the owner has chosen another claim. */
  readonly name: string;
  /** The part of it that is mounted. */
  readonly subPath: string;
  /** What `--mount` calls it. */
  readonly subject: string;
  /** The name of a volume of the local engine, or the path of a directory. */
  readonly from: string;
  /** Where the user's machine has data for it. Completes "SUBJECT …". */
  readonly localData: string | undefined;
  readonly size?: string | undefined;
  readonly storageClassName?: string | undefined;
}

export function isWithin(directory: string, path: string): boolean {
  return !/^\.\.(\/|$)/.test(relative(directory, path));
}

/** What `--mount` calls a path. It is relative near the project, so that it is the same in another checkout. */
export function pathSubject(directory: string, source: string): string {
  const near = dirname(directory) === '/' ? directory : dirname(directory);
  if (!isWithin(near, source)) return source;
  const path = relative(directory, source);
  return path === '' || /^\.\.(\/|$)/.test(path) ? path || '.' : `./${path}`;
}

export class Storage {
  readonly copies: DataCopy[] = [];
  readonly uses: ClaimUse[] = [];
  /** What `--mount` may name. */
  readonly subjects = new Set<string>();
  readonly sent: SentFiles;
  readonly #context: Context;
  readonly #binds: readonly (Mount & { readonly service: string })[];
  readonly #claims = new Map<string, Claim>();
  /** The directories whose claims have been compared with them. */
  readonly #compared = new Set<string>();

  constructor(context: Context) {
    this.#context = context;
    this.sent = new SentFiles(context);
    const mounts = Object.entries(context.project.services).flatMap(([service, { volumes = [] }]) =>
      volumes.map((mount) => ({ ...mount, service })),
    );
    this.#binds = mounts.filter(({ type }) => type === 'bind');
  }

  get objects(): readonly KubernetesObject[] {
    const ofData = [...this.#claims.values()].map(({ name, size = defaultSize, storageClassName }) => {
      // A claim cannot shrink, and may have been expanded by hand.
      const current = ownValue(this.#context.facts.claims, name)?.size;
      const storage = current !== undefined && compareQuantities(current, size) > 0 ? current : size;
      const spec = {
        accessModes: ['ReadWriteOnce'],
        resources: { requests: { storage } },
        ...(storageClassName && { storageClassName }),
      };
      return manifest('v1', 'PersistentVolumeClaim', { name }, { spec });
    });
    return [...ofData, ...this.sent.claims];
  }

  named(member: Member, mount: Mount): Backing {
    const { project, facts, report } = this.#context;
    const { source: subject = '' } = mount;
    const volume = ownValue(project.volumes ?? {}, subject) ?? { name: subject };
    const path = ['volumes', subject];
    if (this.#choiceFor(subject) === 'none') return undefined;

    // The engine's name is the volume's identity. Without the project, it is the same in staging.
    const name = toLabel(volume.name.startsWith(`${project.name}_`) ? volume.name.slice(project.name.length + 1) : volume.name);
    const subPath = mount.volume?.subpath ?? '';
    if (volume.external && !this.#exists(name) && this.#choiceFor(subject) === undefined) {
      const text = `the volume ${subject} is external, and there is no claim ${name}; create that, or pass ${flagFor(subject, 'empty')}`;
      return report.add({ kind: 'consent', path, text });
    }
    const isOthers = volume.external && this.#exists(name) && !Object.values(facts.memory.claims ?? {}).includes(name);
    if (isOthers && this.#chosenClaim(subject) === undefined) return this.#mount(member, mount, subject, name, subPath, true);

    const extension = readExtension(volume['x-flotilla'], ['size', 'class'], path, report);
    const [[size], [storageClassName]] = [extension.size ?? [], extension.class ?? []];
    if (size !== undefined && !/^[1-9]\d*[MGT]i?$/.test(size))
      return report.refuse([...path, 'x-flotilla', 'size'], 'must be a size such as 50Gi');

    const localData = facts.localVolumes.has(volume.name) ? `exists in this machine's Docker as ${volume.name}` : undefined;
    return this.#use(member, mount, { name, subPath, subject, from: volume.name, localData, size, storageClassName });
  }

  /** A volume without a name, which the file or the image declares. */
  anonymous(member: Member, mount: Mount): Backing {
    const { facts, report } = this.#context;
    const subject = `${member.name}:${mount.target}`;
    if (this.#choiceFor(subject) === 'none') return undefined;
    if (member.replicas > 1) {
      const text = `each replica of ${member.name} would need a volume of its own at ${mount.target}; mount a named volume there, or pass ${flagFor(subject, 'none')} if its content need not outlast a release`;
      return report.add({ kind: 'consent', path: member.path, text });
    }

    const localData = facts.localVolumes.has(subject) ? "exists in this machine's Docker" : undefined;
    const name = uniqueLabel(subject);
    if (!this.#exists(name) && this.#chosenClaim(subject) === undefined)
      report.note(`Kept between releases: ${subject}, a volume without a name, in the claim ${name}`);
    return this.#use(member, mount, { name, subPath: '', subject, from: facts.localVolumes.get(subject) ?? subject, localData });
  }

  bind(member: Member, mount: Mount): Backing {
    const { facts, report } = this.#context;
    const { source = '', target } = mount;
    const subject = this.subjectOf(source);
    const path = [...member.path, 'volumes'];
    const ask = (text: string) => report.add({ kind: 'consent', path, item: target, text });
    if (engineSocket.test(source))
      return report.refuse(path, `mounts ${source}, but nodes have no Docker engine; remove the line or the service`, source);
    if (timeZonePath.test(source))
      return report.ignore(member.name, `the mount of ${source}`, 'it belongs to a machine; set TZ instead');

    const choice = this.#choiceFor(subject);
    if (choice === 'none') return undefined;
    if (this.#isOfMachine(source) && choice === undefined && !this.#isClaim(source))
      return report.refuse(
        path,
        `mounts ${source}, which belongs to a machine; remove the line, or pass ${flagFor(subject, 'none')}`,
        source,
      );

    const found = facts.readHostPath(source);
    // Docker leaves an empty directory where a mounted file is missing.
    const isGone = found.kind !== 'file' && found.entries.length <= 1 && found.obstacle === undefined;
    const place = { member, target, subject };
    const mounts = this.#binds.filter((other) => other.source === source);
    const services = mounts.map(({ service }) => service);
    const flagged = ownValue(facts.flags.mounts, subject);
    const hasWrites = choice !== 'files' && this.sent.hasWrites(subject);
    if (isGone && hasWrites && flagged !== 'empty' && !this.#exists(uniqueLabel(subject)))
      return this.sent.writable(place, found, services);
    if (isGone && this.sent.wasFile(place) && flagged === undefined)
      return ask(
        `${subject} was a file, and is now missing or an empty directory; bring the file back, or pass ${flagFor(subject, 'empty')} for a directory that the cluster keeps`,
      );

    const isInClaim = found.kind !== 'file' && choice !== 'files' && this.#claimsAround(source).length > 0;
    if (isInClaim) return this.#directoryClaim(member, mount);
    if (found.kind === 'missing')
      return ask(
        `${subject} does not exist; create it, or pass ${flagFor(subject, 'empty')} for a directory that the cluster keeps`,
      );
    if (found.kind === 'file' && found.obstacle !== undefined)
      return report.refuse(path, `${subject} ${found.obstacle}; put it into the image, or mount its directory`, target);
    if (found.kind === 'file' && flagged === 'empty')
      return report.refuse([], `${flagFor(subject, 'empty')}: ${subject} is a file, which always starts with its content`);
    if (found.kind === 'file' && choice !== 'files' && (hasWrites || mounts.some((other) => !other.read_only)))
      return this.sent.writable(place, found, services);

    const options = [
      `${flagFor(subject, 'copy')} to copy it into a claim once`,
      `${flagFor(subject, 'empty')} for a claim that starts empty`,
      `${flagFor(subject, 'none')} to use what the image has there`,
    ].join(', or ');
    if (found.obstacle !== undefined) return ask(`${subject} ${found.obstacle}; pass ${options}`);
    if (found.kind === 'directory' && !mount.read_only && choice !== 'files')
      return ask(
        `${subject} has files, and is writable; pass ${flagFor(subject, 'files')} to send them with each release, read-only, or ${options}`,
      );
    if (!mount.read_only) report.note(`Read-only: ${target} of ${member.name}, because ${subject} is sent with each release`);
    return this.sent.readOnly(place, found);
  }

  #choiceFor(subject: string): MountChoice | undefined {
    this.subjects.add(subject);
    return ownValue(this.#context.choices.mounts, subject);
  }

  /** @returns its name, and the directories within it */
  #chosenClaim(subject: string): readonly string[] | undefined {
    return /^claim:(.+)/.exec(this.#choiceFor(subject) ?? '')?.[1]?.split('/');
  }

  #exists(claim: string): boolean {
    return Object.hasOwn(this.#context.facts.claims, claim);
  }

  #isOfMachine(source: string): boolean {
    return machinePath.test(source) && isAbsolute(this.subjectOf(source));
  }

  subjectOf(source: string): string {
    return pathSubject(this.#context.facts.directory, source);
  }

  /** Whether a directory holds data, as opposed to the project's files. */
  #isClaim(source: string): boolean {
    const subject = this.subjectOf(source);
    const choice = ownValue(this.#context.choices.mounts, subject);
    const isChosen = (choice !== undefined && choice !== 'keep') || this.#exists(uniqueLabel(subject));
    if (choice === 'files' || choice === 'none' || (this.#isOfMachine(source) && !isChosen)) return false;

    const found = this.#context.facts.readHostPath(source);
    const { kind } = found;
    if (kind === 'file') return false;
    if (isChosen) return true;

    const isWritten = this.#binds.some((other) => other.source === source && !other.read_only);
    // Docker would create a directory. If a file was meant, the service would start without it.
    const isMissingFile = kind === 'missing' && /.\.(?!d$)[a-z]\w{0,7}$|^\.env/i.test(basename(source));
    return isWritten && !hasData(found) && !isMissingFile;
  }

  /** The mounted directories that hold data and contain this one, or are it, the outermost first. */
  #claimsAround(source: string): readonly string[] {
    const outer = this.#binds.flatMap(({ source: other = '' }) => (isWithin(other, source) && this.#isClaim(other) ? other : []));
    return outer.sort((a, b) => a.length - b.length);
  }

  /** Directories that contain each other share the claim of the outermost. */
  #directoryClaim(member: Member, mount: Mount): Backing {
    const { facts, report } = this.#context;
    const { source = '' } = mount;
    const [from = source] = this.#claimsAround(source);
    const [subject, own] = [this.subjectOf(from), this.subjectOf(source)];
    const found = facts.readHostPath(from);
    const localData = found.kind !== 'missing' && this.#choiceFor(subject) !== undefined ? 'has files' : undefined;
    const backing = this.#use(member, mount, {
      name: uniqueLabel(subject),
      subPath: relative(from, source),
      subject,
      from,
      localData,
    });
    if (!this.#compared.has(from)) this.#compare(from, backing.claim);

    if (own !== subject && facts.flags.sent.includes(own))
      report.refuse([], `${flagFor(own, 'send')}: ${own} is part of ${subject}; pass ${flagFor(subject, 'send')}`);
    if (mount.read_only && facts.readHostPath(source).obstacle === undefined && hasData(facts.readHostPath(source)))
      report.unsent.add(`the files of ${own}, because ${subject} is a claim. To send them, pass ${flagFor(own, 'files')}`);
    return backing;
  }

  /** Decides what a directory's claim gets from the directory. */
  #compare(from: string, claim: string): void {
    const { facts } = this.#context;
    this.#compared.add(from);
    const subject = this.subjectOf(from);
    const within = this.#binds.filter(({ source = '' }) => isWithin(from, source) && facts.readHostPath(source).kind !== 'file');
    const writers = within.filter((mount) => !mount.read_only).map(({ service }) => service);
    const directory = {
      subject,
      from,
      claim,
      source: facts.readHostPath(from),
      subPath: this.#chosenClaim(subject)?.slice(1).join('/') ?? '',
      mounted: [...new Set(within.map(({ source = '' }) => relative(from, source)))].filter((path) => path !== ''),
      user: commonUser(this.#context, writers),
    };
    const copy = this.#exists(claim)
      ? laterCopy(this.#context, directory)
      : firstCopy(this.#context, directory, ownValue(facts.flags.mounts, subject) === 'copy');
    if (copy !== undefined) this.copies.push(copy);
  }

  /** A new claim needs consent if the user's machine has data for it. */
  #use(member: Member, mount: Mount, wanted: Claim): InClaim {
    const { facts, report } = this.#context;
    const { subject, from, localData } = wanted;
    const chosen = this.#chosenClaim(subject);
    const [name = wanted.name, ...within] = chosen ?? [];
    const claim = { ...wanted, name };
    const subPath = posix.join(...within, wanted.subPath).replace(/^\.$/, '');
    const remembered = Object.values({ ...facts.memory.formerClaims, ...facts.memory.claims });
    const isOwn = ownValue(facts.claims, name)?.isOwn || remembered.includes(name);
    const isOthers = name !== wanted.name && this.#exists(name) && !isOwn;
    const backing = this.#mount(member, mount, subject, name, subPath, isOthers);
    if (isOthers) return backing;

    const where = { path: [...member.path, 'volumes'], item: mount.target };
    const other = this.#claims.getOrInsert(name, claim);
    if (other.from !== from && within.length === 0)
      report.refuse(
        where.path,
        `${subject} and ${other.subject} would both be the claim ${name}; rename one of them`,
        mount.target,
      );

    const choice = ownValue(facts.flags.mounts, subject);
    if (choice === 'files') report.refuse([], `${flagFor(subject, choice)}: only a mounted directory can be sent as files`);
    if (choice === 'keep') report.refuse([], `${flagFor(subject, choice)}: that is for a mounted file; a claim is always kept`);
    const isDirectory = isAbsolute(from);
    if (facts.flags.sent.includes(subject) && !isDirectory)
      report.refuse([], `${flagFor(subject, 'send')}: only the edits of a mounted file or directory can be sent`);
    if (this.#exists(name)) {
      if (choice === 'copy' && other === claim) report.note(`Not copied: ${subject}, because the claim ${name} exists`);
      return backing;
    }

    const ask = (text: string) => report.add({ kind: 'consent', ...where, text });
    if (chosen !== undefined)
      ask(`${subject} is to use the claim ${name}, which does not exist; name another, or pass ${flagFor(subject, 'empty')}`);
    else if (choice === 'copy' && localData === undefined)
      report.refuse([], `${flagFor(subject, choice)}: this machine has no such data`);
    else if (choice === 'copy' && other === claim && !isDirectory) this.copies.push({ claim: name, from });
    else if (choice === undefined && localData !== undefined)
      ask(
        `${subject} ${localData}, but its claim would start empty; pass ${flagFor(subject, 'copy')} to copy the data, or ${flagFor(subject, 'empty')}`,
      );
    return backing;
  }

  #mount(member: Member, mount: Mount, subject: string, claim: string, subPath: string, isExternal: boolean): InClaim {
    this.uses.push({ member, path: mount.target, claim, subPath, subject, isWritable: !mount.read_only, isExternal });
    return { claim, subPath };
  }
}
