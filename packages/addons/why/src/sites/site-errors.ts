/** Reports the Ingresses and routes that keep answering with server errors, from the figures that the gateways publish. */

import {
  type Event,
  isReady,
  type Persisted,
  type Pod,
  resourceTypes,
  type Service,
  siteTraffic,
  trafficIn,
} from '@flotilla/api';
import { type Finding, finding, refKey, refOf } from '../finding.ts';
import { type Backend, followBackend } from '../kinds/backend.ts';
import { ingressBackends } from '../kinds/ingress.ts';
import { routeBackends, routeTypes } from '../kinds/route.ts';
import { podsOf } from '../kinds/service.ts';
import { endpointDelaySeconds, lastOutputSeconds, sitePodsMax } from '../limits.ts';
import { referencedObjects } from '../pods/references.ts';
import { isRouteRepaired } from '../repairs.ts';
import { logsCommand } from '../text.ts';
import { conditionOf, namesOf, type View, withheldEvidence } from '../view.ts';
import { workloadOf } from '../workloads.ts';
import { currentErrorRun, type ErrorRun } from './error-run.ts';
import { type Blame, blameFor, editsOf, releasesOf, rolloutsOf } from './last-change.ts';
import { loggedError } from './logged-error.ts';

interface Site {
  readonly object: Persisted;
  readonly backends: readonly Backend[];
}

interface ServingPod {
  readonly service: Persisted;
  readonly pod: Persisted<Pod>;
}

/** The kinds that can be in the chain of such a finding. */
const chainKinds: readonly string[] = ['Ingress', 'HTTPRoute', 'GRPCRoute', 'Service', 'Deployment', 'StatefulSet', 'DaemonSet'];

/** @param namespace omit for all namespaces */
export function siteErrorProblems(view: View, namespace: string | undefined): readonly Finding[] {
  const events = (view.list(resourceTypes.events, namespace) ?? []).filter(({ reason }) => reason === siteTraffic.reason);
  const bySite = Map.groupBy(events, ({ metadata, involvedObject }) => `${metadata.namespace} ${involvedObject.uid}`);
  return [...bySite.values()].flatMap((own) => {
    const { periods, failingAddresses } = trafficIn(own, view.nowMs);
    const run = currentErrorRun(periods, view.nowMs);
    const site = run && own[0] && siteOf(view, own[0]);
    return run && site ? explain(view, site, run, failingAddresses) : [];
  });
}

/** Those of the problems that concern this object. */
export function siteErrorsOf(view: View, object: Persisted): readonly Finding[] {
  if (!chainKinds.includes(object.kind ?? '')) return [];
  const key = refKey(refOf(object));
  return siteErrorProblems(view, object.metadata.namespace).filter(({ affected }) => affected.some((ref) => refKey(ref) === key));
}

function siteOf(view: View, { metadata: { namespace = '' }, involvedObject }: Event): Site | undefined {
  const { apiVersion = '', kind, name = '', uid = '' } = involvedObject;
  if (kind === 'Ingress') {
    const ingress = view.get(resourceTypes.ingresses, namespace, name);
    return ingress && ingress.metadata.uid === uid ? { object: ingress, backends: ingressBackends(ingress) } : undefined;
  }

  const type = routeTypes.find((candidate) => candidate.kind === kind);
  if (type === undefined) return undefined;
  const route = view.get(type, namespace, name);
  if (route !== undefined) return route?.metadata.uid === uid ? { object: route, backends: routeBackends(route) } : undefined;

  // The roles `view` and `edit` do not cover routes. The Event names the route, and the failing addresses show its Service.
  const backends = namesOf(view, resourceTypes.services, namespace).map((service) => ({
    namespace,
    name: service,
    port: undefined,
  }));
  // The cast is safe, because a finding reads only the kind and the name.
  return { object: { apiVersion, kind, metadata: { namespace, name, uid } } as Persisted, backends };
}

