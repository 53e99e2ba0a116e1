import type { Container, PodSpec } from '../generated/types.js';
import type { Draft } from '../objects.js';
import { addQuantities, compareQuantities } from '../values/quantity.js';

/** Quantities by resource name (a ResourceList). */
export type Amounts = Readonly<Record<string, string>>;

/** Whether the resource is supported in pod-level resources (KEP-2837). */
export function isPodLevelResource(name: string): boolean {
  return name === 'cpu' || name === 'memory' || name.startsWith('hugepages-');
}

/**
 * Returns a pod's effective requests or limits, without overhead: the pod-level value where set, or
 * else the container aggregate.
 */
export function podAmounts(spec: Draft<PodSpec>, kind: 'requests' | 'limits'): Amounts {
  const whole = Object.entries((spec.resources?.[kind] ?? {}) as Amounts).filter(([name]) => isPodLevelResource(name));
  return { ...containerAmounts(spec, kind), ...Object.fromEntries(whole) };
}

/**
 * Aggregates container requests or limits (KEP-753): the larger of the sum of regular and sidecar
 * containers, and of any init container plus the sidecars that start before it.
 */
export function containerAmounts(spec: Draft<PodSpec>, kind: 'requests' | 'limits'): Amounts {
  // The cast is safe, because decoded values are all quantities.
  const amountsOf = ({ resources }: Draft<Container>) => (resources?.[kind] ?? {}) as Amounts;
  let running: Amounts = {};
  for (const container of spec.containers ?? []) running = addAmounts(running, amountsOf(container));
  let sidecars: Amounts = {};
  let starting: Amounts = {};
  for (const container of spec.initContainers ?? []) {
    const turn = addAmounts(sidecars, amountsOf(container));
    if (container.restartPolicy === 'Always') {
      running = addAmounts(running, amountsOf(container));
      sidecars = turn;
    }
    starting = largerAmounts(starting, turn);
  }
  return largerAmounts(running, starting);
}

export function addAmounts(a: Amounts, b: Amounts): Amounts {
  const sum: Record<string, string> = { ...a };
  for (const [name, amount] of Object.entries(b)) {
    sum[name] = Object.hasOwn(sum, name) ? addQuantities([sum[name] ?? '0', amount]) : amount;
  }
  return sum;
}

export function largerAmounts(a: Amounts, b: Amounts): Amounts {
  const result: Record<string, string> = { ...a };
  for (const [name, amount] of Object.entries(b)) {
    if (!Object.hasOwn(result, name) || compareQuantities(amount, result[name] ?? '0') > 0) result[name] = amount;
  }
  return result;
}
