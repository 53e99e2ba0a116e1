import { deviceKeyOf, type ResourceClaim } from '@flotilla/api';

/** Whether the devices of an allocated claim are ready for a pod. Some must be attached by their driver first. */
type Binding =
  | { readonly kind: 'ready' }
  | { readonly kind: 'pending'; readonly leftMs: number }
  | { readonly kind: 'failed'; readonly message: string };

export function bindingOf({ metadata, status }: ResourceClaim, nowMs: number, timeoutMs: number): Binding {
  let awaited: string | undefined;
  for (const result of status?.allocation?.devices?.results ?? []) {
    const key = deviceKeyOf(result);
    const reported = status?.devices?.find((device) => deviceKeyOf(device) === key && device.shareID === result.shareID);
    const met = (reported?.conditions ?? []).filter((condition) => condition.status === 'True');
    const failure = met.find(({ type }) => result.bindingFailureConditions?.includes(type));
    if (failure !== undefined)
      return {
        kind: 'failed',
        message: `device binding failed: claim ${metadata.name}: ${key} reports ${failure.type}: ${failure.message}`,
      };
    const unmet = result.bindingConditions?.find((wanted) => !met.some(({ type }) => type === wanted));
    if (unmet !== undefined) awaited ??= `${key} has not reported ${unmet}`;
  }
  if (awaited === undefined) return { kind: 'ready' };
  const sinceMs = Date.parse(status?.allocation?.allocationTimestamp ?? metadata.creationTimestamp ?? '');
  const leftMs = sinceMs + timeoutMs - nowMs;
  if (leftMs > 0) return { kind: 'pending', leftMs };
  return { kind: 'failed', message: `device binding timeout: claim ${metadata.name}: ${awaited}` };
}
