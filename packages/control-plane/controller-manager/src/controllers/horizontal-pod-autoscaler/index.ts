import { resourceTypes } from '@flotilla/api';
import { changed } from '@flotilla/controller-kit';
import type { Controller } from '../../controller.js';
import { spareWorkers } from '../../shared/spare-workers.js';
import { MetricsReader } from './metrics.js';
import { reconcile } from './reconcile.js';
import { autoscalingDefaults } from './settings.js';

const name = 'horizontal-pod-autoscaler-controller';
const workers = 5;

/** Scales the targets of HorizontalPodAutoscalers by their metrics, once per sync period. */
export const horizontalPodAutoscalerController: Controller = {
  name,
  alias: 'horizontalpodautoscaling',
  start({ client, informers, served, clock, recorder, settings, newController }) {
    const autoscalers = informers.informer(resourceTypes.horizontalPodAutoscalers);
    const pods = informers.informer(resourceTypes.pods);
    const deps = {
      autoscalers,
      pods,
      client,
      served,
      clock,
      metrics: new MetricsReader(client),
      memories: new Map(),
      recorder: recorder('horizontal-pod-autoscaler'),
      settings: settings.autoscaling ?? autoscalingDefaults,
    };
    // A new or edited autoscaler is synced immediately; in Kubernetes, at some time within the sync period.
    return newController(name, { workers, spareWorkers })
      .for(
        autoscalers,
        changed(({ spec }) => spec),
      )
      .complete((key, signal) => reconcile(key, deps, signal));
  },
};
