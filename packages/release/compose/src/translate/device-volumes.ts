/** Volumes whose `driver_opts` only stand for a directory of the user's machine, or for a tmpfs. */

import { resolve } from 'node:path';
import type { Mount, Project, Service } from './model.ts';

/** Writes these volumes as the mounts that they stand for. Other `driver_opts` stay, and are refused. */
export function withoutDeviceVolumes(project: Project, directory: string): Project {
  const services = new Map(Object.entries(project.services));
  const volumes = new Map(Object.entries(project.volumes ?? {}));

  for (const [name, { driver = 'local', driver_opts: options, ...plain }] of volumes) {
    if (driver !== 'local' || options === undefined) continue;
    const { type = '', o = '', device = '' } = options;
    const flags = o.split(',').filter((flag) => flag !== '');
    const isUse = (mount: Mount) => mount.type === 'volume' && mount.source === name;
    const users = [...services].filter(([, service]) => service.volumes?.some(isUse));

    if (Object.values(options).every((value) => value === '')) volumes.set(name, plain);
    else if (device !== '' && flags.some((flag) => /^r?bind$/.test(flag))) {
      const asBind = ({ target, read_only, volume }: Mount): Mount => ({
        type: 'bind',
        source: resolve(directory, device, volume?.subpath ?? ''),
        target,
        read_only: read_only === true || flags.includes('ro'),
        isFilled: volume?.nocopy !== true,
      });
      for (const [user, service] of users)
        services.set(user, { ...service, volumes: (service.volumes ?? []).map((one) => (isUse(one) ? asBind(one) : one)) });
      volumes.delete(name);
    } else if (type === 'tmpfs' && !isShared(project, users, isUse)) {
      for (const [user, { volumes: mounts = [], tmpfs = [], ...service }] of users) {
        // Unlike the key `tmpfs`, a volume may run programs by default.
        const added = mounts.filter(isUse).map(({ target }) => `${target}:${['exec', ...flags].join(',')}`);
        services.set(user, { ...service, volumes: mounts.filter((one) => !isUse(one)), tmpfs: [...tmpfs, ...added] });
      }
      volumes.delete(name);
    }
  }
  return { ...project, services: Object.fromEntries(services), volumes: Object.fromEntries(volumes) };
}

/** A tmpfs belongs to one mount of one container. */
function isShared(project: Project, users: readonly (readonly [string, Service])[], isUse: (mount: Mount) => boolean): boolean {
  const lenders = Object.values(project.services).flatMap(({ volumes_from = [] }) =>
    volumes_from.flatMap((one) => one.split(':')),
  );
  return (
    users.flatMap(([, { volumes = [] }]) => volumes.filter(isUse)).length > 1 ||
    users.some(([name, { scale, deploy }]) => lenders.includes(name) || (scale ?? deploy?.replicas ?? 1) > 1)
  );
}
