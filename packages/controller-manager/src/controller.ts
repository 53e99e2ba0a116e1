import type { BackoffLimits, Clock, Logger, Random } from '@flotilla/base';
import type { ApiClient, InformerFactory } from '@flotilla/client';
import type { EventRecorder, WorkQueue } from '@flotilla/controller-kit';
import type { ManagerSettings } from './settings.js';
import type { ServedResources } from './shared/served-resources.js';

/** What every controller is given. */
export interface ControllerContext {
  readonly client: ApiClient;
  /** Shared by all controllers; their first lists are consistent reads. */
  readonly informers: InformerFactory;
  /** Whatever the API servers serve; it is told of only once controllers run. */
  readonly served: ServedResources;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly settings: ManagerSettings;
  /** The context with another controller's credentials. Absent: all controllers share one identity. */
  forController?(name: string): ControllerContext;
  /** Events in the name of a component, such as `deployment-controller`. */
  recorder(component: string): EventRecorder;
  /** A queue whose metrics have a controller's name. @param retry how long keys that fail wait; by default, hardly at first */
  workQueue(controller: string, retry?: BackoffLimits): WorkQueue;
}

/** One reconcile loop. Adding one is a folder with such a description, and its line in `controllers.ts`. */
export interface Controller {
  /** As in `--controllers`, where a leading `-` turns it off; what Kubernetes calls it. */
  readonly name: string;
  /** What Kubernetes called it before 1.28, which many guides still do. */
  readonly alias?: string;
  /** Whether `*` leaves it out, so that it runs only when it is named. */
  readonly offByDefault?: boolean;
  /**
   * Asks for informers and listens to them: what wakes the controller. It must not act yet.
   * @returns what the controller does from the moment that all caches are filled, until the signal aborts
   */
  start(context: ControllerContext): (signal: AbortSignal) => Promise<void>;
}
