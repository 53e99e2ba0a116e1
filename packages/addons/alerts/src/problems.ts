import { createHash } from 'node:crypto';
import type { Finding, ObjectRef, Report, Warning } from '@flotilla/why';
import { affectedLinesMax, causesMax, evidenceLinesMax, type patienceMs, textBytesMax } from './limits.ts';
import { plainLine } from './plain-text.ts';

/** A finding or an early warning, as plain text of bounded size. */
export interface Problem {
  /** The same for as long as the problem lasts, whichever control plane observes it. */
  readonly key: string;
  readonly reason: string;
  readonly severity: 'critical' | 'warning';
  /** Decides how long it must last. */
  readonly kind: keyof typeof patienceMs;
  readonly cause: string;
  readonly evidence: readonly string[];
  readonly fix: string;
  readonly command?: string | undefined;
  readonly namespace?: string | undefined;
  /** The object that shows the symptom. */
  readonly object?: string | undefined;
  /** A digest of what is affected, to notice when that changes. Records of release 0.6 have none. */
  readonly scope?: string | undefined;
  /** Set for a warning, whose key is this and a number. See `withStableKeys`. */
  readonly series?: string | undefined;
  /** What a warning is about, if `why` says so. Its key then has this in place of the number. */
  readonly subject?: string | undefined;
  /** The machine that is down, if that is the problem. */
  readonly lostHost?: string | undefined;
  /** For a Service that is down: the keys of the problems that affect it. */
  readonly causes?: readonly string[] | undefined;
}

export interface Observation {
  readonly problems: readonly Problem[];
  /** False if the cluster could not be checked, so that a problem which is not listed may still exist. */
  readonly isComplete: boolean;
  /** The objects that a lost host affects. `why` reports nothing else about them. */
  readonly hidden: ReadonlySet<string>;
}

/** The findings that mean a lost host. The first that applies words the message. */
const hostReasons = ['NodeUnreachable', 'NodeNotReady', 'ControlPlaneDown'];
const deliberateReasons = ['NodeCordoned', 'VolumeOnDrainedNode', 'VolumeMoving', 'Paused', 'RunningOperation'];
const workloadKinds = [
  'Pod',
  'Service',
  'Deployment',
  'StatefulSet',
  'DaemonSet',
  'ReplicaSet',
  'ReplicationController',
  'Job',
  'HorizontalPodAutoscaler',
];
/** These could arrive only once they are over. */
const ownReasons = ['AlertsNotDelivered', 'AlertsStopped'];
/** The effects of faults that have their own alerts if they last. */
const symptomReasons = ['NodesAvoided', 'TrafficNotDrained'];
/** A role may name a resource that its users never need. */
const roleReasons = ['SessionRole', 'DriverRole'];

const refText = ({ kind, namespace, name }: ObjectRef) => `${kind} ${namespace === undefined ? '' : `${namespace}/`}${name}`;

const digest = (text: string) => createHash('sha256').update(text).digest('base64').slice(0, 12);

/** The affected objects. A controller stands for the objects that it creates, whose names keep changing. */
function affectedNames(affected: readonly ObjectRef[]): readonly string[] {
  const has = (...kinds: string[]) => affected.some(({ kind }) => kinds.includes(kind));
  const omitted = [
    ...(has('Deployment', 'ReplicaSet', 'StatefulSet', 'DaemonSet', 'Job', 'CronJob') ? ['Pod'] : []),
    ...(has('Deployment') ? ['ReplicaSet'] : []),
    ...(has('CronJob') ? ['Job'] : []),
  ];
  return affected
    .filter(({ kind }) => !omitted.includes(kind))
    .map(refText)
    .sort();
}

/** Whether it is the fault of a node or an add-on, which affects whatever happens to depend on that, such as a passing Job. */
function isShared({ reason, chain }: Finding): boolean {
  const root = chain.at(-1);
  return root?.kind === 'Node' || (reason === 'NoEndpoints' && root?.namespace === 'kube-system');
}

function affectedLines(names: readonly string[]): readonly string[] {
  const lines: string[] = [];
  for (const [index, name] of names.entries()) {
    const extended = `${lines.at(-1)}, ${name}`;
    if (lines.length > 0 && Buffer.byteLength(extended) <= textBytesMax.evidence) lines[lines.length - 1] = extended;
    else if (lines.length < affectedLinesMax) lines.push(`Affected: ${name}`);
    else return [...lines, `Affected: ${names.length - index} more`];
  }
  return lines;
}

