/** Turns a service's `volumes`, `tmpfs`, `secrets` and `configs` into the volumes of its pods. */

import { posix } from 'node:path';
import { mebibytesText } from '@flotilla/base';
import { composeSecretsPath } from '@flotilla/deploy';
import { readBits } from './file-access.ts';
import { bytesOf } from './host-entries.ts';
import { type Context, type Member, ownValue } from './member.ts';
import type { FileGrant, Mount } from './model.ts';
import { type Mounts, PodVolumes, secretBytesMax } from './pod-volumes.ts';
import { type Backing, isWithin, type Storage } from './storage.ts';

/** A mount, and the service whose anonymous volume it is. They differ with `volumes_from`. */
interface Owned {
  readonly owner: Member;
  readonly mount: Mount;
}

const absolute = (path: string): string => posix.resolve('/', path);

export function mountsOf(context: Context, storage: Storage, member: Member, members: readonly Member[]): Mounts {
  const pod = new PodVolumes();
  const omitted: string[] = [];
  const all = allMounts(context, member, members).toSorted((a, b) => a.mount.target.length - b.mount.target.length);
  for (const { owner, mount } of all) {
    const { type, source, target, read_only: readOnly = false } = mount;
    if (type === 'tmpfs') {
      pod.tmpfs.set(target, mount);
      // For kubelets of 0.10. Later ones mount a new tmpfs in its place.
      const size = Number(mount.tmpfs?.size);
      pod.add(target, { emptyDir: { medium: 'Memory', ...(size > 0 && { sizeLimit: String(size) }) } });
    } else if (type === 'image') {
      pod.add(target, { image: { reference: source ?? '' } }, { subPath: mount.image?.subpath, readOnly: true });
    } else if (type === 'bind' || type === 'volume') {
      // Such a volume, as `/app/node_modules`, only keeps a mounted source directory from hiding the image's files.
      const isDeclared = owner.image?.volumes.some((path) => absolute(path) === target);
      if (source === undefined && !isDeclared && omitted.some((outer) => isWithin(outer, target))) {
        context.report.ignore(
          member.name,
          `the volume ${target}`,
          'the directory around it is not mounted; a named volume would be kept',
        );
        continue;
      }

      const backing = backingOf(storage, { owner, mount }, member);
      if (backing === undefined) omitted.push(target);
      else if ('entries' in backing) pod.addArchive(target, backing, readOnly);
      else pod.addClaim(target, backing, readOnly, mount.isFilled ?? (type === 'volume' && mount.volume?.nocopy !== true));
    } else context.report.refuse([...member.path, 'volumes'], `nodes have no mounts of the type ${type}; remove it`, target);
  }

  for (const kind of ['secrets', 'configs'] as const)
    for (const grant of member.service[kind] ?? []) addGrant(context, storage, pod, member, kind, grant);

  const mounts = pod.finish(`${member.label}-files`);
  const bytes = [...mounts.files.values()].reduce((sum, content) => sum + content.length, 0);
  if (bytes > secretBytesMax)
    context.report.refuse(
      member.path,
      `its secrets exceed the ${mebibytesText(secretBytesMax)} of a Secret; mount the large ones under volumes`,
    );
  return mounts;
}

function backingOf(storage: Storage, { owner, mount }: Owned, member: Member): Backing {
  if (mount.type === 'bind') return storage.bind(member, mount);
  return mount.source === undefined ? storage.anonymous(owner, mount) : storage.named(member, mount);
}

