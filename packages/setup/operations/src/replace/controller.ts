import { isDeepStrictEqual } from 'node:util';
import { ignoreNotFound, moveOf, operationAnnotations, resourceTypes } from '@flotilla/api';
import { ConfigError, defined, errorMessage } from '@flotilla/base';
import type { ClusterSettings } from '@flotilla/cluster';
import { apiServerAddresses, isRetired, retirement } from '../node-state.js';
import type { EndpointSettings } from '../plan-endpoint.js';
import { inventory, type RetireSite, type VolumeAccess } from '../retire/controller.js';
import { canCopy, type Volume } from '../retire/volumes.js';
import { type Controller, type Plan, refuse } from '../runner.js';
import {
  type Claim,
  isReplicated,
  planReplacement,
  type ReplaceActions,
  type ReplaceFacts,
  type ReplaceRequest,
  type VolumeBackup,
  volumesOn,
} from './plan-replacement.js';

type Placement = (volume: Volume) => Volume;

export interface BackupAccess extends VolumeAccess {
  /** The last backup of each of the volumes that is in one. */
  lastBackups(names: readonly string[]): Promise<ReadonlyMap<string, VolumeBackup>>;
  /** @returns for each volume, the change that points its PersistentVolume to the copy */
  restore(
    backup: string,
    names: readonly string[],
    to: string,
    signal: AbortSignal,
    confirmLock: () => Promise<void>,
  ): Promise<ReadonlyMap<string, Placement>>;
}

/** What a replacement uses of the control plane that runs it. */
export interface ReplaceSite extends BackupAccess, Pick<RetireSite, 'members' | 'removeMember'> {
  readonly self: ReplaceFacts['self'];
  readonly startMs: number;
  /** The published settings, and the addresses to which their endpoint leads. */
  settings(): Promise<{ readonly settings: ClusterSettings; readonly endpointAddresses: readonly string[] }>;
  publish(settings: EndpointSettings): Promise<undefined>;
}

interface Run {
  hasBegun: boolean;
  hasUploaded: boolean;
  readonly copies: Map<string, { readonly to: string; readonly place: Placement }>;
}

/** @param flags those that name the backups, for the command that finishes the operation */
export function replaceController(request: ReplaceRequest, site: ReplaceSite, flags: readonly string[]): Controller {
  const { node, to, withoutBackup } = request;
  const run: Run = { hasBegun: false, hasUploaded: false, copies: new Map() };
  const words = [node, ...(to === undefined ? [] : ['--to', to]), ...(withoutBackup ? ['--without-backup'] : []), ...flags];
  return {
    name: `replace ${node}`,
    command: `flotilla replace ${words.join(' ')}`,
    async next(unfinished) {
      run.hasBegun ||= unfinished !== undefined;
      return planReplacement(request, await observe(node, site, run), actions(node, site, run));
    },
    undo: (unfinished) => planCallingOffReplacement(node, site, run.hasUploaded || unfinished !== undefined),
  };
}

/**
 * Deletes the restored copies, unless the machine has been given up.
 * @param mayHaveCopies false if no run has begun to restore a volume
 */
export async function planCallingOffReplacement(name: string, access: VolumeAccess, mayHaveCopies = true): Promise<Plan> {
  const { nodes, volumes } = await inventory(access.client);
  if (isRetired(nodes.find(({ metadata }) => metadata.name === name)))
    return refuse(`${name} has been given up`, `run "flotilla replace ${name}" again to finish`);
  const own = mayHaveCopies ? volumesOn(name, { nodes, volumes }).filter((volume) => moveOf(volume) === undefined) : [];
  const steps = [];
  for (const { name: node } of nodes.filter(canCopy).map(({ metadata }) => metadata)) {
    // The node that a volume has moved from keeps a copy of its own, which may be newer than any backup.
    const names = own.flatMap(({ metadata }) =>
      metadata.annotations?.[operationAnnotations.movedFrom] === node ? [] : metadata.name,
    );
    for (const volume of node === name || names.length === 0 ? [] : await access.present(node, names)) {
      const run = async () => void (await access.discard(node, volume));
      steps.push({ id: 'discard', title: `Undo: delete the copy of ${volume} on ${node}`, run });
    }
  }
  return { kind: 'steps', steps };
}

