import { equalJson, hasReason, resourceTypes, type Service } from '@flotilla/api';
import { done, type ManagerContext, type Runnable, together } from '@flotilla/controller-kit';
import type { LoadBalancers } from '../provider.js';

const name = 'service-lb-controller';
const everything = 'all';

/** Gives the provider all Services whenever a LoadBalancer Service changes, and writes the resulting statuses and events. */
export function startServiceController(
  { informers, recorder, newController }: ManagerContext,
  loadBalancers: LoadBalancers,
): Runnable {
  const services = informers.informer(resourceTypes.services);
  const events = recorder('service-controller');
  const ifLoadBalancer = ({ spec, status }: Service) =>
    spec.type === 'LoadBalancer' || status?.loadBalancer?.ingress !== undefined ? [everything] : [];

  const reconcile = async (_key: string, signal: AbortSignal) => {
    for (const [key, assignment] of await loadBalancers.sync(services.list())) {
      const service = services.get(key);
      if (service === undefined) continue;
      if ('error' in assignment) {
        events.warning(service, 'SyncLoadBalancerFailed', `Error syncing load balancer: ${assignment.error}`);
        continue;
      }
      const { ingress, warning } = assignment;
      if (warning !== undefined) events.warning(service, 'UnsupportedLoadBalancerSetting', warning);
      if (equalJson(ingress, service.status?.loadBalancer?.ingress ?? [])) continue;
      try {
        await services.resource.updateStatus(
          { ...service, status: { ...service.status, loadBalancer: { ingress } } },
          { signal },
        );
      } catch (error) {
        if (!hasReason(error, 'NotFound')) throw error;
      }
      if (ingress.length > 0) events.normal(service, 'EnsuredLoadBalancer', 'Ensured load balancer');
    }
    return done;
  };
  return together(newController(name).watches(services, ifLoadBalancer).complete(reconcile), (signal) =>
    loadBalancers.run(signal),
  );
}