function readyPodsOf(view: View, services: readonly Persisted<Service>[]): readonly ServingPod[] {
  return [...new Set(services)].flatMap((service) =>
    (podsOf(view, service) ?? [])
      .filter((pod) => isReady(pod) && pod.metadata.deletionTimestamp === undefined)
      .map((pod) => ({ service, pod })),
  );
}

function explain(view: View, { object, backends }: Site, run: ErrorRun, addresses: readonly string[]): readonly Finding[] {
  const targets = backends.flatMap(({ namespace, name }) => view.get(resourceTypes.services, namespace, name) ?? []);
  const serving = readyPodsOf(view, targets);
  const isNew = ({ pod }: ServingPod) =>
    Date.parse(conditionOf(pod, 'Ready', 'True')?.lastTransitionTime ?? '') + endpointDelaySeconds * 1_000 > run.lastMs;
  const failing = serving.filter((one) => !isNew(one) && one.pod.status?.podIPs?.some(({ ip }) => addresses.includes(ip)));
  if (failing.length === 0) {
    // No figures are in yet for the pods that have replaced the failing ones.
    if (serving.some(isNew)) return [];
    // A backend without working pods has its own finding, or is scaled to zero on purpose.
    if (backends.some((backend) => followBackend(view, object, backend).length > 0)) return [];
    // The gateway names no address if it has reached no backend. Only such errors are ended by an edit or by a node's recovery.
    const isOfExternalBackend = serving.length === 0 && addresses.length > 0;
    const ready = serving.map(({ pod }) => pod);
    if (!isOfExternalBackend && isRouteRepaired(view, [object, ...targets], ready, run.lastMs)) return [];
  }

  const pods = failing.map(({ pod }) => pod);
  const workloads = pods.map((pod) => workloadOf(view, pod));
  const releases = releasesOf(view, [object, ...workloads]);
  // Nor are any in for a release that may have repaired it.
  if (releases.some(({ atMs }) => atMs > run.lastMs)) return [];

  const services = failing.map(({ service }) => service);
  const edits = editsOf([object, ...services, ...pods.flatMap((pod) => referencedObjects(view, pod))]);
  const blame = blameFor(run, [releases, rolloutsOf(view, workloads), edits], view.nowMs);
  const share = Math.round((100 * run.errors) / run.requests);
  const since = blame?.isClose ? `, since ${blame.change.title}` : '';
  const wayBack = blame?.hasWorked ? undefined : blame?.change.wayBack;
  const found = finding(object, {
    reason: 'ServerErrors',
    cause: `${object.kind} ${object.metadata.name} ${run.isOngoing ? `answers ${share} % of its` : `answered ${share} % of its last`} requests with a server error (5xx)${since}`,
    evidence: [
      `Of ${run.requests} requests since ${timeText(run.firstMs)}, ${run.errors} have failed.${run.healthyMs === undefined ? ' There are no earlier figures.' : ''}`,
      run.isOngoing
        ? undefined
        : `It has had no visitor since ${timeText(run.lastMs)}. If it works again, a visit ends this problem.`,
      blame && blameText(blame),
      loggedError(view, pods.slice(0, sitePodsMax), run.lastMs - lastOutputSeconds * 1_000) ??
        (pods[0] && withheldEvidence(view, pods[0])),
    ],
    fix:
      wayBack === undefined
        ? "Find the error in the backend's log. Also check what the backend depends on, such as a database."
        : `Correct the error and release again. Or, if ${blame?.change.title} is the cause, go back.`,
    command: wayBack ?? (pods[0] && logsCommand(pods[0].metadata.namespace, pods[0].metadata.name)),
  });

  const behind = new Set([...services, ...workloads]);
  const chain = [object, ...services.slice(0, 1), ...workloads.slice(0, 1)].map(refOf);
  return [{ ...found, chain, affected: [object, ...behind].map(refOf) }];
}

function blameText({ change, hasWorked }: Blame): string {
  return `The last change before the errors is ${change.title}, at ${timeText(change.atMs)}${hasWorked ? ', and it worked at first' : ''}.`;
}

function timeText(atMs: number): string {
  return `${new Date(atMs).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
}
