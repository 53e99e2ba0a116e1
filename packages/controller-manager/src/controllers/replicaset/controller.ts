import type { KubernetesObject } from '@flotilla/api';
import type { Controller } from '../../controller.js';
import { OwnedPods, type PodOwnership } from '../../shared/pods/owned-pods.js';
import type { Replicated } from './plan.js';
import { reconcile } from './reconcile.js';

const workers = 5;

interface ReplicaController<O extends KubernetesObject & Replicated> extends PodOwnership<O> {
  readonly name: string;
  readonly alias: string;
  /** In whose name it writes events. */
  readonly component: string;
}

/** A controller that keeps as many pods of one template as its objects want. */
export function replicaController<O extends KubernetesObject & Replicated>({
  name,
  alias,
  component,
  ...ownership
}: ReplicaController<O>): Controller {
  return {
    name,
    alias,
    start(context) {
      const pods = new OwnedPods(ownership, context, context.recorder(component));
      const { clock, random, newController } = context;
      const deps = { pods, type: ownership.type, clock, random };
      return newController(name, { workers })
        .for(pods.owners)
        .owns(pods.informer, ownership.selectorOf)
        .complete((key, signal) => reconcile(key, deps, signal));
    },
  };
}
