import {
  claimNamesOf,
  isUnwrittenFileClaim,
  type Persisted,
  type PersistentVolumeClaim,
  type Pod,
  podIsTerminal,
  resourceTypes,
  type StorageClass,
  storageClassOf,
} from '@flotilla/api';
import { type Analysis, type Finding, finding } from '../finding.ts';
import { controllerGraceSeconds } from '../limits.ts';
import { kubectl, listText } from '../text.ts';
import { eventTime, isRecent, lastWarning, namesOf, secondsSince, type View } from '../view.ts';
import { claimSizeProblems } from './claim-size.ts';
import { formerVolume, heldVolume } from './held-volume.ts';
import { lastCompleteBackup, restoreCommand } from './restore-advice.ts';

type Claim = Persisted<PersistentVolumeClaim>;
type Cause = Parameters<typeof finding>[1];

export function analyseClaim(view: View, claim: Claim): Analysis {
  const { metadata, spec, status } = claim;
  const findings = [...claimProblems(view, claim), ...claimSizeProblems(view, claim)];
  const users = usersOf(view, claim, (pod) => !podIsTerminal(pod));
  let state = users.length === 0 ? 'is Pending, and no pod uses it yet' : `is Pending, for pod ${listText(users)}`;
  if (isUnwrittenFileClaim(claim)) state = 'is for a mounted file, and needs no volume until a service writes to that';
  if (status?.phase === 'Bound') state = `is bound to volume ${spec.volumeName}`;
  if (status?.phase === 'Lost') state = 'is Lost';
  return { summary: `PersistentVolumeClaim ${metadata.name} ${state}.`, findings };
}

function usersOf(view: View, { metadata }: Claim, counts: (pod: Persisted<Pod>) => boolean): readonly string[] {
  return (view.list(resourceTypes.pods, metadata.namespace) ?? [])
    .filter((pod) => counts(pod) && claimNamesOf(pod).includes(metadata.name))
    .map((pod) => pod.metadata.name);
}

export function claimProblems(view: View, claim: Claim): readonly Finding[] {
  const cause = causeOf(view, claim);
  return cause === undefined ? [] : [finding(claim, cause)];
}

function causeOf(view: View, claim: Claim): Cause | undefined {
  const { metadata, spec, status } = claim;
  if (metadata.deletionTimestamp !== undefined) return blockedDeletion(view, claim);
  if (status?.phase === 'Bound') return undefined;
  if (status?.phase === 'Lost') return lostVolume(claim);
  if (spec.volumeName) return unboundVolume(view, claim, spec.volumeName);

  const className = storageClassOf(claim);
  const storageClass = className === '' ? null : view.get(resourceTypes.storageClasses, undefined, className);
  const classes = `StorageClasses: ${listText(namesOf(view, resourceTypes.storageClasses))}`;
  const isStatic = storageClass === null || storageClass?.provisioner === 'kubernetes.io/no-provisioner';
  const former = isStatic ? formerVolume(view, claim) : undefined;
  if (former !== undefined) return former;

  if (storageClass === null) return missingClass(claim, className, classes);
  return failedProvisioning(view, claim, storageClass) ?? silentProvisioner(view, claim, storageClass, classes);
}

/** A claim that names its volume needs neither a StorageClass nor a provisioner, and a new claim would lack the volume's data. */
function unboundVolume(view: View, claim: Claim, volumeName: string): Cause | undefined {
  const volume = view.get(resourceTypes.persistentVolumes, undefined, volumeName);
  if (volume === null) return missingVolume(view, claim);
  const held = volume && heldVolume(claim, volume);
  if (held !== undefined) return held;

  const warning = lastWarning(view, claim);
  if (warning === undefined) return undefined;
  return {
    reason: warning.reason ?? 'FailedBinding',
    cause: `PersistentVolumeClaim ${claim.metadata.name} does not get volume ${volumeName}: ${warning.message}`,
    evidence: [`Requested: ${requestText(claim)}`],
    fix: "Make the volume and the claim agree in size, access modes and StorageClass, and check the volume's claimRef.",
    command: kubectl(undefined, 'describe', 'persistentvolume', volumeName),
  };
}