/** Drops measurements, such as the 81 of "81 % used". Digits in names and addresses stay, and so does "and 2 more". */
function withoutFigures(cause: string): string {
  return cause.replace(/(?<![\w./-])\d+(\.\d+)?(?![\w.-]| more)/g, '');
}

function bounded(problem: Problem): Problem {
  const { key, reason, cause, evidence, fix, command } = problem;
  return {
    ...problem,
    key: plainLine(key, textBytesMax.cause),
    reason: plainLine(reason, textBytesMax.evidence),
    cause: plainLine(cause, textBytesMax.cause),
    evidence: evidence.slice(0, evidenceLinesMax).map((line) => plainLine(line, textBytesMax.evidence)),
    fix: plainLine(fix, textBytesMax.fix),
    // Part of a command would do something else.
    command: command !== undefined && plainLine(command, textBytesMax.command) === command ? command : undefined,
  };
}

/** A problem of the whole cluster, of which there is at most one for each reason. */
export function clusterProblem(reason: string, cause: string, evidence: readonly string[], fix: string): Problem {
  return bounded({ key: reason, reason, severity: 'critical', kind: 'usual', cause, evidence, fix });
}

/** @param host the control plane that observes it, which cannot tell whether the others work without it */
export function outage(host: string, { cause, evidence, fix }: Pick<Finding, 'cause' | 'evidence' | 'fix'>): Observation {
  const problem = clusterProblem('ClusterDown', cause, [`As seen from ${host}.`, ...evidence], fix.text);
  return { problems: [{ ...problem, kind: 'host' }], isComplete: false, hidden: new Set() };
}

export function observationOf({ findings, warnings = [], downServices = [] }: Report, host: string): Observation {
  const noQuorum = findings.find(({ reason }) => reason === 'NoQuorum');
  if (noQuorum !== undefined) return outage(host, noQuorum);
  const losses = hostReasons.flatMap((reason) => findings.filter((finding) => finding.reason === reason));
  const hostOf = (finding: Finding) => finding.host ?? finding.chain.at(-1)?.name ?? '';
  const hosts = [...new Set(losses.map(hostOf))];
  // A warning with a finding's reason only sums up those findings.
  const isNew = ({ reason }: Warning) => !ownReasons.includes(reason) && !findings.some((finding) => finding.reason === reason);
  const causes = warnings.filter(({ reason }) => !symptomReasons.includes(reason) && !roleReasons.includes(reason));
  return {
    problems: [
      ...hosts.flatMap((name) =>
        hostProblem(
          name,
          losses.filter((finding) => hostOf(finding) === name),
        ),
      ),
      ...downServices.map((service) => serviceProblem(service, findings)),
      ...findings.filter((finding) => !losses.includes(finding)).map(findingProblem),
      ...warningProblems(causes.filter(isNew)),
    ],
    isComplete: true,
    hidden: new Set(losses.flatMap(({ affected }) => affected.map(refText))),
  };
}

function hostProblem(host: string, [first, ...others]: readonly Finding[]): readonly Problem[] {
  if (first === undefined) return [];
  const affected = first.affected.filter(
    ({ kind, namespace }) => namespace !== undefined && kind !== 'Pod' && kind !== 'ReplicaSet',
  );
  const problem = bounded({
    key: `HostDown ${host}`,
    reason: 'HostDown',
    severity: 'critical',
    kind: 'host',
    cause: first.cause,
    evidence: [
      ...affectedLines(affected.map(refText)),
      ...others.flatMap(({ evidence }) => evidence.slice(0, 1)),
      ...first.evidence,
    ],
    fix: first.fix.text,
    command: first.fix.command,
    lostHost: host,
  });
  return [problem];
}

