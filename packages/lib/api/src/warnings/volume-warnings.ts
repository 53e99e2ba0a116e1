import type { Volume, VolumeProjection } from '../generated/types.js';
import type { Draft } from '../objects.js';
import { warnOfFractions } from './container-warnings.js';
import { deprecatedVolumes, warnOfVolumeTypes } from './deprecated-volumes.js';

/**
 * Returns the API warnings for a pod's volumes.
 * @param at the field path of the `volumes` list
 */
export function warnOfVolumes(volumes: readonly Draft<Volume>[], at: string): string[] {
  return [
    ...volumes.flatMap((volume, index) => warnOfVolume(volume, `${at}[${index}]`)),
    ...volumes.flatMap((volume) => warnOfPaths(volume)),
  ];
}

function warnOfVolume(volume: Draft<Volume>, at: string): string[] {
  const claim = volume.ephemeral?.volumeClaimTemplate?.spec?.resources;
  return [
    ...warnOfVolumeTypes(volume, at, deprecatedVolumes),
    ...warnOfFractions(claim?.requests, ['storage'], `${at}.ephemeral.volumeClaimTemplate.spec.resources.requests`),
    ...warnOfFractions(claim?.limits, ['storage'], `${at}.ephemeral.volumeClaimTemplate.spec.resources.limits`),
  ];
}

/**
 * The maximum number of files per volume that are checked for overlapping paths. The check is quadratic, a
 * request can hold tens of thousands, and more warnings would not be read.
 * Kubernetes has no limit.
 */
const filesMax = 64;

/** A file in a volume. `source` names its origin in a projected volume and is otherwise empty. */
interface File {
  readonly path: string;
  readonly source: string;
}

function warnOfPaths({ name = '', configMap, secret, downwardAPI, projected }: Draft<Volume>): string[] {
  if ((configMap?.items ?? secret?.items ?? downwardAPI?.items ?? projected) === undefined) return [];
  const volume = () => `volume ${JSON.stringify(name)}`;
  const warn = (what: string, files: readonly File[], of?: string) =>
    overlaps(files).map(
      (overlap) => `${volume()} (${what}${of === undefined ? '' : ` ${JSON.stringify(of)}`}): overlapping paths: ${overlap}`,
    );
  const sources = projected?.sources ?? [];
  const empty = sources.filter((source) => Object.values(source).every((one) => one === undefined));
  return [
    ...warn('ConfigMap', filesOf(configMap?.items, ''), configMap?.name ?? ''),
    ...warn('Secret', filesOf(secret?.items, ''), secret?.secretName ?? ''),
    ...warn('DownwardAPI', filesOf(downwardAPI?.items, '')),
    ...empty.map(() => `${volume()} (Projected) has no sources provided`),
    ...warn('Projected', sources.flatMap(filesOfSource)),
  ];
}

function filesOfSource({ configMap, secret, downwardAPI, serviceAccountToken }: Draft<VolumeProjection>): File[] {
  if (configMap?.items !== undefined) return filesOf(configMap.items, `ConfigMap ${JSON.stringify(configMap.name ?? '')}`);
  if (secret?.items !== undefined) return filesOf(secret.items, `Secret ${JSON.stringify(secret.name ?? '')}`);
  if (downwardAPI?.items !== undefined) return filesOf(downwardAPI.items, 'DownwardAPI');
  return serviceAccountToken === undefined ? [] : filesOf([serviceAccountToken], 'ServiceAccountToken');
}

function filesOf(items: readonly { readonly path?: string | undefined }[] = [], source: string): File[] {
  return items.map(({ path = '' }) => ({ path: path.replace(/(?<!\/)\/+$/, ''), source }));
}

/** Returns the pairs of paths that are equal or of which one contains the other. */
function overlaps(files: readonly File[]): string[] {
  const pairs: string[] = [];
  const earlier: File[] = [];
  for (const file of files.slice(0, filesMax)) {
    if (file.path === '') continue;
    for (const other of earlier)
      if (contains(other.path, file.path) || contains(file.path, other.path))
        pairs.push(`${fileText(file)} with ${fileText(other)}`);
    earlier.push(file);
  }
  return pairs;
}

function contains(directory: string, path: string): boolean {
  return path === directory || (path[directory.length] === '/' && path.startsWith(directory));
}

function fileText({ path, source }: File): string {
  return source === '' ? JSON.stringify(path) : `${JSON.stringify(path)} (${source})`;
}
