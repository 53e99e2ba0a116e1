/** Decides which of an application's objects may be removed, when they have left its files or a way back does not have them. */

import { isUnwrittenFileClaim, type KubernetesObject, type ResourceNames, resourceTypes } from '@flotilla/api';
import {
  annotationOf,
  entryOf,
  findSame,
  holdsData,
  holdsOtherObjects,
  isConfiguration,
  isCustom,
  isEntrance,
  isJob,
  type Kept,
  kindOf,
  type Live,
  listAt,
  listLive,
  type Named,
  nameIn,
  podSpecOf,
  type Session,
  textAt,
} from '@flotilla/records';
import { jobState } from '../wait/readiness.ts';
import { isClaimOf, writableClaimsOf } from './claims.ts';
import { referencesOf } from './references.ts';

export interface Protected extends Live, Kept {
  /** Completes "stays, because". */
  readonly reason: string;
}

export interface Leftovers {
  /** In the order of their removal: what takes requests goes first. */
  readonly removable: readonly Live[];
  /** Includes the claims that a removable StatefulSet has made. */
  readonly protected: readonly Protected[];
}

type Candidate = Live & { readonly isNeededByClaim?: boolean };
type Reader = Named & { readonly object: KubernetesObject };

const readerTypes: readonly ResourceNames[] = [
  resourceTypes.deployments,
  resourceTypes.statefulSets,
  resourceTypes.daemonSets,
  resourceTypes.cronJobs,
  resourceTypes.jobs,
  resourceTypes.pods,
  resourceTypes.ingresses,
];

/**
 * @param wanted the objects that will be in place, which take the place of their live versions
 * @param removesData protects only configuration that something else reads
 */
export async function sortLeftovers(
  session: Session,
  candidates: readonly Candidate[],
  wanted: readonly Reader[],
  removesData = false,
): Promise<Leftovers> {
  const kept: Protected[] = [];
  const keep = (object: Live, reason: string, isNeededByClaim = false) => kept.push({ ...object, reason, isNeededByClaim });
  const remaining = () => candidates.filter((candidate) => findSame(kept, candidate) === undefined);

  if (!removesData) {
    for (const candidate of candidates) {
      const reason = await dataReason(session, candidate);
      if (reason !== undefined) keep(candidate, reason);
    }
    const users = remaining().filter((candidate) => writableClaimsOf(candidate, candidate.live).length > 0);
    for (const candidate of remaining().filter(isConfiguration)) {
      const isNeeded = candidate.isNeededByClaim || users.some((user) => reads({ ...user, object: user.live }, candidate));
      if (isNeeded) keep(candidate, 'the data of a claim may need it', true);
    }
  }

  const readable = remaining().filter((candidate) => isConfiguration(candidate) || kindOf(candidate) === 'ServiceAccount');
  for (const namespace of new Set(readable.map((candidate) => candidate.namespace))) {
    const readers = await readersIn(session, namespace, wanted, remaining());
    for (const candidate of readable.filter((one) => one.namespace === namespace)) {
      const reader = readers?.find((one) => reads(one, candidate));
      if (readers === undefined) keep(candidate, 'you may not list what could still read it');
      else if (reader !== undefined) keep(candidate, `${nameIn(session.home, reader)} still reads it`);
    }
  }

  const removable = [...remaining()];
  for (const claim of await claimsMadeBy(session, remaining())) {
    if (findSame(candidates, claim) !== undefined) continue;
    if (removesData) removable.push(claim);
    else keep(claim, 'it holds data');
  }
  // These would go with their owners, so the plan must name them.
  for (const owner of removesData ? remaining() : [])
    for (const claim of (await claimsOwnedBy(session, owner)) ?? [])
      if (findSame(removable, claim) === undefined) removable.push(claim);
  return { removable: removable.sort((a, b) => removalRank(a) - removalRank(b)), protected: kept };
}

/** Whether it is the claim of a mounted file that no service has written, which therefore holds no data. */
export function isUnwrittenFile(object: Live): boolean {
  const spec = { volumeName: textAt(object.live, 'spec', 'volumeName') ?? '' };
  return kindOf(object) === 'PersistentVolumeClaim' && isUnwrittenFileClaim({ metadata: object.live.metadata, spec });
}

