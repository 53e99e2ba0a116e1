import { equalJson, type Persisted, type Pod, resourceTypes } from '@flotilla/api';
import { keyOf, namespaceIndex } from '@flotilla/client';
import { runController } from '@flotilla/controller-kit';
import type { Controller, ControllerContext } from '../../controller.js';
import { wantsHints, ZoneHints } from './hints.js';
import { selects } from './plan.js';
import { byService, type EndpointDeps, reconcile, serviceIndex } from './reconcile.js';
import { zoneOf } from './topology.js';
import { TriggerTimes } from './trigger-times.js';
import { capacityOf } from './zone-shares.js';

const workers = 5;

const slicesName = 'endpointslice-controller';
const endpointsName = 'endpoints-controller';

/** Writes the EndpointSlices of Services. Its loop also does the work of `endpointsController`, since both compute the same addresses. */
export const endpointSliceController: Controller = {
  name: slicesName,
  alias: 'endpointslice',
  start: (context) => startLoop(context, { slices: true, endpoints: !context.settings.disabledControllers?.has(endpointsName) }),
};

/** Writes the Endpoints of Services. It runs a loop only while `endpointSliceController` is disabled. */
export const endpointsController: Controller = {
  name: endpointsName,
  alias: 'endpoint',
  start: (context) =>
    context.settings.disabledControllers?.has(slicesName)
      ? startLoop(context, { slices: false, endpoints: true })
      : async () => {},
};

/** Triggered by Services, pods, zones of nodes, and changes to its own results. */
function startLoop(context: ControllerContext, writes: EndpointDeps['writes']): ReturnType<Controller['start']> {
  const { client, informers, log, recorder, workQueue } = context;
  const queue = workQueue('endpointslice-controller');
  const services = informers.informer(resourceTypes.services);
  const pods = informers.informer(resourceTypes.pods);
  const nodes = informers.informer(resourceTypes.nodes);
  const slices = informers.informer(resourceTypes.endpointSlices);
  const endpoints = informers.informer(resourceTypes.endpoints);
  slices.addIndex(serviceIndex, byService);

  const wake = (object: Persisted) => queue.add(keyOf(object));
  const wakeServices = (pod: Persisted<Pod>) => {
    for (const service of services.byIndex(namespaceIndex, pod.metadata.namespace ?? '')) {
      if (selects(service, pod)) wake(service);
    }
  };
  services.addHandler({ added: wake, updated: (_before, service) => wake(service), deleted: wake });
  pods.addHandler({
    added: wakeServices,
    updated(before, pod) {
      if (before.metadata.labels !== pod.metadata.labels) wakeServices(before);
      wakeServices(pod);
    },
    deleted: wakeServices,
  });
  const wakeHinted = () => {
    for (const service of services.list()) if (wantsHints(service)) wake(service);
  };
  const wakeAll = () => {
    for (const service of services.list()) wake(service);
  };
  nodes.addHandler({
    added: (node) => {
      if (zoneOf(node) !== undefined) wakeAll();
      else wakeHinted();
    },
    updated: (before, node) => {
      if (zoneOf(before) !== zoneOf(node)) wakeAll();
      else if (!equalJson(capacityOf(before) ?? null, capacityOf(node) ?? null)) wakeHinted();
    },
    deleted: wakeHinted,
  });
  const wakeOfSlice = (slice: Parameters<typeof byService>[0]) => {
    for (const key of byService(slice)) queue.add(key);
  };
  slices.addHandler({ added: wakeOfSlice, updated: (_before, slice) => wakeOfSlice(slice), deleted: wakeOfSlice });
  endpoints.addHandler({ added: wake, updated: (_before, object) => wake(object), deleted: wake });

  const deps = {
    services,
    pods,
    nodes,
    slices,
    endpoints,
    sliceClient: client.resource(resourceTypes.endpointSlices),
    writes,
    endpointsClient: (context.forController?.(endpointsName) ?? context).client.resource(resourceTypes.endpoints),
    triggerTimes: new TriggerTimes(),
    hints: new ZoneHints(recorder('endpoint-slice-controller')),
  };
  const run = (key: string, signal: AbortSignal) => reconcile(key, deps, signal);
  return (signal) => runController({ name: 'endpointslice-controller', queue, workers, reconcile: run, log }, signal);
}
