import type { KubernetesObject, Persisted } from '@flotilla/api';

export interface ObjectRef {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace?: string;
  readonly name: string;
}

export interface Fix {
  readonly text: string;
  /** A shell command, with upper-case placeholders where the user has to decide. */
  readonly command?: string;
}

/** One root cause. */
export interface Finding {
  /** The key by which findings are merged. It is the same for one root cause, whichever object's analysis found it. */
  readonly id: string;
  /** A machine-readable name for the cause, such as `MissingSecret`. */
  readonly reason: string;
  readonly cause: string;
  readonly evidence: readonly string[];
  readonly fix: Fix;
  /** The objects that lead from the symptom to the root cause, such as Ingress, Service, Pod, Secret. */
  readonly chain: readonly ObjectRef[];
  /** Every object whose problem has this cause. */
  readonly affected: readonly ObjectRef[];
  /** For a store member: its name, which on a machine is the host's. */
  readonly host?: string;
  /**
   * Set for a state that healthy clusters have too, such as a workload that is scaled to zero. It answers a question
   * about one object, but a report on a cluster or a namespace omits it.
   */
  readonly isNormal?: boolean;
}

/** The diagnosis of one object: a summary of its state and the problems found. */
export interface Analysis {
  /** The object's state in one sentence. */
  readonly summary: string;
  readonly findings: readonly Finding[];
}

interface FindingParts {
  readonly reason: string;
  readonly cause: string;
  readonly evidence?: readonly (string | undefined)[];
  readonly fix: string;
  readonly command?: string | undefined;
  /** Another object that is at fault, such as a missing Secret. */
  readonly root?: ObjectRef;
  /**
   * Findings with the same reason and scope are merged. It defaults to the object at fault; a workload as the
   * scope merges the findings of its replicas.
   */
  readonly scope?: string;
  readonly isNormal?: boolean;
}

export function finding(object: Persisted, parts: FindingParts): Finding {
  const { reason, cause, evidence = [], fix, command, root, scope, isNormal } = parts;
  const own = refOf(object);
  return {
    id: `${reason} ${scope ?? refKey(root ?? own)}`,
    reason,
    cause,
    evidence: evidence.filter((line) => line !== undefined && line !== '').map(String),
    fix: { text: fix, ...(command !== undefined && { command }) },
    chain: root === undefined ? [own] : [own, root],
    affected: [own],
    ...(isNormal === true && { isNormal }),
  };
}

export function isProblem({ isNormal }: Finding): boolean {
  return isNormal !== true;
}

export function asNormal(found: Finding): Finding {
  return { ...found, isNormal: true };
}

/** Attributes the findings of a dependency to `object`, by prepending it to their causal chain and their affected objects. */
export function attributeTo(object: Persisted, findings: readonly Finding[]): readonly Finding[] {
  const own = refOf(object);
  return group(findings).map((cause) => ({ ...cause, chain: [own, ...cause.chain], affected: [own, ...cause.affected] }));
}

/** Merges findings with the same root cause, keeping the longest chain. A problem replaces a normal state. */
export function group(findings: readonly Finding[]): readonly Finding[] {
  const groups = new Map<string, { longest: Finding; readonly affected: Map<string, ObjectRef> }>();
  for (const current of findings) {
    const known = groups.get(current.id) ?? { longest: current, affected: new Map<string, ObjectRef>() };
    const isAsSerious = isProblem(current) === isProblem(known.longest);
    if (isAsSerious ? current.chain.length > known.longest.chain.length : isProblem(current)) known.longest = current;
    for (const ref of current.affected) known.affected.set(refKey(ref), ref);
    groups.set(current.id, known);
  }
  return [...groups.values()].map(({ longest, affected }) => ({ ...longest, affected: [...affected.values()] }));
}

export function refOf({ apiVersion = '', kind = '', metadata: { name, namespace } }: Persisted<KubernetesObject>): ObjectRef {
  return { apiVersion, kind, ...(namespace !== undefined && { namespace }), name };
}

/** Returns a reference to the object with this kind and name in the same namespace as the given object. */
export function refInSameNamespace(
  { metadata: { namespace } }: Persisted,
  kind: string,
  name: string,
  apiVersion = 'v1',
): ObjectRef {
  return { apiVersion, kind, ...(namespace !== undefined && { namespace }), name };
}

export function refKey({ kind, namespace, name }: ObjectRef): string {
  return namespace === undefined ? `${kind} ${name}` : `${kind} ${namespace}/${name}`;
}

/** Something that does no harm yet, but will if it is left alone. */
export interface Warning {
  /** A machine-readable name, such as `StoreQuota`. */
  readonly reason: string;
  /** What it is about, where several warnings can have one reason. Unlike the cause, it stays the same while the warning lasts. */
  readonly subject?: string;
  readonly cause: string;
  readonly fix: string;
}
