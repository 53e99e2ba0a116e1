import { equalJson, isReservedFor, type ResourceClaim, resourceClaimNamesOf } from '@flotilla/api';
import { bindingOf } from '../../devices/binding-conditions.js';
import { type Claim, hasFinalizer } from '../../devices/claim-writer.js';
import type { AssumedAllocation, ClusterDevices } from '../../devices/cluster-devices.js';
import { stateKey } from '../../framework/cycle-state.js';
import { normalizeToMax } from '../../framework/normalize.js';
import { type Plugin, slowPreBindKey } from '../../framework/plugin.js';
import { subrequestsMax } from '../../limits.js';
import { Attempt, defaultDeviceLimits } from './attempt.js';
import { claimProblem, needsDevices, readClaims } from './pod-claims.js';

const attemptKey = stateKey<Attempt>('DynamicResources/attempt');
/** The allocations that are assumed and not yet committed. */
const assumedKey = stateKey<Map<ResourceClaim, AssumedAllocation>>('DynamicResources/assumed');

const rejection = (reason: string) => ({ reasons: [reason], unresolvable: true });

/**
 * Allocates devices for a pod's ResourceClaims, and for its extended resources that a DeviceClass provides. No pod is preempted
 * for a device.
 * @param devices undefined in a scheduler without an API, where pods with claims wait
 */
export function dynamicResources(devices: ClusterDevices | undefined, limits = defaultDeviceLimits): Plugin {
  let latest: Attempt | undefined;
  return {
    name: 'DynamicResources',
    preEnqueue(pod) {
      if (needsDevices(pod, devices) === false) return undefined;
      const claims = readClaims(pod, devices);
      return typeof claims === 'string' ? claims : undefined;
    },
    wakes(event, { pod, uid }) {
      if (event.type === 'nodeAdded' || event.type === 'nodeUpdated') return true;
      if (event.type !== 'devicesChanged') return false;
      const { name, namespace, ownerReferences = [] } = event.claim?.metadata ?? {};
      if (name === undefined || ownerReferences.some((owner) => owner.uid === uid)) return true;
      return namespace === pod.metadata.namespace && resourceClaimNamesOf(pod).includes(name);
    },
    preFilter(state, { pod }, snapshot) {
      if (needsDevices(pod, devices) === false) return 'skip';
      // Preemption repeats the filters many times within a cycle. It frees no devices, so the results and the budget carry over.
      if (snapshot.basis !== undefined && latest?.pod === pod) {
        state.write(attemptKey, latest);
        return undefined;
      }
      latest = undefined;
      const claims = readClaims(pod, devices);
      const deviceState = devices?.state;
      if (typeof claims === 'string' || devices === undefined || deviceState === undefined)
        return { rejection: rejection(String(claims)) };
      const problem =
        [pod, ...claims].some((object) => devices.isBusy(object)) || devices.extendedClaimsOf(pod).length > 0
          ? 'a resourceclaim of the pod is being allocated or released'
          : claims.map((claim) => claimProblem(pod, claim, devices)).find((text) => text !== undefined);
      if (problem !== undefined) return { rejection: rejection(problem) };
      latest = new Attempt(pod, claims, devices, deviceState, limits);
      state.write(attemptKey, latest);
      return undefined;
    },
    filter(state, _pod, { node }) {
      const result = node && state.read(attemptKey)?.on(node);
      return typeof result === 'string' ? rejection(result) : undefined;
    },
    postFilter(state, { pod, uid }) {
      const leftovers = devices?.isBusy(pod) === false ? devices.extendedClaimsOf(pod) : [];
      // A claim's devices are chosen again if they hold the pod back and no other pod uses them.
      const releasable = [...(state.read(attemptKey)?.hindrances ?? [])].filter(
        (claim) =>
          isReservedFor(claim, pod) ||
          (hasFinalizer(claim) && !claim.status?.reservedFor?.some((consumer) => consumer.uid !== uid)),
      );
      for (const claim of leftovers) devices?.release(pod, claim, /* isDisposable */ true);
      for (const claim of releasable) devices?.release(pod, claim, /* isDisposable */ false);
      return leftovers.length + releasable.length === 0
        ? undefined
        : { message: 'releasing a ResourceClaim to allocate it again' };
    },
    preScore: (state) => state.read(attemptKey) !== undefined,
    score(state, _pod, { name }) {
      const allocations = [...(state.read(attemptKey)?.foundOn(name)?.allocations ?? [])];
      return allocations.reduce((sum, [claim, { devices: allocated }]) => sum + preferenceOf(claim, allocated?.results ?? []), 0);
    },
    normalizeScores: (_state, scores) => normalizeToMax(scores, false),
    reserve(state, { pod }, nodeName) {
      const attempt = state.read(attemptKey);
      const found = attempt?.foundOn(nodeName);
      if (devices === undefined || attempt === undefined || found === undefined) return undefined;
      const { allocations } = found;
      state.write(assumedKey, new Map([...allocations].map(([claim, result]) => [claim, devices.assume(pod, claim, result)])));
      const all = [...allocations.values(), ...attempt.claims.map(({ status }) => status?.allocation)];
      if (all.some((allocation) => allocation?.devices?.results?.some(({ bindingConditions }) => bindingConditions?.length)))
        state.write(slowPreBindKey, true);
      return undefined;
    },
    // A claim that was written stays reserved, for the pod's next attempt.
    unreserve(state) {
      for (const assumed of state.read(assumedKey)?.values() ?? []) assumed.cancel();
      state.read(assumedKey)?.clear();
    },
    async preBind(state, { pod }, nodeName, signal) {
      const attempt = state.read(attemptKey);
      const assumed = state.read(assumedKey);
      if (devices === undefined || attempt === undefined || assumed === undefined) return;
      const commit = (claim: ResourceClaim) => {
        const own = assumed.get(claim);
        assumed.delete(claim);
        return own?.commit(signal);
      };
      const written: Claim[] = [];
      for (const claim of attempt.claims) written.push(await (commit(claim) ?? devices.writer.reserve(claim, pod, signal)));
      const extended = attempt.foundOn(nodeName)?.extended;
      const created = extended && (await commit(extended.claim));
      if (created !== undefined) {
        written.push(created);
        const status = { resourceClaimName: created.metadata.name, requestMappings: extended?.requestMappings };
        await devices.writer.setExtendedClaim(pod, status, signal);
      } else if (pod.status?.extendedResourceClaimStatus !== undefined) await devices.writer.setExtendedClaim(pod, null, signal);
      const pending = written.filter((claim) => bindingOf(claim, devices.nowMs, limits.bindingTimeoutMs).kind !== 'ready');
      if (pending.length > 0) devices.notifyBindingWait(pod, nodeName);
      await untilAttached(devices, pending, limits.bindingTimeoutMs, signal);
    },
  };
}

