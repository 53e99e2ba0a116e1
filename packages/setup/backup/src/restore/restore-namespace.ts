import { join } from 'node:path';
import { ignoreNotFound, type Persisted, type PersistentVolume, resourceTypes } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import type { ControlPlane } from '../access/control-plane.ts';
import { namespaceOf } from '../access/nodes.ts';
import { type Workstation, withTemporaryTransit } from '../access/workstation.ts';
import { replicatedVolumes, sections } from '../archive/format.ts';
import { readJsonLines } from '../archive/json-lines.ts';
import { readArchive } from '../archive/read-archive.ts';
import type { Reporter } from '../reporter.ts';
import { withTransit } from '../room/transit.ts';
import type { WriteGuard } from '../write-guard.ts';
import { withdrawnAccess } from './access.ts';
import { type ConfineUser, confinedAccess, userGrantOf } from './confine-access.ts';
import { planCopy, requireCopyName } from './copy/plan-copy.ts';
import { createObjects } from './create-objects.ts';
import { migrateSaved, sectionsWithSwitches } from './earlier-release.ts';
import { tellsGatewaySource, withSavedGatewaySource } from './gateway-source.ts';
import { sectionsOfImages } from './image-blobs.ts';
import { findLiveObjects, findOtherOwners, type RestoreItem } from './live-objects.ts';
import { fillClaims, holdClaims, requireSavedClaims } from './namespace-fills.ts';
import { isImageCatalog, restoreNamespaceImages, savedImagesOf } from './namespace-images.ts';
import { objectsToRestore } from './namespace-objects.ts';
import { NamespaceReport } from './namespace-report.ts';
import { type ExtractedBackup, restoreClaimedVolumes } from './namespace-volumes.ts';
import { parseNodeMap } from './placement.ts';
import { bindRetainedVolumes } from './retained-volumes.ts';
import { unclaimedVolumeLines } from './unclaimed-volumes.ts';

const earlierBackupAdvice = 'restore an earlier backup; "flotilla backup list" shows those of a repository';

interface Options {
  readonly namespace: string;
  /** The name of a copy to create instead, which runs nothing and shares nothing with the original. */
  readonly copy?: string | undefined;
  /** The `OLD=NEW` values of `--node`, which send an old node's volumes to a new node. */
  readonly nodePairs: readonly string[];
  /** Also creates what gives access to identities that exist without the restore. */
  readonly restoresAccess?: boolean;
  readonly confineUser?: ConfineUser;
  /** The claims with storage of their own that get the backup's data although they have some. */
  readonly overwrite?: readonly string[];
  /** Reads the backup once more, for a volume that does not fit on this machine. */
  readonly reopen?: (() => AsyncIterable<Buffer>) | undefined;
  /** Selects this cluster in a suggested command. It has a leading space. */
  readonly clusterFlag?: string;
  readonly reporter: Reporter;
}

/**
 * Creates a namespace's missing objects, volumes and loaded images in a running cluster. The content of existing
 * ones is changed only with `overwrite`, so a failed restore can be repeated.
 */
export async function restoreNamespace(
  access: ControlPlane | Workstation,
  source: AsyncIterable<Buffer>,
  options: Options,
): Promise<void> {
  const { namespace, nodePairs, copy } = options;
  const { state, client, registry } = access;
  if (copy !== undefined) await requireCopyName(client, { original: namespace, copy });

  const restore = async (directory: string, beforeWrite: WriteGuard) => {
    const contents = await readArchive(source, {
      directory,
      beforeWrite,
      needsAll: copy !== undefined,
      select(manifest) {
        parseNodeMap(nodePairs, manifest);
        if (!manifest.namespaces.includes(namespace))
          throw new ConfigError(
            `the backup has no namespace "${namespace}"; it has ${manifest.namespaces.join(', ')}. If it had been deleted by then, ${earlierBackupAdvice}`,
          );
        requireSavedClaims(manifest, options);
        return [
          sections.objects,
          ...sectionsWithSwitches(manifest),
          ...manifest.volumes.filter(({ claim }) => claim?.namespace === namespace).map(({ section }) => section),
        ];
      },
      // The objects are not verified yet. If they cannot be read, the checksum or the restore's own reading reports that.
      selectBlobs: async (manifest) => sectionsOfImages(manifest, await savedImagesOf(directory, namespace).catch(() => [])),
    });
    await restoreExtracted({ ...options, ...contents, client, registry, state, directory });
  };
  return 'saved' in access ? withTransit(access, restore) : withTemporaryTransit(restore);
}

