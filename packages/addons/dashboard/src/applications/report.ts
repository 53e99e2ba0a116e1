import { resourceTypes, trafficIn } from '@flotilla/api';
import { shellWords } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import {
  type ApplicationSummary,
  changesOf,
  errorShareText,
  type Members,
  RecordCache,
  siteTypes,
  surveyApplications,
  trafficEventsIn,
} from '@flotilla/deploy/summary';
import { contentOf, History, imagesOf, lastGood, markOf } from '@flotilla/records';
import { refOf, type View } from '@flotilla/why';
import type { Application, ApplicationList, ApplicationReport, ListedApplication, Release } from './report-types.ts';
import { serviceOf, volumesOf } from './services.ts';
import { summarize } from './traffic-summary.ts';

interface Options {
  readonly signal: AbortSignal;
  readonly openPorts: Set<string>;
}

const releasesCache = new RecordCache<Pick<ApplicationReport, 'releases' | 'recordWarnings' | 'areRecordsHidden'>>();

/** @throws StatusError */
export async function applicationList(
  client: ApiClient,
  namespace: string | undefined,
  options: Options,
): Promise<ApplicationList> {
  const { applications, isHidden, skipped } = await surveyApplications(client, { ...options, namespace });
  return { applications: applications.map(({ summary }) => listed(summary)), isHidden, skipped };
}

function listed(summary: ApplicationSummary): ListedApplication {
  return { ...summary, errorShare: summary.traffic && errorShareText(summary.traffic) };
}

/**
 * What the page of an application shows. Records stay on the server, because they hold the values of Secrets.
 * @throws StatusError
 */
export async function applicationReport(
  client: ApiClient,
  application: Application,
  options: Options,
): Promise<ApplicationReport> {
  const { namespace } = application;
  const { applications, snapshot, skipped, memoryOf } = await surveyApplications(client, {
    ...options,
    namespace,
    quotesLogs: true,
  });

  const found = applications.find(({ summary }) => markOf(summary) === markOf(application));
  const { workloads = [], claims = [], sites = [], records = [] } = found?.members ?? {};
  const releases = await releasesCache.get(client, application, records, async () => {
    const history = await History.open({ client, signal: options.signal }, application);
    return { releases: releasesOf(history), recordWarnings: history.warnings, areRecordsHidden: !history.isReadable };
  });
  const spansNamespaces = found?.released.workloads.some((one) => one.namespace !== namespace);
  const details = await snapshot.settle((view) => ({
    volumes: volumesOf(view, workloads, claims),
    ...sitesOf(view, namespace, sites),
  }));
  return {
    nowMs: snapshot.nowMs,
    summary: found && listed(found.summary),
    findings: found?.findings ?? [],
    skipped: spansNamespaces ? ['its workloads in other namespaces', ...skipped] : skipped,
    services: workloads.map((workload) => serviceOf(workload, memoryOf)),
    ...details,
    ...releases,
  };
}

function sitesOf(
  view: View,
  namespace: string,
  sites: Members['sites'],
): Pick<ApplicationReport, 'sites' | 'unreadSites' | 'isTrafficHidden'> {
  const trafficOf = (home: string | undefined, uid: string | undefined) =>
    summarize(trafficIn(trafficEventsIn(view, home).get(uid) ?? [], view.nowMs).periods);

  // The roles `view` and `edit` do not cover routes, but the Events name those that have visitors.
  const hiddenKinds = siteTypes.filter((type) => view.list(type, namespace) === undefined).map(({ kind }) => kind);
  const unreadSites = [...trafficEventsIn(view, namespace).values()].flatMap(([event]) => {
    const { apiVersion = '', kind = '', name = '', uid } = event?.involvedObject ?? {};
    return hiddenKinds.includes(kind) ? { apiVersion, kind, namespace, name, traffic: trafficOf(namespace, uid) } : [];
  });
  return {
    sites: sites.map((site) => ({ ...refOf(site), traffic: trafficOf(site.metadata.namespace, site.metadata.uid) })),
    unreadSites,
    isTrafficHidden: view.list(resourceTypes.events, namespace) === undefined,
  };
}

function releasesOf({ application, records }: History): readonly Release[] {
  const current = lastGood(records);
  const command = ['flotilla', 'deploy', '-n', application.namespace, `--app=${application.name}`, '--rollback'];

  return records.toReversed().map((record): Release => {
    const { number, result, origin, returnsTo, time, user, commit, objects } = record;
    const isInPlace = record === current && records.every((later) => later.number <= number || later.result === 'undone');
    const isDestination = !isInPlace && (result === 'good' || result === 'withdrawn');
    const wayBack = isDestination ? shellWords(...command, String(number)) : undefined;
    // The record's own list also has the images that it replaced.
    const images = [...new Set(objects.flatMap((entry) => imagesOf(entry, contentOf(entry))))];
    const changes = origin === 'removal' ? [] : changesOf(application.namespace, records, record);
    return { number, result, origin, returnsTo, time, user, commit, images, changes, isInPlace, wayBack };
  });
}