function blockedDeletion(view: View, claim: Claim): Cause | undefined {
  const { name, namespace, deletionTimestamp } = claim.metadata;
  // Every scheduled pod that uses the claim blocks its deletion, even a finished pod.
  const users = usersOf(view, claim, ({ spec }) => Boolean(spec.nodeName));
  if (users.length === 0) return undefined;

  const volume = claim.spec.volumeName ? view.get(resourceTypes.persistentVolumes, undefined, claim.spec.volumeName) : null;
  const isKept = volume === null || volume?.spec?.persistentVolumeReclaimPolicy === 'Retain';
  const keep = `To keep the data, first set persistentVolumeReclaimPolicy to Retain on PersistentVolume ${claim.spec.volumeName}.`;
  return {
    reason: 'ClaimInUse',
    isNormal: isRecent(view, deletionTimestamp),
    cause: `PersistentVolumeClaim ${name} cannot be deleted while pod ${listText(users)} uses it`,
    fix: isKept ? 'Delete the pod first.' : `Deleting the pod also deletes the claim and its data. ${keep}`,
    command: kubectl(namespace, 'delete', 'pod', ...users),
  };
}

function lostVolume({ metadata, spec }: Claim): Cause {
  return {
    reason: 'ClaimLost',
    cause: `PersistentVolumeClaim ${metadata.name} has lost its volume ${spec.volumeName}`,
    fix: 'If the data still exists, recreate the PersistentVolume. Otherwise delete the claim and its workload, and restore them from a backup.',
    command: restoreCommand(metadata.namespace),
  };
}

function missingVolume(view: View, { metadata, spec }: Claim): Cause {
  const last = lastCompleteBackup(view);
  return {
    reason: 'MissingVolume',
    cause: `PersistentVolumeClaim ${metadata.name} waits for volume ${spec.volumeName}, which does not exist`,
    evidence: ['A restore from a partial backup leaves such a claim.', last && `Last complete backup: ${last}`],
    fix: 'Keep the claim, and restore the namespace from a backup that has the volume, which "flotilla backup list" shows. Or create that PersistentVolume.',
    command: restoreCommand(metadata.namespace),
  };
}

function missingClass(claim: Claim, className: string, classes: string): Cause {
  const { name } = claim.metadata;
  return {
    reason: className === '' ? 'NoMatchingVolume' : 'MissingStorageClass',
    cause:
      className === ''
        ? `PersistentVolumeClaim ${name} has no StorageClass, and no PersistentVolume matches it (${requestText(claim)})`
        : `StorageClass "${className}" of PersistentVolumeClaim ${name} does not exist`,
    evidence: [classes],
    fix: 'Recreate the claim with an existing storageClassName, or create a PersistentVolume that matches it.',
  };
}

function failedProvisioning(view: View, claim: Claim, storageClass: StorageClass | undefined): Cause | undefined {
  const warning = lastWarning(view, claim);
  if (warning === undefined) return undefined;
  // A warning from before the StorageClass existed is outdated.
  if (Date.parse(eventTime(warning)) < Date.parse(storageClass?.metadata.creationTimestamp ?? '')) return undefined;

  const cause = `PersistentVolumeClaim ${claim.metadata.name} gets no volume: ${warning.message}`;
  const fix = /access ?mode|volume ?mode|block|size|capacity|too small|selector|data ?source/i.test(warning.message ?? '')
    ? 'Recreate the claim with a size and access mode that its StorageClass supports.'
    : 'Correct the error, which the provisioner or its storage reports. It is retried automatically.';
  return { reason: warning.reason ?? 'ProvisioningFailed', cause, evidence: [`Requested: ${requestText(claim)}`], fix };
}

function silentProvisioner(view: View, claim: Claim, storageClass: StorageClass | undefined, classes: string): Cause | undefined {
  const { name, annotations, creationTimestamp } = claim.metadata;
  const isDue =
    storageClass?.volumeBindingMode !== 'WaitForFirstConsumer' ||
    annotations?.['volume.kubernetes.io/selected-node'] !== undefined;
  if (storageClass === undefined || !isDue || secondsSince(view, creationTimestamp) < controllerGraceSeconds) return undefined;

  return {
    reason: 'NoProvisioner',
    isNormal: isRecent(view, creationTimestamp),
    cause: `Provisioner "${storageClass.provisioner}" has not created a volume for PersistentVolumeClaim ${name}`,
    evidence: [classes],
    fix: 'Install or start that provisioner, or use another StorageClass.',
  };
}

function requestText({ spec }: Claim): string {
  return `${spec.resources?.requests?.['storage']}, ${listText(spec.accessModes ?? [])}`;
}