type Restore = ExtractedBackup & Options & Pick<Workstation, 'registry'>;

async function restoreExtracted(restore: Restore): Promise<void> {
  const { namespace, notes, reporter, copy } = restore;
  for (const { volume, message } of notes)
    if (volume === undefined || namespaceOf(volume) === namespace) reporter.warn(`the backup noted: ${message}`);
  if (copy === undefined) for (const line of unclaimedVolumeLines(restore.manifest, namespace)) reporter.warn(line);

  const report = new NamespaceReport();
  const { objects, volumes } = await migrateSaved(restore, await readSaved(restore));
  const wasBeingDeleted = objects.some(({ kind, metadata }) => kind === 'Namespace' && metadata.deletionTimestamp !== undefined);
  if (wasBeingDeleted) await requireNamespace(restore);

  const chosen = chooseObjects(restore, objects, report);
  if (copy === undefined) return createAll(restore, { objects: chosen, volumes, savedAs: namespace }, report);

  const { advice, manifest, notes: ownNotes, ...content } = planCopy(restore, chosen, { original: namespace, copy }, report);
  // The digest identifies unfinished uploads, which a copy must not share with another restore of this backup.
  const ofCopy = { ...restore, manifest, notes: ownNotes, namespace: copy, digest: `${restore.digest}/${copy}` };
  await createAll(ofCopy, { ...content, savedAs: namespace }, report);
  for (const line of advice) reporter.step(line);
}

interface Content {
  readonly objects: readonly Persisted[];
  readonly volumes: ReadonlyMap<string, PersistentVolume>;
  /** The namespace's name in the archive. */
  readonly savedAs: string;
}

async function createAll(
  restore: Restore,
  { objects: chosen, volumes, savedAs }: Content,
  report: NamespaceReport,
): Promise<void> {
  const { client, manifest, namespace, reporter } = restore;
  const errors: string[] = [];
  const found = await findLiveObjects(client, chosen, errors);
  // What `findLiveObjects` has omitted is of a kind that the cluster does not serve.
  const unserved = new Set(chosen.map(({ metadata }) => metadata.uid));
  for (const { saved } of found) unserved.delete(saved.metadata.uid);
  const otherOwners = await findOtherOwners(client, chosen);
  const savedNamespace = chosen.find(({ kind, metadata }) => kind === 'Namespace' && metadata.namespace === undefined);
  const access = await accessToRestore(restore, found, report);
  const others = await confinedAccess(restore, savedNamespace, access.others, errors);
  const allowed = found.filter((item) => !access.all.includes(item) || others.includes(item));

  const { items: claimed, retained } = await restoreClaimedVolumes(restore, allowed, volumes, errors);
  const { items, fills } = await holdClaims(restore, claimed);
  // The images precede the pods, which would otherwise pull whatever a registry has under their names.
  errors.push(...(await restoreNamespaceImages(restore, savedAs)));
  const outcomes = new Map(await createObjects(items, { reporter, otherOwners, unserved, errors }));

  // Whether a user can be confined depends on the namespace's workloads and ServiceAccounts, so the users' bindings come last.
  const hasNamespace = [...outcomes].every(([{ saved }, outcome]) => saved !== savedNamespace || outcome !== 'missing');
  const ofUsers = await confinedAccess(restore, savedNamespace, hasNamespace ? access.ofUsers : [], errors);
  const owners = await findOtherOwners(
    client,
    ofUsers.map(({ saved }) => saved),
  );
  for (const entry of await createObjects(ofUsers, { reporter, otherOwners: owners, unserved, errors })) outcomes.set(...entry);

  errors.push(...(await bindRetainedVolumes(client, retained, reporter)));
  errors.push(...(await fillClaims(restore, fills)));

  for (const [{ saved }, outcome] of outcomes) report.addOutcome(saved, outcome);
  for (const volume of volumes.values()) {
    const isRetained = retained.some(({ spec }) => spec.volumeName === volume.metadata.name);
    if (volume.spec?.claimRef?.namespace === namespace && !isRetained) report.addVolume(volume, allowed, manifest);
  }
  for (const line of report.lines()) reporter.step(line);

  if (errors.length > 0)
    throw new ConfigError(`the restore is incomplete; correct these errors and run it again:\n  ${errors.join('\n  ')}`);
  const created = [...outcomes.values()].filter((outcome) => outcome === 'created').length;
  const kept = `${outcomes.size - created} existing ones keep their content`;
  reporter.step(
    created === 0
      ? `No object of namespace ${namespace} was missing, so none was created; the ${kept}`
      : `Restored namespace ${namespace}: ${created} objects created, ${kept}. Created objects have new UIDs and no old status`,
  );
}

