import {
  type BackupVolume,
  backupAnnotations,
  hasReason,
  matchesTerm,
  type Node,
  type Persisted,
  type PersistentVolume,
} from '@flotilla/api';
import { ConfigError, errorMessage } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { isReady, kubeletPath, volumeTitle } from '../access/nodes.js';
import { type SavedVolume, sections } from '../archive/format.js';

/** Volumes of one node that are copied together while the pods that use them are paused. */
export interface CopyGroup {
  readonly node: string;
  readonly volumes: readonly SavedVolume[];
}

type Volume = Persisted<PersistentVolume>;

/**
 * Asks each node which of its volumes it can copy, before any pod is paused.
 * @throws ConfigError if a node with volumes is missing
 */
export async function planVolumes(
  client: Pick<ApiClient, 'request'>,
  nodes: readonly Persisted<Node>[],
  all: readonly Volume[],
): Promise<{ readonly groups: readonly CopyGroup[]; readonly warnings: readonly string[] }> {
  const volumes = all.filter(holdsData);
  const located = volumes
    .filter(({ spec }) => spec?.local !== undefined)
    .map((volume) => ({ volume, node: nodeOf(volume, nodes) }));
  const groups: CopyGroup[] = [];
  const planned = new Set<string>();
  for (const node of new Set(located.map((one) => one.node))) {
    const own = located.filter((one) => one.node === node).map(({ volume }) => referenceTo(volume));
    for (const names of await askNode(client, node, own)) {
      const group = own
        .filter(({ name }) => names.includes(name))
        .map((volume, offset) => ({ ...volume, node, section: sections.volume(planned.size + offset) }));
      for (const { name } of group) planned.add(name);
      groups.push({ node, volumes: group });
    }
  }
  const warnings = [
    ...volumes.filter(({ metadata }) => !planned.has(metadata.name)).map(omissionWarning),
    ...nodes
      .filter((node) => !isReady(node))
      .map(({ metadata }) => `node ${metadata.name} is not ready, but has no local volumes`),
  ];
  return { groups, warnings };
}

function holdsData({ spec, status }: Volume): boolean {
  return status?.phase !== 'Released' || spec?.persistentVolumeReclaimPolicy !== 'Delete';
}

function referenceTo({ metadata, spec, status }: Volume): BackupVolume {
  // Omit the claim of a Released volume, because a new PVC may have taken its name.
  if (spec?.claimRef === undefined || status?.phase === 'Released') return { name: metadata.name };
  const { namespace = '', name = '' } = spec.claimRef;
  return { name: metadata.name, claim: { namespace, name } };
}

function nodeOf(volume: Volume, nodes: readonly Persisted<Node>[]): string {
  const failure = (why: string) => new ConfigError(`cannot back up volume ${volumeTitle(referenceTo(volume))}: ${why}`);
  if (volume.metadata.annotations?.[backupAnnotations.restorePending] !== undefined)
    throw failure('it is still being restored; see "flotilla why"');
  const terms = volume.spec?.nodeAffinity?.required?.nodeSelectorTerms ?? [];
  const matching = nodes.filter((node) => terms.some((term) => matchesTerm(term, node)));
  const ready = matching.find(isReady);
  if (ready !== undefined) return ready.metadata.name;
  const state = matching[0] === undefined ? 'no longer exists' : `${matching[0].metadata.name} is not ready`;
  throw failure(`its node ${state}; bring the node back, or delete the claim and the PersistentVolume ${volume.metadata.name}`);
}

async function askNode(client: Pick<ApiClient, 'request'>, node: string, volumes: readonly BackupVolume[]): Promise<string[][]> {
  try {
    return await client.request({ method: 'POST', path: kubeletPath(node, 'volumeBackups', 'plan'), body: volumes });
  } catch (error) {
    const why = hasReason(error, 'NotFound') ? 'its kubelet does not support backups; upgrade it' : errorMessage(error).trim();
    throw new ConfigError(`cannot back up the volumes of node ${node}: ${why}`);
  }
}

/**
 * Returns the warning for a volume whose data the backup omits.
 * @throws ConfigError for a volume of Flotilla's local provisioner, which every backup must include
 */
function omissionWarning(volume: Volume): string {
  const title = volumeTitle(referenceTo(volume));
  if (volume.metadata.annotations?.['pv.kubernetes.io/provisioned-by'] === 'flotilla.local/folder')
    throw new ConfigError(
      `cannot back up volume ${title}: its directory is missing on its node; put it back, or delete the claim`,
    );
  const why = volume.spec?.local === undefined ? 'it is not a local volume' : 'it is a block device, or no pod uses it';
  return `the data of volume ${title} is not in the backup: ${why}`;
}
