import { resourceTypes } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import {
  type Live,
  type Named,
  nameIn,
  podSpecOf,
  readAll,
  readLive,
  type Session,
  whereApplicationsAre,
} from '@flotilla/records';
import { referencesOf } from './plan/references.ts';
import type { SessionOptions } from './run/with-session.ts';

const types = [resourceTypes.deployments, resourceTypes.statefulSets, resourceTypes.daemonSets];

export interface NamedWorkload extends Named {
  readonly namespace: string;
  readonly revision: string | undefined;
}

/**
 * @param list such as `deployment/web@7d9c5b,other-namespace/statefulset/db`
 * @throws ConfigError
 */
export function parseWorkloads(
  options: SessionOptions,
  flag: '--rollback' | '--restart',
  list: string,
): readonly NamedWorkload[] {
  return list.split(',').map((text) => {
    const [, namespace, kind, name, revision] = /^(?:([^/@]+)\/)?([^/@]+)\/([^/@]+)(?:@([^/@]+))?$/.exec(text) ?? [];
    const type = types.find((candidate) => candidate.kind.toLowerCase() === kind);
    if (type === undefined || name === undefined || (flag === '--restart' && revision !== undefined)) {
      const form = flag === '--rollback' ? "a release's number, or KIND/NAME[@REVISION]" : 'KIND/NAME';
      throw new ConfigError(`${flag}: want ${form}, where KIND is deployment, statefulset or daemonset, not "${text}"`);
    }
    return { type, name, namespace: namespace ?? options.namespace ?? options.client.defaultNamespace, revision };
  });
}

/** @throws ConfigError if one does not exist */
export async function readWorkloads(
  session: Session,
  workloads: readonly NamedWorkload[],
): Promise<readonly (NamedWorkload & Live)[]> {
  const read = [];
  for (const workload of workloads) {
    const live = await readLive(session, workload);
    if (live === undefined) {
      const where = await whereApplicationsAre(session, workload.namespace);
      throw new ConfigError(`${nameIn(session.home, workload)} does not exist in namespace ${workload.namespace}${where}`);
    }
    read.push({ ...workload, live });
  }
  return read;
}

/** Gives the redactor the Secrets that the pods of these workloads read, because a failure quotes their logs. */
export async function redactSecretsOf(session: Session, workloads: readonly Live[]): Promise<void> {
  for (const workload of workloads) {
    const { name, namespace, live } = workload;
    session.redactor.addName(name);
    session.redactor.addName(namespace ?? '');

    const references = referencesOf(podSpecOf(workload, live)).filter(({ kind }) => kind === 'Secret');
    const secrets = references.map((secret) => ({ type: resourceTypes.secrets, name: secret.name, namespace }));
    for (const secret of await readAll(session, secrets)) session.redactor.addSecret(secret.live);
  }
}
