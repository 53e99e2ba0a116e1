import { apiVersionOf, type Persisted, type Pod, type ResourceNames, resourceTypes } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { analyseCluster, analyseInfrastructure, analyseObject, analysers, withSurroundings } from './analysers.ts';
import { type ApplicationFindings, byApplication } from './applications.ts';
import { analyseConnection } from './connection.ts';
import { downServices } from './down-services.ts';
import { endedSummary } from './ended.ts';
import type { Warning } from './finding.ts';
import { type Analysis, type Finding, group, isProblem, type ObjectRef, refOf } from './finding.ts';
import { ineffectiveRuleWarnings } from './ineffective-rules.ts';
import { learnerProblems, storeQuorumProblems } from './infrastructure/store.ts';
import { slowDiskProblems } from './infrastructure/store-capacity.ts';
import type { Backend } from './kinds/backend.ts';
import { type NodePlacement, placementOf } from './placement.ts';
import { withLoopbackPorts } from './pods/loopback.ts';
import { pressureWarnings } from './pressure-warnings.ts';
import { spreadWarnings } from './replica-spread.ts';
import { Snapshot, type SnapshotOptions } from './snapshot.ts';
import { taintWarnings } from './tainted-nodes.ts';
import { tally } from './text.ts';
import { undrainedPodWarnings } from './undrained-pods.ts';
import type { View } from './view.ts';
import { clusterWarnings } from './warnings.ts';

/** What `flotilla why -o json` prints and the dashboard renders. */
export interface Report extends Analysis {
  /** The diagnosed object. Absent in a report on a whole cluster or namespace. */
  readonly object?: ObjectRef;
  /** What could not be checked, for lack of a permission or because a request failed. */
  readonly skipped: readonly string[];
  /** Set if a request failed or timed out, so that problems may be missing. A lack of permissions does not set it. */
  readonly incomplete?: boolean;
  /** Set if those permissions allowed no check at all, so that the lack of findings means nothing. */
  readonly checkedNothing?: boolean;
  /** What will stop the cluster later. Only a report on the whole cluster has them. */
  readonly warnings?: readonly Warning[];
  /** The Services without a ready pod at this moment, if `listsDownServices` was set. */
  readonly downServices?: readonly ObjectRef[];
  readonly placement?: readonly NodePlacement[];
}

interface ClusterOptions {
  readonly namespace?: string | undefined;
  /** For a caller that checks the whole cluster repeatedly, and so can tell an outage from a restart. */
  readonly listsDownServices?: boolean;
}

export interface ObjectOptions extends Pick<SnapshotOptions, 'openPorts' | 'redactor' | 'isPartialUseful'> {
  /** When to add the scheduler's result per node for a pod. Default: never. */
  readonly placement?: 'always' | 'unschedulable' | 'never';
  /**
   * Also reports the server errors that visitors have got, and the faults of the nodes and add-ons that their traffic needs.
   * They are left out by default, because a release must not be judged by them.
   */
  readonly includesTraffic?: boolean;
}

const placementReasons: readonly string[] = ['Unschedulable', 'RequestTooLarge', 'NoDevices', 'NodeSelectorMismatch'];

/** @throws StatusError or ConnectionError if the API server fails */
export async function diagnose(
  client: ApiClient,
  type: ResourceNames,
  read: Persisted,
  options: ObjectOptions = {},
): Promise<Report> {
  const object = { ...read, apiVersion: apiVersionOf(type), kind: type.kind };
  const snapshot = new Snapshot(client, options);
  const analysis = await snapshot.settle((view) => withLoopbackPorts(view, object, analyseObject(view, type, object)));
  const findings = options.includesTraffic
    ? await snapshot.settle((view) => withSurroundings(view, type, object, analysis.findings))
    : analysis.findings;
  const report = reportOn(snapshot, object, `${type.kind} ${object.metadata.name}`, { ...analysis, findings });
  const isRelevant = analysis.findings.some(({ reason }) => placementReasons.includes(reason));
  const isWanted = options.placement === 'always' || (options.placement === 'unschedulable' && isRelevant);
  if (!isWanted || type.group !== '' || type.plural !== 'pods') return report;
  try {
    // The cast is safe, because the resource type was checked to be pods.
    return { ...report, placement: await placementOf(client, read as Persisted<Pod>) };
  } catch (error) {
    const reason = `scheduler scores, which need read access to nodes, pods and storage in all namespaces: ${errorMessage(error)}`;
    return { ...report, skipped: [...report.skipped, reason] };
  }
}

