/** The state of applications, for `flotilla releases` and the dashboard. It lists each kind once, however many there are. */

import { type Event, type ResourceNames, resourceTypes, siteTraffic, sumOfPeriods, trafficIn } from '@flotilla/api';
import { compareText, errorMessage, urlHost } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { type Application, type LastRelease, lastReleaseIn, markOf, nameIn } from '@flotilla/records';
import { type Finding, Snapshot, type View } from '@flotilla/why';
import type { Entrance } from '../site/addresses.ts';
import { entranceOf } from '../site/entrance.ts';
import { findingsIn } from './findings.ts';
import { healthOf, type Verdict } from './health.ts';
import { type Members, membersIn, workloadTypes } from './members.ts';
import { type MemoryOf, readPodMemory } from './pod-memory.ts';
import { type Released, releasedWorkloads } from './released-workloads.ts';
import { urlsOf } from './urls.ts';

/** A figure is absent if it is not known. */
export interface ApplicationSummary extends Application, Verdict {
  readonly urls: readonly string[];
  readonly pods?: { readonly ready: number; readonly wanted: number } | undefined;
  readonly memoryBytes?: number | undefined;
  /** The requests to its sites in the last hour, and those that got a server error. */
  readonly traffic?: { readonly requests: number; readonly errors: number } | undefined;
  readonly lastRelease?: LastRelease | undefined;
}

export interface Survey {
  /** By namespace and name. */
  readonly applications: readonly {
    readonly summary: ApplicationSummary;
    readonly members: Members;
    readonly findings: readonly Finding[];
    readonly released: Released;
  }[];
  /** True if neither the records nor the Deployments could be listed, so that an empty list means nothing. */
  readonly isHidden: boolean;
  /** What could not be checked. */
  readonly skipped: readonly string[];
  /** What has been read, for a caller that shows more. */
  readonly snapshot: Snapshot;
  readonly memoryOf: MemoryOf;
}

interface SurveyOptions {
  /** Undefined for all. */
  readonly namespace: string | undefined;
  readonly signal: AbortSignal;
  /** Whether findings quote logs, which takes requests for each failing pod. */
  readonly quotesLogs?: boolean;
  /** See `why`. */
  readonly openPorts?: Set<string> | undefined;
}

/** After this time, the summary does without the URLs, or without a record. */
const readTimeoutMs = 20_000;

/** Without any of these, a problem could go unseen. A user of one namespace has them all, unlike nodes and routes. */
const neededTypes: readonly ResourceNames[] = [
  ...workloadTypes,
  resourceTypes.services,
  resourceTypes.ingresses,
  resourceTypes.events,
];

/** @throws StatusError or ConnectionError if the API server fails */
export async function surveyApplications(client: ApiClient, options: SurveyOptions): Promise<Survey> {
  const { namespace, signal, quotesLogs = false, openPorts } = options;
  const allNamespaces = namespace === undefined;
  const snapshot = new Snapshot(client, { allNamespaces, openPorts, isPartialUseful: true });
  const inTime = () => AbortSignal.any([signal, AbortSignal.timeout(readTimeoutMs)]);
  const [findingsByMark, memoryOf, entrance] = await Promise.all([
    snapshot.settle((view) => findingsIn(view, namespace, quotesLogs)),
    readPodMemory(client, namespace),
    entranceOf({
      client,
      signal: inTime(),
      apiHost: urlHost(new URL(client.transport.server)),
    }).catch((error: unknown) => void snapshot.skipped.add(`URLs: ${errorMessage(error)}`)),
  ]);
  const all = await snapshot.settle((view) => membersIn(view, namespace));
  const withReleased = await Promise.all(
    all
      .toSorted((a, b) => compareText(a.namespace, b.namespace) || compareText(a.name, b.name))
      .map(async (members) => ({ members, released: await releasedWorkloads(client, members, inTime()) })),
  );

  const found = await snapshot.settle((view) => {
    const context = { view, memoryOf, entrance, gap: gapIn(snapshot, namespace), events: trafficEventsIn(view, namespace) };
    const applications = withReleased.map(({ members, released }) => {
      const findings = findingsByMark.get(markOf(members)) ?? [];
      return { members, findings, released, summary: summaryOf(members, findings, released, context) };
    });
    const isHidden = !view.list(resourceTypes.secrets, namespace) && !view.list(resourceTypes.deployments, namespace);
    return { applications, isHidden };
  });
  // That would read as a cluster without applications.
  if (found.applications.length === 0 && snapshot.isIncomplete) throw snapshot.failures[0];
  return { ...found, skipped: [...snapshot.skipped], snapshot, memoryOf };
}

/** The Events in which gateways publish their figures, by the UID of the site. */
export function trafficEventsIn(view: View, namespace: string | undefined): ReadonlyMap<string | undefined, readonly Event[]> {
  const events = (view.list(resourceTypes.events, namespace) ?? []).filter(({ reason }) => reason === siteTraffic.reason);
  return Map.groupBy(events, ({ involvedObject }) => involvedObject.uid);
}

function gapIn(snapshot: Snapshot, namespace: string | undefined): string | undefined {
  const unread = neededTypes.filter((type) => snapshot.list(type, namespace) === undefined).map(({ plural }) => plural);
  if (snapshot.isIncomplete) return 'It could not be checked, because requests to the cluster failed or took too long';
  return unread.length === 0 ? undefined : `It could not be checked, because you may not list ${unread.join(', ')}`;
}

interface Context {
  readonly view: View;
  readonly memoryOf: MemoryOf;
  readonly entrance: Entrance | undefined;
  readonly gap: string | undefined;
  readonly events: ReturnType<typeof trafficEventsIn>;
}

function summaryOf(members: Members, findings: readonly Finding[], released: Released, context: Context): ApplicationSummary {
  const { view, memoryOf, entrance, gap, events } = context;
  const { namespace, name, workloads, sites, records } = members;
  try {
    const lastRelease = lastReleaseIn(members, records);
    const replicas = workloads.flatMap((workload) => workload.replicas ?? []);
    const total = (field: 'ready' | 'wanted') => replicas.reduce((sum, counts) => sum + counts[field], 0);
    const seesPods = view.list(resourceTypes.pods, namespace) !== undefined;

    const atHome = released.workloads.filter((one) => one.namespace === namespace);
    const missing = atHome.filter((one) => view.get(one.type, namespace, one.name) === null).map((one) => nameIn(namespace, one));
    const isElsewhere = atHome.length === 0 && released.workloads.length > 0;
    const ownGap = isElsewhere ? 'It could not be checked, because its workloads are in other namespaces' : released.gap;

    const published = sites
      .flatMap(({ metadata }) => events.get(metadata.uid) ?? [])
      .filter(({ metadata }) => metadata.namespace === namespace);
    const { requests, errors } = sumOfPeriods(trafficIn(published, view.nowMs).periods);
    return {
      namespace,
      name,
      ...healthOf({ members, findings, lastRelease, missing, gap: gap ?? ownGap }),
      urls: entrance === undefined ? [] : urlsOf(view, members, entrance),
      pods: seesPods && replicas.length > 0 ? { ready: total('ready'), wanted: total('wanted') } : undefined,
      memoryBytes: memoryOf(workloads.flatMap(({ pods }) => pods)),
      traffic: requests === 0 ? undefined : { requests, errors },
      lastRelease,
    };
  } catch (error) {
    // One odd object must not hide the other applications.
    return { namespace, name, health: 'unknown', cause: `It could not be checked: ${errorMessage(error)}`, urls: [] };
  }
}