/** Of several mounts at one path, the last wins. */
function allMounts(context: Context, member: Member, members: readonly Member[]): readonly Owned[] {
  const { service, image, path } = member;
  const borrowed = (service.volumes_from ?? []).flatMap((text) => {
    const [name, mode] = text.replace(/^service:/, '').split(':');
    const other = members.find((one) => one.name === name);
    if (other === undefined)
      return (
        context.report.refuse([...path, 'volumes_from'], `${text} is no service of the project; use a named volume`, text) ?? []
      );
    const shared = allMounts(context, other, members).filter(({ mount }) => mount.type !== 'tmpfs');
    return shared.map(({ owner, mount }) => ({ owner, mount: mode === 'ro' ? { ...mount, read_only: true } : mount }));
  });

  // A Job starts with the image's files each time.
  const isKept =
    !member.isJob || members.some((other) => other.service.volumes_from?.some((text) => text.split(':').includes(member.name)));
  const declared = isKept ? (image?.volumes ?? []).map((target) => ({ type: 'volume', target })) : [];
  const temporary = (service.tmpfs ?? []).map((text) => {
    const [, target = text, options = ''] = /^([^:]*):(.*)$/.exec(text) ?? [];
    const [, count, unit = ''] = /(?:^|,)size=(\d+)([kmg]?)(?:,|$)/i.exec(options) ?? [];
    const size = Number(count) * 1_024 ** ['', 'k', 'm', 'g'].indexOf(unit.toLowerCase());
    return { type: 'tmpfs', target, tmpfs: { size, options: options.toLowerCase().match(/[^,]+/g) ?? [] } };
  });
  const shm = service.shm_size === undefined ? [] : [{ type: 'tmpfs', target: '/dev/shm', tmpfs: { size: service.shm_size } }];

  const own = (mounts: readonly Mount[]) =>
    mounts.map((mount) => ({ owner: member, mount: { ...mount, target: absolute(mount.target) } }));
  const all = [...own(declared), ...borrowed, ...own([...shm, ...temporary, ...(service.volumes ?? [])])];
  return [...new Map(all.map((owned) => [owned.mount.target, owned])).values()];
}

function addGrant(
  context: Context,
  storage: Storage,
  pod: PodVolumes,
  member: Member,
  kind: 'secrets' | 'configs',
  grant: FileGrant,
): void {
  const { project, facts, report } = context;
  const { file, environment, content } = ownValue(project[kind] ?? {}, grant.source) ?? {};
  const target = posix.resolve(kind === 'secrets' ? composeSecretsPath : '/', grant.target || grant.source);
  if (kind === 'secrets' && !isWithin(composeSecretsPath, target)) pod.secretPaths.push(target);
  const place = { member, target, subject: file === undefined ? `${kind}:${grant.source}` : storage.subjectOf(file) };
  storage.subjects.add(place.subject);

  if (file === undefined) {
    const mode = typeof grant.mode === 'string' ? Number.parseInt(grant.mode, 8) : (grant.mode ?? 0o444);
    const [uid, gid] = [Number(grant.uid) || 0, Number(grant.gid) || 0];
    const text = environment === undefined ? (content ?? '') : (ownValue(facts.variables, environment) ?? '');
    const isOpen = uid + gid > 0 && storage.sent.isReadableByAll(place, /* staysInSecret */ true);
    pod.addItem(target, Buffer.from(text), isOpen ? { uid: 0, gid: 0, mode: mode | readBits({ mode }) } : { uid, gid, mode });
    return;
  }

  // Compose mounts such a file as it is, whatever the service's `uid` and `mode` are.
  const found = facts.readHostPath(file);
  const isItem = kind === 'secrets' && found.kind === 'file';
  const obstacle = found.kind === 'missing' ? 'does not exist' : found.obstacle;
  if (obstacle !== undefined) report.refuse([kind, grant.source, 'file'], `${file} ${obstacle}`);
  else if (!isItem) pod.addArchive(target, storage.sent.readOnly(place, found), /* readOnly */ true);
  else if (bytesOf(found.entries) > secretBytesMax)
    report.refuse(
      [kind, grant.source, 'file'],
      `${file} is larger than the ${mebibytesText(secretBytesMax)} of a Secret; mount it under volumes`,
    );
  else
    for (const entry of storage.sent.entriesOf(place, found.entries, [member.name], /* staysInSecret */ true))
      pod.addItem(target, Buffer.concat([...found.read(entry)]), entry);
}
