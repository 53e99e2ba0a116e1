import { composeFileNames, type KubernetesObject } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import { listAt, recordAt, withField } from '@flotilla/records';
import { bytesOf } from '../translate/host-entries.ts';
import { secretBytesMax } from '../translate/pod-volumes.ts';
import type { Sent } from '../translate/sent-files.ts';
import type { Translation } from '../translate/translate.ts';
import type { ArchivePacker } from './archive-packer.ts';

/** What the description of a small archive takes of a Secret. */
const descriptionBytes = 512;

/**
 * Puts the archives into the Secrets of their services. The pods also name each large one as an image that they do not mount,
 * so that nodes and backups keep it for as long as a workload or a release's record needs it.
 * @throws ConfigError
 */
export async function withArchives(
  { objects, archives }: Pick<Translation, 'objects' | 'archives'>,
  packer: Pick<ArchivePacker, 'pack'>,
): Promise<readonly KubernetesObject[]> {
  let result = objects;
  for (const [label, own] of archives) {
    const secret = objects.find(({ kind, metadata }) => kind === 'Secret' && metadata.name === `${label}-files`);
    if (secret === undefined || own.size === 0) continue;

    const { data, images } = await packAll(recordAt(secret, 'data'), own, packer);
    if (sizeOf(data) > secretBytesMax)
      throw new ConfigError(
        `the secrets of ${label} leave no room in its Secret for its mounted files; mount the large ones under volumes`,
      );
    result = result.map((object) => {
      if (object === secret) return withField(secret, ['data'], data);
      const isWorkload = object.metadata.name === label && ['Deployment', 'Job', 'CronJob'].includes(object.kind);
      return isWorkload ? withImages(object, images) : object;
    });
  }
  return result;
}

/** The smallest come first, because any user of the namespace may release those that fit into the Secret. */
async function packAll(
  items: Readonly<Record<string, unknown>>,
  archives: ReadonlyMap<string, Sent>,
  packer: Pick<ArchivePacker, 'pack'>,
) {
  const data = { ...items };
  const images = new Map<string, string>();
  const ordered = [...archives].sort(([, a], [, b]) => bytesOf(a.entries) - bytesOf(b.entries));
  for (const [index, [volume, sent]] of ordered.entries()) {
    const roomBytes = secretBytesMax - sizeOf(data) - (ordered.length - index) * descriptionBytes;
    const { description, inline } = await packer.pack(sent, roomBytes);
    data[volume] = Buffer.from(JSON.stringify(description)).toString('base64');
    if (inline !== undefined) data[volume + composeFileNames.inlineSuffix] = inline;
    if (description.image !== undefined) images.set(`${volume}-archive`, description.image);
  }
  return { data, images };
}

function sizeOf(data: Readonly<Record<string, unknown>>): number {
  return Object.values(data).reduce<number>((sum, value) => sum + Buffer.byteLength(String(value), 'base64'), 0);
}

function withImages(workload: KubernetesObject, images: ReadonlyMap<string, string>): KubernetesObject {
  const path = [...(workload.kind === 'CronJob' ? ['spec', 'jobTemplate'] : []), 'spec', 'template', 'spec', 'volumes'];
  const added = [...images].map(([name, reference]) => ({ name, image: { reference } }));
  return withField(workload, path, [...listAt(workload, ...path), ...added]);
}