/**
 * Diagnoses a whole cluster or one namespace. For a user who may not read all namespaces, it checks the client's default one.
 * @throws StatusError or ConnectionError if the API server fails
 */
export async function diagnoseCluster(
  client: ApiClient,
  { namespace, listsDownServices = false, ...options }: Omit<SnapshotOptions, 'allNamespaces'> & ClusterOptions = {},
): Promise<Report> {
  const snapshot = new Snapshot(client, { ...options, allNamespaces: namespace === undefined });
  const warn = (view: View) => [
    ...clusterWarnings(view),
    ...taintWarnings(view),
    ...spreadWarnings(view),
    ...undrainedPodWarnings(view),
    ...pressureWarnings(view),
    ...ineffectiveRuleWarnings(view),
  ];
  const ended = (view: View) => endedSummary(view, namespace);
  const report = await clusterReport(snapshot, (view) => analyseCluster(view, namespace), warn, namespace, ended);
  const coversCluster = report.warnings !== undefined;
  if (listsDownServices && coversCluster) return { ...report, downServices: await snapshot.settle(downServices) };
  if (report.skipped.length === 0) return report;

  const hasChecked = snapshot.hasResponse && analysers.some(({ type }) => snapshot.list(type, namespace) !== undefined);
  if (snapshot.isIncomplete) {
    if (hasChecked || report.findings.length > 0) return report;
    throw snapshot.failures[0];
  }

  const isConfined = namespace === undefined && snapshot.list(resourceTypes.pods) === undefined;
  if (isConfined) {
    const home = client.defaultNamespace;
    const own = await diagnoseCluster(client, { ...options, namespace: home });
    if (own.checkedNothing !== true) return withOwnNamespace(report, own, home);
  }
  if (hasChecked || report.findings.length > 0) return report;

  const scope = namespace === undefined ? 'all namespaces' : `namespace ${namespace}`;
  const summary = `Nothing was checked, because you may not list objects in ${scope}. Name a namespace of yours: flotilla why -n NAMESPACE`;
  return { ...report, summary, checkedNothing: true };
}

/**
 * The report on one application.
 * @returns undefined if the namespace has none of its objects that the user may read
 * @throws StatusError or ConnectionError if the API server fails
 */
export async function diagnoseApplication(
  client: ApiClient,
  { namespace, name }: Omit<ApplicationFindings, 'findings'>,
  options: Omit<SnapshotOptions, 'allNamespaces'> = {},
): Promise<Report | undefined> {
  const snapshot = new Snapshot(client, options);
  const all = await snapshot.settle((view) => byApplication(view, analyseCluster(view, namespace), namespace));
  const application = all.find((one) => one.namespace === namespace && one.name === name);
  if (application === undefined && snapshot.isIncomplete) throw snapshot.failures[0];
  if (application === undefined) return undefined;

  const { findings } = application;
  const summary = `${tally(findings)} for application ${name} (namespace ${namespace})${checkedScope(snapshot) ?? ''}.`;
  return { summary, findings, ...gapsOf(snapshot) };
}

/** An analyser's summary counts what it was not given as absent, so an incomplete report has none of it. */
function reportOn(snapshot: Snapshot, object: Persisted, subject: string, { summary, findings }: Analysis): Report {
  const partial = `${tally(findings.filter(isProblem))} for ${subject}${checkedScope(snapshot)}.`;
  return { object: refOf(object), summary: snapshot.isIncomplete ? partial : summary, findings, ...gapsOf(snapshot) };
}

