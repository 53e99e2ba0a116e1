/** What a rollback does to Secrets. An earlier password may have been rotated since, in the database or at a provider. */

import { posix } from 'node:path';
import { composeFileNames, composeFilesOf, type KubernetesObject, readJson, writtenVersionsOf } from '@flotilla/api';
import {
  annotationOf,
  containersOf,
  fieldAt,
  kindOf,
  listAt,
  recordAt,
  textAt,
  withAnnotation,
  withField,
} from '@flotilla/records';
import { setKeysAnnotation } from '../record/set-marks.ts';
import { checksumKeyAnnotation } from './checksums.ts';
import { composeTemplateOf } from './compose-service.ts';
import type { Wanted } from './step.ts';

/** Where a service has Compose's `secrets`, unless it states another place. */
export const composeSecretsPath = '/run/secrets';
/** On the Secret of a Compose service's files: the keys of the `secrets` at other places. */
export const secretKeysAnnotation = 'flotilla.local/secret-keys';

/** On the Secret of a Compose service's environment: the variables that had a value when it was written. */
export const valuedVariablesAnnotation = 'flotilla.local/variables';

/** What the archives of a Compose service's pod template hold, by the name of their volume. */
export function archivesOf(template: unknown): ReadonlyMap<string, 'file' | 'directory'> {
  const { podAnnotation } = composeFileNames;
  const text = textAt(template, 'metadata', 'annotations', podAnnotation);
  const { archives = {} } = text === undefined ? {} : composeFilesOf({ metadata: { annotations: { [podAnnotation]: text } } });
  return new Map(Object.entries(archives));
}

/**
 * The keys of a Secret that hold a Compose service's mounted files and `configs`, each with its path in the container.
 * @param objects the application's objects, both as they are and as they were
 */
export function mountedFiles(secretName: string, objects: readonly KubernetesObject[]): ReadonlyMap<string, string> {
  const versions = objects.filter(({ kind, metadata }) => kind === 'Secret' && metadata.name === secretName);
  const secretKeys = versions.flatMap((version) => annotationOf(version, secretKeysAnnotation)?.split(',') ?? []);

  const files = objects.flatMap((object) => {
    const template = composeTemplateOf(object);
    const spec = fieldAt(template, 'spec');
    const volume = listAt(spec, 'volumes').find((one) => textAt(one, 'secret', 'secretName') === secretName);
    const mounts = containersOf(spec).flatMap((container) => listAt(container, 'volumeMounts'));
    if (volume === undefined) return [];

    const archives = [...archivesOf(template).keys()].flatMap((name) => {
      const path =
        textAt(
          mounts.find((one) => textAt(one, 'name') === name),
          'mountPath',
        ) ?? '';
      return [name, name + composeFileNames.inlineSuffix].map((key) => [key, path] as const);
    });
    const items = listAt(volume, 'secret', 'items').map((item) => {
      const [subPath, ...rest] = textAt(item, 'path')?.split('/') ?? [];
      const mount = mounts.find((one) => textAt(one, 'subPath') === subPath);
      return [textAt(item, 'key') ?? '', posix.join(textAt(mount, 'mountPath') ?? '', ...rest)] as const;
    });
    return [...archives, ...items];
  });
  return new Map(files.filter(([key, path]) => !secretKeys.includes(key) && !`${path}/`.startsWith(`${composeSecretsPath}/`)));
}

/**
 * Keeps a Secret's values, and adds only the keys that it has lost, which the earlier pods may need.
 * @param returning the keys that go back all the same
 */
export function withCurrentKeys(
  wanted: Wanted,
  live: KubernetesObject | undefined,
  returning: ReadonlyMap<string, string>,
): Wanted {
  if (kindOf(wanted) !== 'Secret' || live === undefined) return wanted;

  const current = Object.entries(recordAt(live, 'data')).filter(([key]) => !returning.has(key));
  let object = withField(wanted.object, ['data'], { ...recordAt(wanted.object, 'data'), ...Object.fromEntries(current) });
  for (const annotation of [checksumKeyAnnotation, setKeysAnnotation, valuedVariablesAnnotation]) {
    const value = annotationOf(live, annotation);
    if (value !== undefined) object = withAnnotation(object, annotation, value);
  }
  return { ...wanted, object };
}

/** The keys that differ between two versions of a Secret. */
export function changedKeys(now: KubernetesObject | undefined, then: KubernetesObject | undefined): readonly string[] {
  const [a, b] = [recordAt(now, 'data'), recordAt(then, 'data')];
  return Object.keys({ ...a, ...b }).filter((key) => a[key] !== b[key]);
}

/**
 * The keys of a Secret whose writable file a service has changed, and which another version of the Secret would replace.
 * @param claims those of the namespace
 */
export function writtenFileKeys(
  now: KubernetesObject | undefined,
  then: KubernetesObject | undefined,
  claims: readonly KubernetesObject[],
): readonly string[] {
  const versionIn = (secret: KubernetesObject | undefined, key: string) => {
    const { value } = readJson(Buffer.from(textAt(secret, 'data', key) ?? '', 'base64').toString());
    return textAt(value, 'writable', 'version');
  };
  const written = claims.flatMap(writtenVersionsOf);
  return changedKeys(now, then).filter(
    (key) => written.includes(versionIn(now, key) ?? '') && versionIn(now, key) !== versionIn(then, key),
  );
}
