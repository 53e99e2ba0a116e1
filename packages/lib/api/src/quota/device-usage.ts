import { compareText } from '@flotilla/base';
import type { DeviceClass, DeviceSubRequest, ExactDeviceRequest, Pod, ResourceClaim } from '../generated/types.js';
import { requestsMax } from '../kinds/resource/limits.js';
import { draNames, isExtendedResourceClaim } from '../pods/resource-claims.js';
import { addQuantities, compareQuantities } from '../values/quantity.js';
import { deviceClassSuffix } from './tracked.js';

/** The other objects on which the quota usage of a namespace's ResourceClaims depends. */
export interface ClaimContext {
  deviceClass(name: string): DeviceClass | undefined;
  pod(name: string): Pod | undefined;
  claims(): readonly ResourceClaim[];
}

/**
 * Charges a claim's devices to their classes, and to the extended resources that those classes provide. A request counts
 * with the most devices that it could get.
 * @param usageOfPod a pod has paid for its own extended resources, so their claim does not pay again
 */
export function deviceUsage(
  claim: ResourceClaim,
  context: ClaimContext | undefined,
  usageOfPod: (pod: Pod) => Readonly<Record<string, string>>,
): Record<string, string> {
  const payer = context && podThatPaid(claim, context);
  const paid = payer === undefined ? {} : usageOfPod(payer);
  const usage: Record<string, string> = {};
  for (const [className, count] of countsByClass(claim)) {
    usage[className + deviceClassSuffix] = String(count);
    for (const resource of [
      draNames.classResourcePrefix + className,
      context?.deviceClass(className)?.spec.extendedResourceName,
    ]) {
      const name = `requests.${resource}`;
      if (resource !== undefined) usage[name] = addQuantities([usage[name] ?? '0', String(count)]);
    }
  }
  for (const [name, amount] of Object.entries(paid)) {
    const own = usage[name];
    if (own !== undefined) usage[name] = compareQuantities(own, amount) > 0 ? addQuantities([own, `-${amount}`]) : '0';
  }
  return usage;
}

function countsByClass({ spec }: ResourceClaim): ReadonlyMap<string, bigint> {
  const countOf = ({ allocationMode, count = 1 }: ExactDeviceRequest | DeviceSubRequest) =>
    BigInt(allocationMode === 'All' ? requestsMax : count);
  const counts = new Map<string, bigint>();
  for (const { exactly, firstAvailable = [] } of spec.devices?.requests ?? []) {
    const most = new Map<string, bigint>();
    for (const wanted of exactly === undefined ? firstAvailable : [exactly])
      if (countOf(wanted) > (most.get(wanted.deviceClassName) ?? 0n)) most.set(wanted.deviceClassName, countOf(wanted));
    for (const [className, count] of most) counts.set(className, (counts.get(className) ?? 0n) + count);
  }
  return counts;
}

/** Any user can create a claim that poses as a pod's, so only one claim per pod counts as paid for. */
function podThatPaid(claim: ResourceClaim, context: ClaimContext): Pod | undefined {
  const ownerOf = (candidate: ResourceClaim) =>
    isExtendedResourceClaim(candidate) ? candidate.metadata.ownerReferences?.find(({ controller }) => controller) : undefined;
  const owner = ownerOf(claim);
  const pod = owner && context.pod(owner.name);
  if (pod === undefined || pod.metadata.uid !== owner?.uid) return undefined;
  const ageOf = ({ metadata }: ResourceClaim) => `${metadata.creationTimestamp} ${metadata.name}`;
  const owned = () => context.claims().filter((candidate) => ownerOf(candidate)?.uid === owner?.uid);
  const name =
    pod.status?.extendedResourceClaimStatus?.resourceClaimName ??
    (owned().sort((a, b) => compareText(ageOf(a), ageOf(b)))[0] ?? claim).metadata.name;
  return name === claim.metadata.name ? pod : undefined;
}
