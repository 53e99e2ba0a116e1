/** Creates the claims that start with data or directories of this machine, and sends the owner's edits into those that exist. */

import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import {
  composeFileNames,
  ignoreNotFound,
  isFileClaim,
  isUnwrittenFileClaim,
  type KubernetesObject,
  type PodSpec,
  type ResourceNames,
  resourceTypes,
} from '@flotilla/api';
import { ConfigError, errorMessage, mebibytesText, NotYet, ProgressDeadline, waitFor } from '@flotilla/base';
import { execInPod } from '@flotilla/client';
import { type SessionOptions, unfinishedCopyAnnotation } from '@flotilla/deploy';
import { tarEnd } from '@flotilla/images';
import { withProgress } from '@flotilla/process';
import { type Application, ignoreForbidden } from '@flotilla/records';
import { workloadSpecOf } from '@flotilla/release-images';
import type { DataCopy } from '../translate/data-directory.ts';
import { isFirstCopyOfData } from '../translate/data-directory.ts';
import { toLabel } from '../translate/names.ts';
import { createNamespace } from './create-namespace.ts';
import { archiveRoot, readData, refuseRunningSources, removeReaders } from './local-volumes.ts';
import { checkTally, overwriteScript, type Tally, tallyArchive, tallyListing, tallyText, unpackScript } from './tally-archive.ts';
import { tarOf } from './tar-of.ts';

/** On a claim: the time of the local edits up to which it has been sent them. */
export const sentAtAnnotation = 'flotilla.local/sent-at';

/** A service's own image may lack `tar`. Every node builds this one from its own programs. */
const copyImage = 'flotilla/hello';
const podName = 'flotilla-copy';
/** Ends the pod of a command that was killed. */
const podSecondsMax = 24 * 3_600;
const pollMs = 200;
const claimType: ResourceNames = resourceTypes.persistentVolumeClaims;

interface Copying extends Pick<SessionOptions, 'client' | 'signal' | 'timeoutMs' | 'print'> {
  readonly project: string;
  readonly namespace: string;
  readonly objects: readonly KubernetesObject[];
  readonly copies: readonly DataCopy[];
  readonly localImages: readonly string[];
  /** A time before the files of this machine were listed. */
  readonly listedMs: number;
}

/** Such a claim counts as missing, so no service starts on half of its data. */
export function isUnfinishedCopy({ metadata }: KubernetesObject): boolean {
  return metadata.annotations?.[unfinishedCopyAnnotation] !== undefined;
}

function applicationOf({ namespace, project }: Copying): Application {
  return { namespace, name: toLabel(project) };
}

