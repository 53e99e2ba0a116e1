import { readFileSync, rmSync } from 'node:fs';
import type { KubernetesObject, Persisted, RoleBinding } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import { backupFiles, writePrivate } from '@flotilla/cluster';
import type { ControlPlane } from '../access/control-plane.js';
import type { Registry } from '../access/registry.js';
import { namesListedMax } from '../limits.js';
import { credentialText, isCredential, type Subject, subjectsOf, subjectText, usersNamespace } from './access.js';

type Plane = Pick<ControlPlane, 'state' | 'registry'>;

/** What a cluster had just before a snapshot replaced its store. */
interface Before {
  readonly timeMs: number;
  readonly restoresAccess: boolean;
  /** The UID of each object that matters for access, and `''` for any other or an unreadable one, by store key. */
  readonly objects: Readonly<Record<string, string>>;
  readonly grants: readonly string[];
}

const clusterKey = 'namespaces/kube-system';
const mattersForAccess = (key: string) =>
  key === clusterKey || /^((cluster)?rolebindings|serviceaccounts)\//.test(key) || isCredential(key);

function grantText(binding: KubernetesObject, subject: Subject): string {
  const { namespace } = binding.metadata;
  // The cast is safe, because only bindings have subjects.
  return `the role ${(binding as RoleBinding).roleRef.name} of ${subjectText(subject)} in ${namespace ?? 'all namespaces'}`;
}

/** Reads from one member, because the others are stopped for a restore. */
async function* objectsIn(registry: Registry): AsyncGenerator<{ readonly key: string; readonly object?: Persisted }> {
  const serializable = true;
  for await (const entry of registry.entries('', 0, serializable)) {
    if (!mattersForAccess(entry.key)) yield entry;
    else
      yield await registry.decode(entry).then(
        (object) => ({ key: entry.key, object }),
        (error: unknown) => {
          // The review reports an object that is damaged or cannot be decrypted.
          if (!(error instanceof ConfigError)) throw error;
          return entry;
        },
      );
  }
}

/** Saves what the cluster has now, for `reviewRestoredStore`. */
export async function recordBeforeRestore({ state, registry }: Plane, restoresAccess: boolean, nowMs: number): Promise<void> {
  const objects: Record<string, string> = {};
  const grants: string[] = [];
  let timeMs = nowMs;
  for await (const { key, object } of objectsIn(registry)) {
    // With a clock that is behind, everything in the snapshot would look too new to have been revoked.
    timeMs = Math.max(timeMs, Date.parse(object?.metadata.creationTimestamp ?? '') || 0);
    objects[key] = object?.metadata.uid ?? '';
    if (object !== undefined) grants.push(...subjectsOf(object).map((subject) => grantText(object, subject)));
  }
  writePrivate(backupFiles(state).beforeRestore, JSON.stringify({ timeMs, restoresAccess, objects, grants } satisfies Before));
}

/**
 * Runs before the first API server of a restored store. Lists what has come back, and removes the users, join tokens and
 * role grants that the cluster no longer had. A ServiceAccount that has come back too keeps its roles.
 * Access that was unreadable may have been withdrawn, so it is removed too. The snapshot still has it.
 */
export async function reviewRestoredStore({ state, registry }: Plane): Promise<void> {
  const files = backupFiles(state);
  const before: Before = JSON.parse(readFileSync(files.beforeRestore, 'utf8'));
  const all = [];
  for await (const { key, object } of objectsIn(registry)) all.push({ key, object });
  const uids = new Map(all.map(({ key, object }) => [key, object?.metadata.uid]));
  const wasUnreadable = (key: string) => before.objects[key] === '';
  const isOtherObject = (key: string) => !wasUnreadable(key) && uids.get(key) !== before.objects[key];
  const withdraws = !before.restoresAccess && !isOtherObject(clusterKey);
  const grants = new Set(before.grants);
  const hasReturned = ({ kind, namespace, name }: Subject, key = `serviceaccounts/${namespace}/${name}`) =>
    kind === 'ServiceAccount' && namespace !== usersNamespace && uids.has(key) && isOtherObject(key);
  const access: string[] = [];
  const unchecked: string[] = [];
  const returned = new Map<string, string[]>();
  for (const { key, object } of all) {
    if (mattersForAccess(key) && object === undefined) {
      unchecked.push(key);
      continue;
    }
    const isOlder = object !== undefined && Date.parse(object.metadata.creationTimestamp) <= before.timeMs;
    const subjects = isOlder ? subjectsOf(object) : [];
    const lost = isOlder
      ? subjects.filter(
          (subject) =>
            !grants.has(grantText(object, subject)) && !hasReturned({ namespace: object.metadata.namespace ?? '', ...subject }),
        )
      : [];
    const isRevoked = isOlder && isCredential(key) && before.objects[key] !== object.metadata.uid;
    const note = wasUnreadable(key) ? ' (it was unreadable before the restore)' : '';
    if (isOlder) access.push(...lost.map((subject) => `${grantText(object, subject)}${note}`));
    if (isRevoked) access.push(`the ${credentialText(key)}${note}`);
    if (withdraws && (isRevoked || (lost.length > 0 && lost.length === subjects.length)))
      await registry.store.deleteRange({ key: registry.fullKey(key) });
    else if (withdraws && lost.length > 0)
      await registry.update<RoleBinding>(key, (binding) => ({
        ...binding,
        subjects: subjects.filter((subject) => !lost.includes(subject)),
      }));
    else if (!Object.hasOwn(before.objects, key)) {
      const [resource = '', ...name] = key.split('/');
      const names = returned.get(resource) ?? [];
      names.push(name.join('/'));
      returned.set(resource, names);
    }
  }
  const more = (names: readonly string[]) => (names.length > namesListedMax ? ` and ${names.length - namesListedMax} more` : '');
  const lines = [
    ...[...returned].map(
      ([resource, names]) => `Brought back ${resource}: ${names.slice(0, namesListedMax).join(', ')}${more(names)}`,
    ),
    ...access.map((text) => (withdraws ? `Still withdrawn: ${text}` : `Brought back ${text}`)),
    ...(withdraws && access.length > 0 ? ['To bring that access back too, restore again with --restore-access'] : []),
    ...unchecked.map((key) => `Restored ${key} unchecked, because it could not be read; review the access that it gives`),
  ];
  writePrivate(files.restoreReport, lines.map((line) => `${line}\n`).join(''));
  rmSync(files.beforeRestore);
}