function gapsOf({ skipped, isIncomplete }: Snapshot): Pick<Report, 'skipped' | 'incomplete'> {
  return { skipped: [...skipped], ...(isIncomplete && { incomplete: true }) };
}

/** Adds the report on a user's namespace to the little that the user may see of the whole cluster. */
function withOwnNamespace(cluster: Report, own: Report, namespace: string): Report {
  const findings = group([...cluster.findings, ...own.findings]);
  const scope = cluster.findings.length === 0 ? `namespace ${namespace}` : 'the resources that you may read';
  const others = `namespaces other than ${namespace}, because you may not list the pods of all; choose one with "flotilla why -n NAMESPACE"`;
  const report = { ...cluster, summary: `${tally(findings)} in ${scope}.`, findings, skipped: [others, ...own.skipped] };
  return own.incomplete ? { ...report, summary: `${tally(findings)} in what could be checked.`, incomplete: true } : report;
}

/** @returns undefined if everything was checked */
function checkedScope({ isIncomplete, skipped }: Snapshot): string | undefined {
  if (isIncomplete) return ' in what could be checked';
  return skipped.size > 0 ? ' in the resources that you may read' : undefined;
}

/**
 * Diagnoses the store, DNS and the nodes.
 * @throws StatusError or ConnectionError if the API server fails
 */
export function diagnoseInfrastructure(client: ApiClient): Promise<Report> {
  return clusterReport(new Snapshot(client), analyseInfrastructure, clusterWarnings, undefined);
}

/**
 * Finds store members that do not vote. It reads only ComponentStatuses, and finds nothing if that is forbidden.
 * @throws StatusError or ConnectionError if the API server fails
 */
export function diagnoseStoreLearners(client: ApiClient): Promise<readonly Finding[]> {
  return new Snapshot(client).settle(learnerProblems);
}

async function clusterReport(
  snapshot: Snapshot,
  analyse: (view: View) => readonly Finding[],
  warn: (view: View) => readonly Warning[],
  namespace: string | undefined,
  remark: (view: View) => readonly string[] = () => [],
): Promise<Report> {
  // Check the store's quorum first. Without it other reads fail, but the API server still reports the health
  // of the store's members.
  const fatal = namespace === undefined ? await snapshot.settle(storeQuorumProblems) : [];
  if (fatal.length > 0 && !(await snapshot.canRead()))
    return {
      summary: 'Nothing else can be checked until the store has quorum.',
      findings: [...(await snapshot.settle(slowDiskProblems)), ...fatal],
      skipped: [],
    };
  const findings = await snapshot.settle(analyse);
  const warnings = namespace === undefined ? { warnings: await snapshot.settle(warn) } : {};
  const askedScope = namespace === undefined ? '' : ` in namespace ${namespace}`;
  const remarks = await snapshot.settle(remark);
  const summary = [`${tally(findings)}${checkedScope(snapshot) ?? askedScope}.`, ...remarks].join(' ');
  return { summary, findings, ...warnings, ...gapsOf(snapshot) };
}

/**
 * Diagnoses why a pod cannot reach a Service.
 * @throws StatusError or ConnectionError if the API server fails
 */
export async function diagnoseConnection(
  client: ApiClient,
  from: Persisted<Pod>,
  to: Backend,
  options: Pick<SnapshotOptions, 'isPartialUseful'> = {},
): Promise<Report> {
  const pod = { ...from, apiVersion: 'v1', kind: 'Pod' } as const;
  const snapshot = new Snapshot(client, options);
  const analysis = await snapshot.settle((view) => analyseConnection(view, pod, to));
  return reportOn(snapshot, pod, `the connection from pod ${pod.metadata.name} to Service ${to.name}`, analysis);
}
