import {
  composeNames,
  hasKubernetesTiming,
  hasReason,
  isConsolePod,
  isReady,
  matchesLabelSelector,
  type Pod,
  resourceTypes,
  type Service,
} from '@flotilla/api';
import { type Cancel, type Clock, type Logger, sleepUnlessAborted, withDeadline } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import type { StopDeadline } from '@flotilla/runtimes';
import { trafficDrain } from '../limits.ts';
import type { EventSink } from '../pod-model/event-sink.ts';
import { podKey, podUid } from '../pod-model/pod-state.ts';
import { graceMsMin } from './container-stopper.ts';

interface TrafficDrainDeps {
  readonly client: ApiClient;
  readonly clock: Clock;
  readonly events: EventSink;
  readonly log: Logger;
  /** Aborts when the kubelet exits. */
  readonly signal: AbortSignal;
  services(): readonly Service[];
}

/**
 * Delays the SIGTERM of a deleted pod until its Services send it no new connections.
 *
 * The kubelet and the endpoint controllers learn of a deletion at the same time, and proxies and gateways only
 * from the controllers. A pod that closed its listener immediately would refuse connections in between. The
 * controllers' delay depends on their queues and on leader election, so the kubelet observes it. A fixed margin
 * covers the last step, which no proxy reports.
 *
 * It reads Endpoints, because a node may not read EndpointSlices. One process writes both from the same pod cache.
 */
export class TrafficDrain {
  readonly #deps: TrafficDrainDeps;
  /** The cluster's setting when it was last read. */
  #isEnabled = false;

  constructor(deps: TrafficDrainDeps) {
    this.#deps = deps;
  }

  /**
   * Resolves when the pod's containers may get SIGTERM.
   * @param deadline the end of the grace period, which begins now
   * @throws if the kubelet exits meanwhile. The next kubelet waits again.
   */
  async wait(pod: Pod, deadline: StopDeadline): Promise<void> {
    const { clock, signal } = this.#deps;
    const startMs = clock.monotonicMs();
    const leftMs = () => startMs + waitLimitMs(deadline.atMs - startMs) - clock.monotonicMs();
    if (!isReady(pod) || leftMs() <= 0) return;
    const services = this.#deps.services().filter((service) => canLeaveService(service, pod));
    if (services.length === 0) return;

    const limit = new AbortController();
    const endWait = () => limit.abort();
    let cancelTimer: Cancel = clock.after(leftMs(), endWait);
    const stopListening = deadline.onChange(() => {
      cancelTimer();
      cancelTimer = clock.after(Math.max(0, leftMs()), endWait);
    });
    try {
      await this.#drain(pod, services, AbortSignal.any([signal, limit.signal]));
    } finally {
      stopListening();
      cancelTimer();
    }
    signal.throwIfAborted();
  }

  async #drain(pod: Pod, services: readonly Service[], limit: AbortSignal): Promise<void> {
    const { clock, events, signal } = this.#deps;
    await this.#readSetting(limit);
    if (!this.#isEnabled) return;
    let needsMargin = false;
    for (const service of services) {
      const { metadata } = service;
      const look = () => this.#othersAfterWithdrawal(pod, metadata.name ?? '', limit);
      let others = await look();
      for (; others === undefined; others = await look()) {
        await sleepUnlessAborted(clock, trafficDrain.pollMs, limit);
        if (signal.aborted) return;
        if (limit.aborted) {
          events.record(pod, 'Warning', 'TrafficNotDrained', notDrainedMessage(metadata.name ?? ''));
          return;
        }
      }
      // No pod takes the traffic of a worker that stops before it starts again, so the margin would only delay its successor.
      needsMargin ||= others > 0 || !isWithoutPort(service);
    }
    if (needsMargin) await sleepUnlessAborted(clock, trafficDrain.marginMs, limit);
  }

  async #readSetting(limit: AbortSignal): Promise<void> {
    const { client, clock, log } = this.#deps;
    try {
      this.#isEnabled = await withDeadline(clock, trafficDrain.requestTimeoutMs, limit, (signal) =>
        readDrainSetting(client, signal),
      );
    } catch (error) {
      if (!limit.aborted)
        log.warn({ err: error, waits: this.#isEnabled }, 'failed to read whether deleted pods wait for their traffic to stop');
    }
  }

  /** @returns the number of the Service's endpoints, or undefined if the pod is one of them, or if they cannot be read */
  async #othersAfterWithdrawal(pod: Pod, serviceName: string, limit: AbortSignal): Promise<number | undefined> {
    const { client, clock, log } = this.#deps;
    try {
      const { subsets = [] } = await withDeadline(clock, trafficDrain.requestTimeoutMs, limit, (signal) =>
        client.resource(resourceTypes.endpoints).get(serviceName, { namespace: pod.metadata.namespace, signal }),
      );
      // A controller that lists the pod as not ready has not seen the deletion, and may be about to list it as ready.
      const listed = subsets.flatMap(({ addresses = [], notReadyAddresses = [] }) => [...addresses, ...notReadyAddresses]);
      return listed.some(({ targetRef }) => targetRef?.uid === podUid(pod)) ? undefined : listed.length;
    } catch (error) {
      if (hasReason(error, 'NotFound')) return 0;
      log.debug({ err: error, pod: podKey(pod), service: serviceName }, 'failed to read the Endpoints of a Service');
      return undefined;
    }
  }
}

/** Whether the cluster lets pods wait for their traffic to stop. */
export async function readDrainSetting(client: ApiClient, signal: AbortSignal): Promise<boolean> {
  try {
    return !hasKubernetesTiming(await client.resource(resourceTypes.namespaces).get('kube-system', { signal }));
  } catch (error) {
    // Kubernetes' API server does not let a node read the Namespace.
    if (hasReason(error, 'Forbidden', 'NotFound')) return false;
    throw error;
  }
}

/** Whether it belongs to a Compose service that declares no port. */
function isWithoutPort({ metadata, spec }: Service): boolean {
  return metadata.annotations?.[composeNames.allPortsAnnotation] === 'true' && spec.ports?.[0]?.name === composeNames.noPortName;
}

/** Leaves the application most of its grace period, and at least `graceMsMin`, so that the wait never postpones SIGKILL. */
function waitLimitMs(graceMs: number): number {
  return Math.min(trafficDrain.waitMsMax, graceMs * trafficDrain.graceShareMax, graceMs - graceMsMin);
}

/**
 * Whether the Service routes to the pod, and stops when the pod is deleted or not ready. Headless Services count, because a
 * gateway routes to their endpoints too. With `publishNotReadyAddresses`, a pod is an endpoint until it has stopped.
 */
export function canLeaveService({ metadata, spec }: Service, pod: Pod): boolean {
  const { selector = {}, type, publishNotReadyAddresses } = spec;
  if (metadata.namespace !== pod.metadata.namespace || type === 'ExternalName' || publishNotReadyAddresses === true) return false;
  if (isConsolePod(pod)) return false;
  return Object.keys(selector).length > 0 && matchesLabelSelector({ matchLabels: selector }, pod.metadata.labels);
}

function notDrainedMessage(serviceName: string): string {
  return (
    `Service "${serviceName}" was not seen to remove this pod from its endpoints in time, so connections may be refused ` +
    'while the pod stops. Check the control plane with "flotilla status", or lengthen a short grace period.'
  );
}
