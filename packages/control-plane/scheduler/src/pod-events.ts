import type { EventsV1Event, ObjectReference, Persisted, Pod } from '@flotilla/api';
import type { Clock, Logger, Random } from '@flotilla/base';
import type { ResourceClient } from '@flotilla/client';
import { EventSender, eventName, microTimestamp } from '@flotilla/controller-kit';

export interface PodEventsDeps {
  readonly events: ResourceClient<EventsV1Event>;
  readonly host: string;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

export interface PodEvent {
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  /** The Event's action, such as `Binding`. */
  readonly action: string;
  readonly note: string;
  readonly related?: Persisted<Pod>;
}

interface Series {
  readonly name: string;
  readonly namespace: string;
  count: number;
  seenMs: number;
  writtenMs: number;
}

/** The maximum number of events waiting to be sent. */
const pendingMax = 5_000;
const notesLengthMax = 1_024;
/** The maximum number of recent events that are tracked to aggregate repeats into a series. */
const seriesMax = 4_096;
/** As in Kubernetes, a repeat after this long is a new event instead of part of the series. */
const seriesEndsMs = 6 * 60_000;
const seriesWrittenEveryMs = 60_000;

/**
 * Records `events.k8s.io` events as kube-scheduler does: with an action instead of a count, and a
 * series once an event repeats. Never throws or blocks.
 */
export class PodEvents {
  readonly #deps: PodEventsDeps;
  readonly #sender: EventSender;
  readonly #series = new Map<string, Series>();

  constructor(deps: PodEventsDeps) {
    this.#deps = deps;
    const { reachability } = deps.events.client.transport;
    this.#sender = new EventSender(pendingMax, deps.log, { clock: deps.clock, reachability });
  }

  tell(pod: Persisted<Pod>, event: PodEvent): void {
    const { clock, events, random } = this.#deps;
    const nowMs = clock.wallMs();
    const { type, reason, action, related } = event;
    const key = JSON.stringify([pod.metadata.uid, pod.metadata.resourceVersion, type, reason, action, related?.metadata.uid]);
    const known = this.#series.get(key);
    this.#series.delete(key);
    if (known !== undefined && nowMs - known.seenMs < seriesEndsMs) {
      this.#series.set(key, known);
      this.#repeat(known, nowMs);
      return;
    }
    const name = eventName(pod.metadata.name, clock, random);
    const namespace = pod.metadata.namespace ?? 'default';
    this.#series.set(key, { name, namespace, count: 1, seenMs: nowMs, writtenMs: 0 });
    const [oldest] = this.#series.keys();
    if (this.#series.size > seriesMax && oldest !== undefined) this.#series.delete(oldest);
    this.#sender.send(() => events.create(this.#object(pod, event, { name, namespace }, nowMs)));
  }

  #repeat(known: Series, nowMs: number): void {
    known.count++;
    known.seenMs = nowMs;
    if (nowMs - known.writtenMs < seriesWrittenEveryMs) return;
    known.writtenMs = nowMs;
    const { name, namespace, count } = known;
    const series = { count, lastObservedTime: microTimestamp(nowMs) };
    this.#sender.send(() => this.#deps.events.patch(name, { series }, { namespace, type: 'merge' }));
  }

  #object(
    pod: Persisted<Pod>,
    { type, reason, action, note, related }: PodEvent,
    metadata: EventsV1Event['metadata'],
    nowMs: number,
  ): EventsV1Event {
    const reportingController = pod.spec.schedulerName ?? 'default-scheduler';
    return {
      apiVersion: 'events.k8s.io/v1',
      kind: 'Event',
      metadata,
      eventTime: microTimestamp(nowMs),
      reportingController,
      reportingInstance: `${reportingController}-${this.#deps.host}`,
      action,
      reason,
      type,
      note: shortened(note),
      regarding: referenceTo(pod),
      ...(related !== undefined && { related: referenceTo(related) }),
    };
  }
}

function shortened(note: string): string {
  const end = ' ...';
  return note.length <= notesLengthMax ? note : `${note.slice(0, notesLengthMax - end.length)}${end}`;
}

function referenceTo({ apiVersion, kind, metadata }: Persisted<Pod>): ObjectReference {
  const { name, namespace = '', uid, resourceVersion } = metadata;
  return { apiVersion, kind, name, namespace, uid, resourceVersion };
}