function serviceProblem(service: ObjectRef, findings: readonly Finding[]): Problem {
  const { name, namespace } = service;
  const isService = (ref: ObjectRef) => refText(ref) === refText(service);
  const all = findings.filter(({ affected }) => affected.some(isService));
  // A shared fault also affects Services that are up, so it is the cause only if its node is lost or there is no other.
  const own = all.filter((finding) => !isShared(finding) || hostReasons.includes(finding.reason));
  const causes = (own.length > 0 ? own : all).slice(0, causesMax);
  const fix = causes[0]?.fix ?? { text: 'Check its pods.', command: `flotilla why -n ${namespace} service/${name}` };
  return bounded({
    key: `ServiceDown ${namespace}/${name}`,
    reason: 'ServiceDown',
    severity: 'critical',
    kind: 'outage',
    cause: `Service ${name} is down: it has no ready pod`,
    evidence: causes.map(({ cause }) => cause),
    fix: fix.text,
    command: fix.command,
    namespace,
    causes: causes.map(({ id }) => plainLine(id, textBytesMax.cause)),
  });
}

function findingProblem(finding: Finding): Problem {
  const { id, reason, cause, evidence, fix, chain, affected } = finding;
  const names = affectedNames(affected);
  const root = chain.at(-1);
  const faulty = affected.filter(({ kind, namespace }) => kind === root?.kind && namespace === root.namespace);
  const isWorkload = workloadKinds.includes(root?.kind ?? '') || reason === 'DeadWebhook';
  const faultKind = isWorkload ? 'workload' : 'usual';
  const isDeliberate = deliberateReasons.includes(reason);
  return bounded({
    key: id,
    reason,
    severity: isDeliberate ? 'warning' : 'critical',
    kind: isDeliberate ? 'deliberate' : faultKind,
    cause,
    evidence: [...(affected.length > 1 ? affectedLines(names) : []), ...evidence],
    scope: digest((isShared(finding) ? affectedNames(faulty) : names).join()),
    fix: fix.text,
    command: fix.command,
    namespace: root?.namespace,
    object: chain[0] && refText(chain[0]),
  });
}

/** @param host the control plane whose own files they are about */
export function warningProblems(warnings: readonly Warning[], host?: string): readonly Problem[] {
  return warnings.map(({ reason, subject, cause, fix }, index) => {
    // The cause is no key, because it has figures that change.
    const ordinal = warnings.slice(0, index).filter((earlier) => earlier.reason === reason).length + 1;
    const series = `${reason} ${host ?? 'cluster'}`;
    return bounded({
      key: `${series} ${subject ?? ordinal}`,
      series,
      subject: subject && plainLine(subject, textBytesMax.cause),
      scope: digest(subject ?? withoutFigures(cause)),
      reason,
      severity: 'warning',
      kind: deliberateReasons.includes(reason) ? 'deliberate' : 'usual',
      cause: host === undefined ? cause : `On ${host}: ${cause}`,
      evidence: [],
      fix,
    });
  });
}

/**
 * Warnings without a subject have no identity, so those of one reason are numbered. When the first of two ends, the second must
 * not take its number, or the wrong one would be resolved. So a warning keeps the key of the known one with its scope. Any other
 * continues a known one without a subject that is left over, as in a record of release 0.6, or gets a key of its own.
 * @param ended the problems whose last message is still due. Another problem under such a key would replace that message.
 */
export function withStableKeys(
  problems: readonly Problem[],
  known: readonly Problem[],
  ended: readonly Problem[],
): readonly Problem[] {
  const warnings = problems.filter(({ series }) => series !== undefined);
  const keys = new Map<Problem, string>();
  const taken = new Set<string>();
  const unclaimed = ({ series }: Problem) => known.filter(({ key }) => key.startsWith(`${series} `) && !taken.has(key));
  const assign = (keyOf: (warning: Problem) => string | undefined) => {
    for (const warning of warnings) {
      const key = keys.get(warning) ?? keyOf(warning);
      if (key === undefined) continue;
      keys.set(warning, key);
      taken.add(key);
    }
  };
  assign((warning) => unclaimed(warning).find(({ scope }) => scope === warning.scope)?.key);
  assign((warning) => unclaimed(warning).find(({ subject }) => subject === undefined)?.key);
  assign(({ key, series, subject, scope }) => {
    if (subject !== undefined) return key;
    const isUsed = (candidate: string) =>
      taken.has(candidate) || ended.some((old) => old.key === candidate && old.scope !== scope);
    let ordinal = 1;
    while (isUsed(`${series} ${ordinal}`)) ordinal++;
    return `${series} ${ordinal}`;
  });
  return problems.map((problem) => ({ ...problem, key: keys.get(problem) ?? problem.key }));
}
