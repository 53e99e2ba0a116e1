/** Finds the Secrets and ConfigMaps that `--set` means, and works out their new versions. */

import { randomBytes } from 'node:crypto';
import { composeNames, type KubernetesObject, type ResourceNames, resourceTypes } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import { lastAppliedAnnotation, withLastApplied } from '@flotilla/cluster';
import {
  annotationOf,
  containersOf,
  identityOf,
  kindOf,
  type Live,
  listAt,
  podSpecOf,
  readLive,
  recordAt,
  type Session,
  shortName,
  textAt,
  whereApplicationsAre,
  withAnnotation,
  withField,
} from '@flotilla/records';
import { checksumKeyAnnotation } from '../plan/checksums.ts';
import { dataOf } from '../plan/set-keys.ts';
import { setKeysAnnotation, setKeysOf } from '../record/set-marks.ts';
import { lastAppliedOf, snapshotOf } from '../record/snapshot.ts';
import type { Assignment } from './assignments.ts';

/** A Secret or ConfigMap with its new values, in their stored form. Undefined removes a key. */
export interface Edit extends Live {
  readonly values: ReadonlyMap<string, string | undefined>;
}

/** @throws ConfigError, or StatusError if the user may not read an object */
export async function readEdits(session: Session, assignments: readonly Assignment[]): Promise<readonly Edit[]> {
  const edits = new Map<string, Edit>();
  for (const assignment of assignments) {
    const { key, value } = assignment;
    const object = await findConfiguration(session, assignment);
    const values = new Map(edits.get(identityOf(object))?.values);
    if (values.has(key)) throw new ConfigError(`the key ${key} of ${shortName(object)} is given twice; keep one`);

    // A key that was unset before is accepted, so that the command can be repeated.
    const isKnown = dataOf(object.live).has(key) || setKeysOf(object.live).includes(key);
    if (value === undefined && !isKnown) {
      const keys = [...dataOf(object.live).keys()].join(', ') || 'none';
      throw new ConfigError(`--unset: ${shortName(object)} has no key ${key}; it has ${keys}`);
    }

    refuseArguments(object, key, value);
    const isEncoded = value !== undefined && kindOf(object) === 'Secret';
    values.set(key, isEncoded ? Buffer.from(value).toString('base64') : value);
    edits.set(identityOf(object), { ...object, values });
  }
  return [...edits.values()];
}

/** A Compose file's variable may also be part of a command, which only a release of the file makes again. */
function refuseArguments(object: Live, key: string, value: string | undefined): void {
  const { argumentPrefix } = composeNames;
  const decoded = new Map([...dataOf(object.live)].map(([name, text]) => [name, Buffer.from(String(text), 'base64').toString()]));
  const earlier = decoded.get(key);
  const hasEarlier = ([name, text]: readonly [string, string]) =>
    name.startsWith(argumentPrefix) && earlier && text.includes(earlier);
  if (key.startsWith(argumentPrefix) || (earlier !== value && [...decoded].some(hasEarlier)))
    throw new ConfigError(
      `the value of ${key} is also in a command or health check that reads ${shortName(object)}; change the variable, and release the Compose file`,
    );
}

async function findConfiguration(session: Session, { kind, name }: Pick<Assignment, 'kind' | 'name'>): Promise<Live> {
  const read = async (type: ResourceNames): Promise<Live | undefined> => {
    const named = { type, name, namespace: session.home };
    const live = await readLive(session, named);
    return live && { ...named, live };
  };

  const own = kind === 'deployment' ? undefined : await read(resourceTypes[kind === 'configmap' ? 'configMaps' : 'secrets']);
  if (own !== undefined) return own;

  const deployment = kind === undefined || kind === 'deployment' ? await read(resourceTypes.deployments) : undefined;
  if (deployment !== undefined) return findConfiguration(session, { kind: 'secret', name: environmentSecretOf(deployment) });

  const missing = kind === undefined ? `Secret or Deployment ${name}` : `${kind}/${name}`;
  const configMap = kind === undefined ? `, or a ConfigMap as configmap/${name}` : '';
  const advice = (await whereApplicationsAre(session, session.home)) || `; name another namespace with -n${configMap}`;
  throw new ConfigError(`namespace ${session.home} has no ${missing}${advice}`);
}

/** @throws ConfigError unless the Deployment has exactly one Secret in `envFrom` */
function environmentSecretOf(deployment: Live): string {
  const sources = containersOf(podSpecOf(deployment, deployment.live)).flatMap((container) => listAt(container, 'envFrom'));
  const names = [...new Set(sources.flatMap((source) => textAt(source, 'secretRef', 'name') ?? []))];
  const [name, second] = names;
  if (name !== undefined && second === undefined) return name;

  const problem =
    name === undefined
      ? 'reads no Secret through envFrom; name the Secret or configmap/NAME that has the variable, or change its file'
      : `reads several Secrets through envFrom; name one of them: ${names.join(', ')}`;
  throw new ConfigError(`${shortName(deployment)} ${problem}`);
}

/**
 * @returns the `snapshot` to store, and the `manifest` that a release would apply if the files had these values. Checksums
 * are taken from the manifest, so that such a release restarts nothing.
 */
export function edited(edit: Edit): { readonly snapshot: KubernetesObject; readonly manifest: KubernetesObject } {
  const { live, values } = edit;
  const current = dataOf(live);
  const changed = [...values.keys()].filter((key) => values.get(key) !== current.get(key));
  const data = [...new Map([...current, ...values])].filter(([, value]) => value !== undefined);
  const setKeys = [...new Set([...setKeysOf(live), ...changed])].sort();

  // Keys that other programs keep in the object stay theirs.
  const { stringData, ...applied } = recordAt(lastAppliedOf(live));
  const appliedKeys = [...dataOf(applied).keys(), ...Object.keys(recordAt(stringData)), ...setKeys];
  const { apiVersion, kind } = live;
  const metadata = { name: edit.name, namespace: edit.namespace ?? '' };
  const manifest = {
    apiVersion,
    kind,
    metadata,
    ...applied,
    data: Object.fromEntries(data.filter(([key]) => appliedKeys.includes(key))),
  };

  const key = changed.length > 0 ? randomBytes(16).toString('hex') : annotationOf(live, checksumKeyAnnotation);
  const keyed = (object: KubernetesObject) => (key === undefined ? object : withAnnotation(object, checksumKeyAnnotation, key));
  if (changed.length === 0) return { snapshot: snapshotOf(edit, live), manifest: keyed(manifest) };

  const marked = (object: KubernetesObject) => withAnnotation(keyed(object), setKeysAnnotation, setKeys.join(','));
  const record = annotationOf(withLastApplied(marked(manifest)), lastAppliedAnnotation) ?? '';
  const snapshot = marked(withField(snapshotOf(edit, live), ['data'], Object.fromEntries(data)));
  return { snapshot: withAnnotation(snapshot, lastAppliedAnnotation, record), manifest: marked(manifest) };
}