export function keptNames(objects: readonly Kept[]): readonly Kept[] {
  return objects.map((object) => {
    const { content: _, ...named } = entryOf(object, 'absent');
    return { ...named, isNeededByClaim: object.isNeededByClaim };
  });
}

function removalRank(named: Live): number {
  if (isEntrance(named)) return 0;
  // An operator must still run when its resources are deleted.
  if (isCustom(named)) return 1;
  if (podSpecOf(named, named.live) !== undefined) return 2;
  if (holdsOtherObjects(named) || kindOf(named) === 'PersistentVolume') return 4;
  return 3;
}

async function dataReason(session: Session, candidate: Live): Promise<string | undefined> {
  if (isUnwrittenFile(candidate)) return 'a rollback may need it';
  if (holdsData(candidate)) return 'it holds data';
  if (holdsOtherObjects(candidate)) return 'deleting it would delete other objects';

  const claims = await claimsOwnedBy(session, candidate);
  if (claims === undefined) return 'you may not list the claims that it could own';
  return claims[0] && `it owns ${nameIn(session.home, claims[0])}`;
}

/** @returns undefined if the user may not list them */
async function claimsOwnedBy(session: Session, candidate: Live): Promise<readonly Live[] | undefined> {
  if (!isCustom(candidate) && kindOf(candidate) !== 'StatefulSet.apps') return [];

  const lists = [resourceTypes.persistentVolumeClaims, resourceTypes.statefulSets].map((type) =>
    listLive(session, type, candidate.namespace),
  );
  const [claims, sets] = await Promise.all(lists);
  if (claims === undefined || sets === undefined) return undefined;

  const isOwned = ({ live }: Live) =>
    live.metadata.ownerReferences?.some(({ uid }) => uid === candidate.live.metadata.uid) === true;
  // An operator may delete the claims of its StatefulSet without being their owner.
  const ownSets = sets.filter(isOwned);
  const isOfOwnSet = (claim: Live) => ownSets.some((set) => set.namespace === claim.namespace && isClaimOf(set.live, claim.name));
  return claims.filter((claim) => isOwned(claim) || isOfOwnSet(claim));
}

async function claimsMadeBy(session: Session, objects: readonly Live[]): Promise<readonly Live[]> {
  const made: Live[] = [];
  for (const set of objects.filter((object) => listAt(object.live, 'spec', 'volumeClaimTemplates').length > 0)) {
    const claims = (await listLive(session, resourceTypes.persistentVolumeClaims, set.namespace)) ?? [];
    made.push(...claims.filter((claim) => isClaimOf(set.live, claim.name)));
  }
  return made;
}

/** @returns undefined if the user may not list them all */
async function readersIn(
  session: Session,
  namespace: string | undefined,
  wanted: readonly Reader[],
  leaving: readonly Named[],
): Promise<readonly Reader[] | undefined> {
  const lists = await Promise.all(readerTypes.map((type) => listLive(session, type, namespace)));
  if (lists.includes(undefined)) return undefined;

  const others = lists
    .flatMap((list) => list ?? [])
    .filter((object) => {
      const isOwnedPod = kindOf(object) === 'Pod' && (object.live.metadata.ownerReferences ?? []).length > 0;
      const hasEnded = isJob(object) && ['succeeded', 'failed'].includes(jobState(object.live as never)); // the kind was checked
      return !isOwnedPod && !hasEnded && findSame([...wanted, ...leaving], object) === undefined;
    });
  return [...wanted, ...others.map((object) => ({ ...object, object: object.live }))];
}

export function reads(reader: Reader, { type: { kind }, name, namespace }: Named): boolean {
  if (reader.namespace !== namespace) return false;

  const spec = podSpecOf(reader, reader.object);
  if (kind === 'ServiceAccount') return textAt(spec, 'serviceAccountName') === name;

  const secrets = [
    ...listAt(spec ?? reader.object, 'imagePullSecrets').map((entry) => textAt(entry, 'name')),
    ...listAt(reader.object, 'spec', 'tls').map((entry) => textAt(entry, 'secretName')),
    ...['auth-secret', 'auth-tls-secret'].map((key) =>
      annotationOf(reader.object, `nginx.ingress.kubernetes.io/${key}`)?.replace(`${namespace}/`, ''),
    ),
  ];
  if (kind === 'Secret' && secrets.includes(name)) return true;
  return referencesOf(spec).some((reference) => reference.kind === kind && reference.name === name);
}