/** Also deletes what an interrupted copy has left. */
export async function copyData(copying: Copying): Promise<void> {
  const { client, signal, namespace, objects, copies } = copying;
  const annotations = { [unfinishedCopyAnnotation]: applicationOf(copying).name };
  const pods = client.resource(resourceTypes.pods);
  // The pod exists for as long as Docker's container does.
  const leftPod = await pods.get(podName, { namespace, signal }).catch(ignoreNotFound).catch(ignoreForbidden);
  if (leftPod !== undefined || copies.some(({ selection }) => selection === undefined))
    await removeReaders(applicationOf(copying));
  if (leftPod !== undefined) await remove(copying, resourceTypes.pods, podName);

  const claims = objects.filter(({ kind }) => kind === claimType.kind);
  if (claims.length + copies.length === 0) return;

  const { items } = await client.resource(resourceTypes.persistentVolumeClaims).list({ namespace, signal });
  // A mounted file must not get its node from the pod that copies.
  const unwritten = items.filter(isUnwrittenFileClaim).map(({ metadata }) => metadata.name);
  const existing = new Set(items.filter((claim) => !isUnfinishedCopy(claim)).map(({ metadata }) => metadata.name));
  const isWanted = ({ metadata }: KubernetesObject) => claims.some((claim) => claim.metadata.name === metadata.name);
  for (const { metadata } of items.filter(isUnfinishedCopy).filter(isWanted)) await remove(copying, claimType, metadata.name);
  await refuseRunningSources(copying.project, copies.filter(isFirstCopyOfData), signal);
  if (copies.length > 0) await createNamespace(copying, namespace);

  const pending = new Set(copies.filter(({ claim, into }) => into !== undefined || !existing.has(claim)));
  for (const spec of objects.flatMap((object) => workloadSpecOf(object) ?? [])) {
    const own = (spec.volumes ?? []).flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []);
    const due = [...pending].filter(({ claim }) => own.includes(claim));
    if (due.length === 0) continue;
    for (const copy of due) pending.delete(copy);

    // The claims that get no copy must have the same node, which may in turn decide that of another service's copy.
    const missing = claims.filter(
      (claim) => own.includes(claim.metadata.name ?? '') && !existing.has(claim.metadata.name ?? '') && !isFileClaim(claim),
    );
    for (const claim of missing) {
      const created = await client
        .resource<KubernetesObject>(claimType)
        .create({ ...claim, metadata: { ...claim.metadata, annotations } }, { signal });
      existing.add(created.metadata.name);
    }
    const mounted = [...new Set(own)].filter((name) => existing.has(name) && !unwritten.includes(name));
    await copyInOnePod(copying, spec, mounted, due);
    for (const { name = '' } of missing.map(({ metadata }) => metadata))
      if (!due.some(({ claim }) => claim === name)) await annotate(copying, name, {});
  }
}

/** @param mounted all claims of the service that exist, so that the new ones get their node */
async function copyInOnePod(
  copying: Copying,
  service: PodSpec,
  mounted: readonly string[],
  due: readonly DataCopy[],
): Promise<void> {
  const { client, signal, namespace } = copying;
  const spec: PodSpec = {
    restartPolicy: 'Never',
    activeDeadlineSeconds: podSecondsMax,
    terminationGracePeriodSeconds: 0,
    automountServiceAccountToken: false,
    nodeSelector: { ...service.nodeSelector, [composeFileNames.nodeLabel]: 'true' },
    volumes: mounted.map((claimName) => ({ name: claimName, persistentVolumeClaim: { claimName } })),
    containers: [
      {
        name: 'tar',
        image: copyImage,
        imagePullPolicy: 'IfNotPresent',
        command: ['sleep', String(podSecondsMax)],
        volumeMounts: due.map((copy) => ({
          name: copy.claim,
          mountPath: `${directoryOf(copying, copy)}/${archiveRoot}`,
          ...(copy.into && { subPath: copy.into }),
        })),
      },
    ],
  };

  const application = applicationOf(copying);
  const metadata = { name: podName, namespace, annotations: { [unfinishedCopyAnnotation]: application.name } };
  await remove(copying, resourceTypes.pods, podName);
  try {
    await client.resource(resourceTypes.pods).create({ apiVersion: 'v1', kind: 'Pod', metadata, spec }, { signal });
    await untilRunning(copying);
    for (const copy of due) await copyOne(copying, copy);
  } finally {
    if (due.some(({ selection }) => selection === undefined)) await removeReaders(application);
    await client.resource(resourceTypes.pods).delete(podName, { namespace }).catch(ignoreNotFound);
  }
}

/** Several directories can share a claim. */
function directoryOf({ copies }: Copying, copy: DataCopy): string {
  return `/claims/${copies.indexOf(copy)}`;
}

