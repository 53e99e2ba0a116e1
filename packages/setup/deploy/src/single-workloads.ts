import { equalJson, ignoreNotFound, isReady, isRecord, jsonText, type Persisted, readJson, resourceTypes } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import { lastAppliedAnnotation } from '@flotilla/cluster';
import { annotationOf, countAt, fieldAt, type Named, nameIn, podSpecOf, withField } from './objects.js';
import { referencesOf } from './plan/references.js';
import { causeLines } from './run/failure.js';
import { type SessionOptions, withSession } from './run/with-session.js';
import { waitForObject } from './run/write.js';
import { ignoreForbidden, readLive, type Session } from './session.js';
import { NotReadyError } from './wait/problems.js';
import { isObserved } from './wait/readiness.js';
import { isOfRevision, isOwnedBy, listRevisions, listSelected } from './wait/revisions.js';
import { type Awaited, waitUntilReady } from './wait/wait.js';

const types = [resourceTypes.deployments, resourceTypes.statefulSets, resourceTypes.daemonSets];

interface Request extends Named {
  readonly revision: string | undefined;
}

type Edit = (session: Session, request: Request, live: Persisted) => Promise<readonly unknown[]>;

/**
 * Gives workloads the pod templates of earlier revisions, and waits for them.
 * @param list such as `deployment/web@7d9c5b,other-namespace/statefulset/db@5f6d8c`
 */
export function rollBack(options: SessionOptions, list: string): Promise<boolean> {
  return editWorkloads(options, parseRequests(options, '--rollback', list), 'roll back', rollbackPatch);
}

/** Replaces the pods of workloads, as `kubectl rollout restart` does, and waits for them. */
export function restart(options: SessionOptions, list: string): Promise<boolean> {
  return editWorkloads(options, parseRequests(options, '--restart', list), 'restart', async ({ client }, _, live) => {
    const path = ['metadata', 'annotations', 'kubectl.kubernetes.io/restartedAt'];
    const value = withField(fieldAt(live, 'spec', 'template'), path, new Date(client.clock.wallMs()).toISOString());
    return [{ op: 'replace', path: '/spec/template', value }];
  });
}

function parseRequests(options: SessionOptions, flag: '--rollback' | '--restart', list: string): readonly Request[] {
  return list.split(',').map((text) => {
    const [, namespace, kind, name, revision] = /^(?:([^/@]+)\/)?([^/@]+)\/([^/@]+)(?:@([^/@]+))?$/.exec(text) ?? [];
    const type = types.find((candidate) => candidate.kind.toLowerCase() === kind);
    if (type === undefined || name === undefined || (flag === '--restart' && revision !== undefined)) {
      const form = flag === '--rollback' ? 'KIND/NAME[@REVISION]' : 'KIND/NAME';
      throw new ConfigError(`${flag}: want ${form}, where KIND is deployment, statefulset or daemonset, not "${text}"`);
    }
    return { type, name, namespace: namespace ?? options.namespace ?? options.client.defaultNamespace, revision };
  });
}

function editWorkloads(options: SessionOptions, requests: readonly Request[], verb: string, edit: Edit): Promise<boolean> {
  const namespaces = requests.flatMap(({ namespace }) => namespace ?? []);
  return withSession(options, namespaces, async (session) => {
    const { client, signal, home } = session;
    const planned = [];
    for (const request of requests) {
      const live = await readLive(session, request);
      if (live === undefined) throw new ConfigError(`${nameIn(home, request)} does not exist in namespace ${request.namespace}`);
      planned.push({ request, live, patch: await edit(session, request, live) });
    }

    const changing = planned.filter(({ patch }) => patch.length > 0);
    session.print(changing.length === 0 ? `Nothing to change in namespace ${home}.` : `Plan for namespace ${home}:`);
    for (const { request } of changing) session.print(`  ${verb}  ${nameIn(home, request)}`);
    for (const subject of session.unlocked) session.print(`Not checked: ${subject}`);
    if (options.isDryRun) return true;

    const subjects: Awaited[] = [];
    for (const { request, live, patch } of planned) {
      const { type, name, namespace } = request;
      const hasNewPods = patch.length > 0;
      const stored = hasNewPods ? await client.resource(type).patch(name, patch, { type: 'json', namespace, signal }) : live;
      for (const version of new Set([live, stored])) await redactSecretsOf(session, request, version);
      subjects.push({ ...request, object: stored, stored, hasNewPods });
    }

    try {
      if (changing.length > 0) session.print('');
      for (const subject of subjects) await deleteBlockingPods(session, subject);
      await waitUntilReady(session, subjects, changing.length > 0);
      return true;
    } catch (error) {
      if (!(error instanceof NotReadyError)) throw error;
      options.printError(`\n${causeLines(session, error).join('\n')}`);
      return false;
    }
  });
}