/** What remained of a namespace during its deletion can be restored only into one that the user has created for it. */
async function requireNamespace({ client, namespace, copy }: Restore): Promise<void> {
  if (copy !== undefined)
    throw new ConfigError(`namespace "${namespace}" was being deleted during this backup, so ${earlierBackupAdvice}`);
  if ((await client.resource(resourceTypes.namespaces).get(namespace).catch(ignoreNotFound)) !== undefined) return;
  throw new ConfigError(
    `namespace "${namespace}" was being deleted during this backup, so ${earlierBackupAdvice}. To restore what was left of it, create the namespace first`,
  );
}

/** The Namespace with its objects, all PersistentVolumes by name, and the Namespace kube-system. */
async function readSaved({ directory, namespace, reporter }: Restore) {
  const ofGateway: Persisted[] = [];
  const objects: Persisted[] = [];
  const volumes = new Map<string, PersistentVolume>();
  let kubeSystem: Persisted | undefined;
  for await (const object of readJsonLines<Persisted>(join(directory, sections.objects))) {
    const { kind, metadata } = object;
    if (metadata.namespace === undefined && kind === 'Namespace' && metadata.name === 'kube-system') kubeSystem = object;
    if (tellsGatewaySource(object)) ofGateway.push(object);
    if (metadata.namespace === undefined && kind === 'PersistentVolume') volumes.set(metadata.name, object as PersistentVolume);
    else if ((metadata.namespace ?? metadata.name) === namespace && !isImageCatalog(object)) objects.push(object);
  }
  return { objects: withSavedGatewaySource(objects, ofGateway, reporter), volumes, kubeSystem };
}

function chooseObjects(
  { namespace, notes }: Restore,
  objects: readonly Persisted[],
  report: NamespaceReport,
): readonly Persisted[] {
  const isReplicated = ({ kind, metadata }: Persisted) =>
    kind === 'PersistentVolumeClaim' &&
    replicatedVolumes(notes).some(({ claim }) => claim?.namespace === namespace && claim.name === metadata.name);
  const replicated = objects.filter(isReplicated);
  for (const claim of replicated) report.leaveOut(claim, 'their StatefulSets create them empty');

  const others = objects.filter((object) => !replicated.includes(object));
  return objectsToRestore(others, (object, reason) => report.leaveOut(object, reason));
}

/** @returns `all` that may have been withdrawn, and with `restoresAccess` also those divided into two groups */
async function accessToRestore(
  { client, namespace, restoresAccess }: Restore,
  items: readonly RestoreItem[],
  report: NamespaceReport,
): Promise<Record<'all' | 'ofUsers' | 'others', readonly RestoreItem[]>> {
  const bindings = await client.resource(resourceTypes.roleBindings).list({ namespace });
  const all = withdrawnAccess(items, namespace, bindings.items);
  if (restoresAccess) {
    const ofUsers = all.filter(({ saved }) => userGrantOf(saved) !== undefined);
    return { all, ofUsers, others: all.filter((item) => !ofUsers.includes(item)) };
  }

  for (const { saved } of all) report.leaveOut(saved, 'the access may have been withdrawn; --restore-access creates them');
  return { all, ofUsers: [], others: [] };
}
