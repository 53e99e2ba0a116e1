import {
  cloneJson,
  compareQuantities,
  type Draft,
  type Pod,
  type RuntimeClass,
  resourceTypes,
  type Toleration,
} from '@flotilla/api';
import type { AdmissionPlugin, AdmissionReads } from '../../admission.js';
import { forKind, type TypedRequest } from '../for-kind.js';
import { admissionDenied } from '../rejection.js';
import { getObject } from '../typed-reads.js';

/** Applies a RuntimeClass's overhead, node selector and tolerations to new pods. */
export function runtimeClass(): AdmissionPlugin {
  return forKind(resourceTypes.pods, {
    name: 'RuntimeClass',
    on: ['CREATE'],

    async mutate(request, reads) {
      const pod = request.object;
      const found = await classOf(request, reads);
      if (found === undefined) return;
      addOverhead(request, pod, found);
      addScheduling(request, pod, found);
    },

    async validate(request, reads) {
      const { spec } = request.object;
      const { podFixed = {} } = (await classOf(request, reads))?.overhead ?? {};
      if (Object.keys(podFixed).length === 0) {
        if (Object.keys(spec.overhead ?? {}).length === 0) return;
        throw admissionDenied(request, 'pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead');
      }
      if (!sameAmounts(podFixed, spec.overhead ?? {})) throw admissionDenied(request, mismatch);
    },
  });
}

const mismatch = "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead";

async function classOf(request: TypedRequest<Draft<Pod> | Pod>, reads: AdmissionReads): Promise<RuntimeClass | undefined> {
  const { runtimeClassName: name } = request.object.spec ?? {};
  if (name === undefined) return undefined;
  const found = await getObject(reads, resourceTypes.runtimeClasses, '', name);
  if (found === undefined) throw admissionDenied(request, `pod rejected: RuntimeClass ${JSON.stringify(name)} not found`);
  return found;
}

type Amounts = Readonly<Record<string, string | undefined>>;

function sameAmounts(a: Amounts, b: Amounts): boolean {
  const names = Object.keys(a);
  return (
    names.length === Object.keys(b).length &&
    names.every((name) => b[name] !== undefined && compareQuantities(a[name] ?? '0', b[name]) === 0)
  );
}

function addOverhead(request: TypedRequest<Draft<Pod> | Pod>, pod: Draft<Pod>, { overhead }: RuntimeClass): void {
  if (overhead === undefined) return;
  const own = pod.spec?.overhead ?? {};
  if (Object.keys(own).length > 0 && !sameAmounts(overhead.podFixed ?? {}, own)) throw admissionDenied(request, mismatch);
  pod.spec = { ...pod.spec, overhead: cloneJson(overhead.podFixed ?? {}) };
}

function addScheduling(request: TypedRequest<Draft<Pod> | Pod>, pod: Draft<Pod>, { scheduling }: RuntimeClass): void {
  if (scheduling === undefined) return;
  pod.spec ??= {};
  const { spec } = pod;
  const nodeSelector = { ...spec.nodeSelector };
  for (const [key, value] of Object.entries(scheduling.nodeSelector ?? {})) {
    const own = Object.hasOwn(nodeSelector, key) ? nodeSelector[key] : undefined;
    if (own !== undefined && own !== value) {
      const wants = `runtimeClass.scheduling.nodeSelector[${key}] = ${value}; pod.spec.nodeSelector[${key}] = ${own}`;
      throw admissionDenied(request, `conflict: ${wants}`);
    }
    nodeSelector[key] = value;
  }
  if (Object.keys(nodeSelector).length > 0) spec.nodeSelector = nodeSelector;
  const tolerations = withoutRedundant([...(spec.tolerations ?? []), ...cloneJson(scheduling.tolerations ?? [])]);
  if (tolerations.length > 0) spec.tolerations = tolerations;
}

/**
 * Drops each toleration that another one covers; of equivalent ones, the first stays. Otherwise the
 * default 300 s would evict a pod whose class tolerates an unreachable node for longer.
 */
function withoutRedundant(all: readonly Draft<Toleration>[]): Draft<Toleration>[] {
  // Indexed by scope, because comparing all pairs of a large pod's tolerations blocks the server.
  const longest = new Map<string, Draft<Toleration>>();
  for (const toleration of all) {
    const scope = scopeOf(toleration);
    const known = longest.get(scope);
    if (known !== undefined && secondsOf(known) >= secondsOf(toleration)) continue;
    longest.delete(scope); // keeps the map in the order of the list
    longest.set(scope, toleration);
  }
  return [...longest.values()].filter((toleration) =>
    enclosingScopes(toleration).every((scope) => {
      const other = longest.get(scope) ?? toleration;
      return other === toleration || secondsOf(other) < secondsOf(toleration);
    }),
  );
}

/** Identifies the set of taints that a toleration matches. */
function scopeOf({ key = '', operator, value = '', effect = '' }: Draft<Toleration>): string {
  return JSON.stringify([key, operator === 'Exists' ? null : value, effect]);
}

function enclosingScopes({ key = '', operator = '', value = '', effect = '' }: Draft<Toleration>): string[] {
  return ([effect, ''] as const).flatMap((wider) => [
    scopeOf({ key, operator, value, effect: wider }),
    scopeOf({ key, operator: 'Exists', effect: wider }),
    scopeOf({ operator: 'Exists', effect: wider }),
  ]);
}

function secondsOf({ tolerationSeconds }: Draft<Toleration>): number | bigint {
  return tolerationSeconds ?? Number.POSITIVE_INFINITY;
}