/** Gives the redactor the Secrets that a workload's pods read, because a failure quotes their logs. */
async function redactSecretsOf(session: Session, named: Named, workload: Persisted): Promise<void> {
  session.redactor.addName(named.name);
  session.redactor.addName(named.namespace ?? '');

  const secrets = referencesOf(podSpecOf(named, workload)).filter(({ kind }) => kind === 'Secret');
  for (const name of new Set(secrets.map((secret) => secret.name))) {
    const secret = { type: resourceTypes.secrets, name, namespace: named.namespace };
    session.redactor.addSecret(await readLive(session, secret).catch(ignoreForbidden));
  }
}

async function rollbackPatch(session: Session, request: Request, live: Persisted): Promise<readonly unknown[]> {
  const name = nameIn(session.home, request);
  const revisions = await listRevisions(session, request, live);
  if (revisions === undefined) throw new ConfigError(`you may not list the revisions of ${name}`);

  const revision = request.revision === undefined ? revisions.at(-2) : revisions.find(({ id }) => id === request.revision);
  if (revision === undefined) {
    const missing = request.revision === undefined ? 'earlier revision' : `revision ${request.revision}`;
    throw new ConfigError(`${name} has no ${missing}; deploy the earlier files instead`);
  }

  if (equalJson(revision.template, fieldAt(live, 'spec', 'template'))) return [];
  const patch = [{ op: 'replace', path: '/spec/template', value: revision.template as unknown }];

  // Update the last-applied annotation too, because the next apply removes only what it lists. Otherwise that apply would
  // keep a variable that only the earlier template has.
  const applied = readJson(annotationOf(live, lastAppliedAnnotation) ?? '').value;
  if (isRecord(applied)) {
    const path = `/metadata/annotations/${lastAppliedAnnotation.replace('/', '~1')}`;
    patch.push({ op: 'replace', path, value: jsonText(withField(applied, ['spec', 'template'], revision.template)) });
  }
  return patch;
}

/**
 * Deletes a StatefulSet's unready pods of other revisions. Its controller replaces no pod while one is unready, not even
 * that pod, so it could not leave a broken revision otherwise.
 */
async function deleteBlockingPods(session: Session, set: Awaited): Promise<void> {
  if (set.type !== resourceTypes.statefulSets) return;
  await waitForObject(session, set, 'to be seen by its controller', (live) => live === undefined || isObserved(live));

  const current = (await listRevisions(session, set, set.stored))?.at(-1);
  const pods = (await listSelected(session, resourceTypes.pods, set.stored)) ?? [];
  const own = pods.filter((pod) => isOwnedBy(pod, set.stored.metadata.uid) && pod.metadata.deletionTimestamp === undefined);
  const partition = countAt(set.stored, 'spec', 'updateStrategy', 'rollingUpdate', 'partition');
  const firstUpdated = countAt(set.stored, 'spec', 'ordinals', 'start') + partition;

  for (const pod of own) {
    if (current === undefined || isReady(pod) || isOfRevision(pod, current.id)) continue;
    const { name, namespace, uid } = pod.metadata;
    // A pod below the partition would come back with the revision that it has.
    const ordinal = Number(name.split('-').at(-1));
    if (ordinal < firstUpdated) continue;

    const options = { namespace, preconditions: { uid }, signal: session.signal };
    await session.client.resource(resourceTypes.pods).delete(name, options).catch(ignoreNotFound);
    session.print(`pod/${name} deleted, because it was not ready and blocked the rollout`);
  }
}