/** Rates how early the allocated subrequests come in their `firstAvailable` lists. */
function preferenceOf({ spec }: ResourceClaim, results: readonly { readonly request: string }[]): number {
  const places = (spec.devices?.requests ?? []).map(({ name, firstAvailable = [] }) =>
    firstAvailable.findIndex((subrequest) => results.some(({ request }) => request === `${name}/${subrequest.name}`)),
  );
  return places.reduce((sum, place) => sum + (place < 0 ? 0 : subrequestsMax - place), 0);
}

/** Waits until the drivers report the binding conditions of the claims' devices. */
async function untilAttached(devices: ClusterDevices, claims: readonly Claim[], timeoutMs: number, signal: AbortSignal) {
  for (const claim of claims) await devices.untilCached(claim, signal);
  for (;;) {
    const waits = claims.flatMap(({ metadata: { namespace, name }, status }) => {
      const claim = devices.claim(namespace, name);
      if (claim === undefined || !equalJson(claim.status?.allocation, status?.allocation))
        throw new Error(`resourceclaim "${name}" was deallocated in the meantime`);
      const binding = bindingOf(claim, devices.nowMs, timeoutMs);
      if (binding.kind === 'failed') throw new Error(binding.message);
      return binding.kind === 'pending' ? binding.leftMs : [];
    });
    if (waits.length === 0) return;
    await devices.untilChange(Math.min(...waits), signal);
  }
}
