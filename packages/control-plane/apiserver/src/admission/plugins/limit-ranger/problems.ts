import {
  type Amounts,
  compareQuantities,
  type Draft,
  type LimitRange,
  type LimitRangeItem,
  type PersistentVolumeClaimSpec,
  type PodSpec,
  parseQuantity,
  podAmounts,
} from '@flotilla/api';

/** The requests and limits of a container, pod or PVC. */
interface Requirements {
  readonly requests: Amounts;
  readonly limits: Amounts;
}

/** Returns one message per violation of the LimitRange by the pod. */
export function podLimitProblems(spec: Draft<PodSpec>, range: LimitRange): readonly string[] {
  const containers = [...(spec.containers ?? []), ...(spec.initContainers ?? [])];
  return (range.spec?.limits ?? []).flatMap((item) => {
    if (item.type === 'Container') {
      return containers.flatMap(({ resources }) =>
        // The casts are safe, because decoding checked that the values are quantities.
        itemProblems(item, { requests: (resources?.requests ?? {}) as Amounts, limits: (resources?.limits ?? {}) as Amounts }),
      );
    }
    if (item.type !== 'Pod') return [];
    return itemProblems(item, { requests: podAmounts(spec, 'requests'), limits: podAmounts(spec, 'limits') });
  });
}

/** Returns a PVC's violations of the LimitRange. Only its requests are checked, not its limits. */
export function claimLimitProblems(spec: Draft<PersistentVolumeClaimSpec>, range: LimitRange): readonly string[] {
  // The cast is safe, because decoding checked that the values are quantities.
  const requests = (spec.resources?.requests ?? {}) as Amounts;
  const items = (range.spec?.limits ?? []).filter(({ type }) => type === 'PersistentVolumeClaim');
  return items.flatMap((item) => [
    ...entries(item.min).flatMap(([name, bound]) => minProblem(item.type, name, bound, { requests, limits: {} })),
    ...entries(item.max).flatMap(([name, bound]) => {
      const usage = `maximum ${name} usage per ${item.type} is ${bound}`;
      const request = amount(requests, name);
      if (request === undefined) return [`${usage}.  No request is specified`];
      return compareQuantities(request, bound) > 0 ? [`${usage}, but request is ${request}`] : [];
    }),
  ]);
}

function itemProblems(item: LimitRangeItem, asked: Requirements): readonly string[] {
  return [
    ...entries(item.min).flatMap(([name, bound]) => minProblem(item.type, name, bound, asked)),
    ...entries(item.max).flatMap(([name, bound]) => maxProblem(item.type, name, bound, asked)),
    ...entries(item.maxLimitRequestRatio).flatMap(([name, bound]) => ratioProblem(item.type, name, bound, asked)),
  ];
}

/** Sorts by resource name, so that messages do not depend on the LimitRange's key order. */
function entries(amounts: Amounts | undefined): readonly (readonly [string, string])[] {
  return Object.entries(amounts ?? {}).sort(([a], [b]) => (a < b ? -1 : 1));
}

function amount(amounts: Amounts, name: string): string | undefined {
  return Object.hasOwn(amounts, name) ? amounts[name] : undefined;
}

function minProblem(type: string, name: string, bound: string, { requests, limits }: Requirements): readonly string[] {
  const usage = `minimum ${name} usage per ${type} is ${bound}`;
  const request = amount(requests, name);
  const limit = amount(limits, name);
  if (request === undefined) return [`${usage}.  No request is specified`];
  if (compareQuantities(request, bound) < 0) return [`${usage}, but request is ${request}`];
  return limit !== undefined && compareQuantities(limit, bound) < 0 ? [`${usage}, but limit is ${limit}`] : [];
}

function maxProblem(type: string, name: string, bound: string, { requests, limits }: Requirements): readonly string[] {
  const usage = `maximum ${name} usage per ${type} is ${bound}`;
  const request = amount(requests, name);
  const limit = amount(limits, name);
  if (limit === undefined) return [`${usage}.  No limit is specified`];
  if (compareQuantities(limit, bound) > 0) return [`${usage}, but limit is ${limit}`];
  return request !== undefined && compareQuantities(request, bound) > 0 ? [`${usage}, but request is ${request}`] : [];
}

function ratioProblem(type: string, name: string, bound: string, { requests, limits }: Requirements): readonly string[] {
  const ratio = `${name} max limit to request ratio per ${type} is ${bound}`;
  const nano = (text: string | undefined) => parseQuantity(text ?? '0').nano;
  const request = nano(amount(requests, name));
  const limit = nano(amount(limits, name));
  if (request === 0n) return [`${ratio}, but no request is specified or request is 0`];
  if (limit === 0n) return [`${ratio}, but no limit is specified or limit is 0`];
  if (limit * parseQuantity('1').nano <= request * nano(bound)) return [];
  return [`${ratio}, but provided ratio is ${(Number(limit) / Number(request)).toFixed(6)}`];
}
