import type { Clock, Logger } from '@flotilla/base';
import type { InformerFactory } from '@flotilla/client';
import type { EventRecorder, WorkQueue } from '@flotilla/controller-kit';

export interface CloudContext {
  readonly informers: InformerFactory;
  readonly clock: Clock;
  readonly log: Logger;
  recorder(component: string): EventRecorder;
  workQueue(controller: string): WorkQueue;
}

/** What a controller does once the caches are filled, until the signal aborts. */
export type Run = (signal: AbortSignal) => Promise<void>;