async function observe(name: string, site: ReplaceSite, run: Run): Promise<ReplaceFacts> {
  const { client, self, startMs } = site;
  const [members, published, apiServers] = await Promise.all([site.members(), site.settings(), apiServerAddresses(client)]);
  const { nodes, volumes } = await inventory(client);
  const podsOn = async (node: string) =>
    (await client.resource(resourceTypes.pods).list({ fieldSelector: `spec.nodeName=${node}` })).items;
  const pods = [...(await podsOn(name)), ...(await podsOn(''))];
  const own = volumesOn(name, { nodes, volumes });
  const claims = new Map<string, Claim>();
  for (const { metadata, spec } of own) {
    const { namespace = '', name: claimName, uid } = spec?.claimRef ?? {};
    if (claimName === undefined) continue;
    const claim = await client.resource(resourceTypes.persistentVolumeClaims).get(claimName, { namespace }).catch(ignoreNotFound);
    if (claim !== undefined && claim.metadata.uid === uid && claim.metadata.deletionTimestamp === undefined)
      claims.set(metadata.name, claim);
  }
  const names = own.flatMap(({ metadata }) => (isReplicated(claims.get(metadata.name)) ? [] : metadata.name));
  const backups = await site.lastBackups(names);
  run.hasBegun ||= own.length > 0 || [...members, ...nodes.map(({ metadata }) => metadata)].some((one) => one.name === name);
  const restored = new Map([...run.copies].map(([volume, { to }]) => [volume, to]));
  return {
    ...published,
    self,
    nodes,
    volumes,
    pods,
    claims,
    backups,
    members,
    apiServers,
    restored,
    hasBegun: run.hasBegun,
    nowMs: startMs,
  };
}

function actions(name: string, site: ReplaceSite, run: Run): ReplaceActions {
  const { client } = site;
  const nodes = client.resource(resourceTypes.nodes);
  const namesOf = (volumes: readonly Volume[]) => volumes.map(({ metadata }) => metadata.name);
  return {
    restore: (backup, volumes, to) => async (signal, confirmLock) => {
      run.hasUploaded = true;
      try {
        for (const [volume, place] of await site.restore(backup, namesOf(volumes), to, signal, confirmLock))
          run.copies.set(volume, { to, place });
        return undefined;
      } catch (error) {
        signal.throwIfAborted();
        throw new ConfigError(`failed to restore from backup ${backup}: ${errorMessage(error)}; run the command again`, {
          cause: error,
        });
      }
    },
    giveUp:
      ({ metadata: { resourceVersion } }) =>
      async () =>
        void (await nodes
          .patch(name, { metadata: { resourceVersion, annotations: { [retirement.state]: 'true' } } })
          .catch(ignoreNotFound)),
    switchOver: (observed) => async () => {
      const placeOf = (volume: Volume) => [volume.metadata.uid, volume.spec?.nodeAffinity];
      const place = (volume: Volume) => defined(run.copies.get(volume.metadata.name), 'a restored copy').place(volume);
      await site.update(namesOf(observed), (stored) =>
        isDeepStrictEqual(stored.map(placeOf), observed.map(placeOf)) ? stored.map(place) : stored,
      );
      return undefined;
    },
    deleteClaims: (claims) => async () => {
      for (const {
        metadata: { name: claim, namespace = '', uid },
      } of claims)
        await client
          .resource(resourceTypes.persistentVolumeClaims)
          .delete(claim, { namespace, preconditions: { uid } })
          .catch(ignoreNotFound);
      return undefined;
    },
    publish: (settings) => () => site.publish(settings),
    removeMember: (member) => async () => void (await site.removeMember(member)),
    deleteNode:
      ({ metadata: { uid } }) =>
      async () =>
        void (await nodes.delete(name, { preconditions: { uid } }).catch(ignoreNotFound)),
    deletePods: (pods) => async () => {
      for (const {
        metadata: { name: pod, namespace = '', uid },
      } of pods)
        await client
          .resource(resourceTypes.pods)
          .delete(pod, { namespace, gracePeriodSeconds: 0, preconditions: { uid } })
          .catch(ignoreNotFound);
      return undefined;
    },
  };
}
