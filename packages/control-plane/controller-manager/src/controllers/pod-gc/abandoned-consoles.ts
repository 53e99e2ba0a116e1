import { consoleHeartbeat, consoleNames, isConsolePod, type Persisted, type Pod } from '@flotilla/api';

interface Sighting {
  readonly heartbeat: string | undefined;
  readonly sinceMs: number;
}

/** Finds the pods of `flotilla run` whose client is gone. It times changes of the heartbeat, so no two clocks are compared. */
export class AbandonedConsoles {
  /** By the pod's UID. */
  #sightings = new Map<string, Sighting>();

  /** @param nowMs monotonic */
  among(pods: readonly Persisted<Pod>[], nowMs: number): readonly Persisted<Pod>[] {
    const before = this.#sightings;
    this.#sightings = new Map();
    return pods.filter(({ metadata }) => {
      if (!isConsolePod({ metadata }) || metadata.deletionTimestamp !== undefined) return false;
      const heartbeat = metadata.annotations?.[consoleNames.heartbeatAnnotation];
      const last = before.get(metadata.uid);
      const sinceMs = last !== undefined && last.heartbeat === heartbeat ? last.sinceMs : nowMs;
      this.#sightings.set(metadata.uid, { heartbeat, sinceMs });
      return nowMs - sinceMs >= consoleHeartbeat.timeoutMs;
    });
  }
}