async function copyOne(copying: Copying, copy: DataCopy): Promise<void> {
  const { signal, listedMs, print } = copying;
  const { claim, from, into } = copy;
  const sent = { files: 0, bytes: 0 };
  const unpacking = unpack(copying, copy, tallyArchive(archiveOf(copying, copy), sent), sent);
  await withProgress(() => `Copying ${from}: ${mebibytesText(sent.bytes)}`, unpacking).catch((error: unknown) => {
    signal.throwIfAborted();
    throw new ConfigError(
      `failed to copy ${from} into the claim ${claim}: ${errorMessage(error)}. Repeat the command to start again`,
    );
  });

  // The time is that of one directory, so a claim that several share keeps its own.
  await annotate(copying, claim, into ? {} : { [sentAtAnnotation]: new Date(listedMs).toISOString() });
  if (into !== undefined) print(`persistentvolumeclaim/${claim} has the edits of ${from}: ${tallyText(sent)}`);
  else if (isFirstCopyOfData(copy)) print(`persistentvolumeclaim/${claim} has the data of ${from}: ${tallyText(sent)}`);
}

/** Also marks the claim as complete. */
async function annotate(
  { client, signal, namespace }: Copying,
  claim: string,
  added: Readonly<Record<string, string>>,
): Promise<void> {
  const annotations = { ...added, [unfinishedCopyAnnotation]: null };
  await client.resource(claimType).patch(claim, { metadata: { annotations } }, { namespace, signal, type: 'merge' });
}

async function* archiveOf(copying: Copying, { from, selection }: DataCopy): AsyncGenerator<Buffer> {
  if (selection !== undefined) {
    yield* tarOf(selection, archiveRoot);
    yield tarEnd;
    return;
  }

  const [image] = copying.localImages;
  if (image === undefined) throw new Error("Docker needs one of the project's images to read its data; run docker compose pull");
  yield* readData(from, image, applicationOf(copying), copying.signal);
}

/** @throws Error if tar fails, or if a new claim then differs from the archive in its files or bytes */
async function unpack(copying: Copying, copy: DataCopy, archive: AsyncIterable<Buffer>, sent: Tally): Promise<void> {
  const { client, signal, namespace } = copying;
  const [stdin, stdout, stderr] = [Readable.from(archive), new PassThrough(), new PassThrough()];
  const printed = Promise.all([tallyListing(stdout), text(stderr)]);
  const isNew = copy.into === undefined;
  const command = ['sh', '-ec', isNew ? unpackScript : overwriteScript, directoryOf(copying, copy), archiveRoot];
  try {
    const exitCode = await execInPod(client, { namespace, pod: podName }, command, { stdin, stdout, stderr, signal });
    for (const stream of [stdout, stderr]) stream.end();
    const [found, errors] = await printed;
    if (exitCode !== 0) throw new Error(errors.trim() || `tar exited with ${exitCode}`);
    if (isNew) checkTally(sent, found);
  } finally {
    stdin.destroy();
  }
}

async function untilRunning(copying: Copying): Promise<void> {
  const { client, signal, namespace } = copying;
  const what = 'the pod that copies the data';
  await poll(copying, what, async () => {
    const { status } = await client.resource(resourceTypes.pods).get(podName, { namespace, signal });
    if (status?.phase === 'Running') return undefined;

    const { message = '' } = status?.containerStatuses?.[0]?.state?.waiting ?? {};
    const cause = message || status?.conditions?.find((condition) => condition.status !== 'True')?.message;
    return new NotYet(cause && `${what}: ${cause}`);
  });
}

async function remove(copying: Copying, type: ResourceNames, name: string): Promise<void> {
  const { client, signal, namespace } = copying;
  await client.resource(type).delete(name, { namespace, signal }).catch(ignoreNotFound);
  await poll(copying, `the deletion of ${type.kind.toLowerCase()}/${name}`, async () => {
    const left = await client.resource(type).get(name, { namespace, signal }).catch(ignoreNotFound);
    return left && new NotYet();
  });
}

function poll(
  { client: { clock }, signal, timeoutMs }: Copying,
  what: string,
  attempt: () => Promise<unknown>,
): Promise<unknown> {
  const deadline = new ProgressDeadline(clock, timeoutMs, timeoutMs);
  return waitFor(what, attempt, { clock, signal, deadline, delayMs: pollMs });
}
