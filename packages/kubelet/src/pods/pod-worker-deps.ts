import type { Pod } from '@flotilla/api';
import type { Clock, Logger, Random } from '@flotilla/base';
import type { ContainerRuntime } from '@flotilla/runtimes';
import type { EndedLogs } from '../logs/ended-logs.js';
import type { PodTimes } from '../metrics/pod-times.js';
import type { Refusal } from '../pod-model/admission.js';
import type { EventSink } from '../pod-model/event-sink.js';
import type { RuntimePod } from '../pod-model/pod-state.js';
import type { CgroupSettings } from '../pod-model/resources.js';
import type { ProbeManager } from '../probes/probe-manager.js';
import type { StatusWriter } from '../status/status-writer.js';
import type { PodTraces } from '../tracing/pod-traces.js';
import type { VolumeManager } from '../volumes/volume-manager.js';
import type { PodStarter } from './pod-starter.js';
import type { RestartBackoff } from './restart-backoff.js';

export interface PodWorkerDeps {
  readonly runtime: ContainerRuntime;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly events: EventSink;
  readonly probes: ProbeManager;
  readonly statuses: StatusWriter;
  readonly volumes: VolumeManager;
  readonly endedLogs: EndedLogs;
  readonly starter: PodStarter;
  readonly backoff: RestartBackoff;
  readonly cgroups: CgroupSettings;
  readonly hostIp: string;
  readonly times: PodTimes;
  /** Absent: nothing is traced. */
  readonly traces?: PodTraces | undefined;
  /** A pod is looked at again at least this often, whatever happens. */
  readonly resyncMs: number;
  readonly shutdown: AbortSignal;
  /** Why the node will not have the pod, if so. */
  refusal(pod: Pod): Refusal | undefined;
  /** Why the node cannot give the pod the resources that it asks for by now. */
  resizeRefusal(pod: Pod): Refusal | undefined;
  /** The API's last word on a pod: DELETE without grace, if it is still this pod. */
  deletePod(pod: Pod): Promise<void>;
  runtimePod(uid: string): Promise<RuntimePod>;
  /** Runs a piece of work when there is room for it: bounds how many containers start at once. */
  limit<T>(work: () => Promise<T>): Promise<T>;
  /** The pod is gone from the API, from the runtime and from disk. */
  finished(uid: string): void;
}
