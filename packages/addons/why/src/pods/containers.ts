import {
  type ContainerStateTerminated,
  isComposePod,
  type Persisted,
  type Pod,
  type Probe,
  parseQuantity,
  podIsTerminal,
} from '@flotilla/api';
import { type Finding, finding, refInSameNamespace } from '../finding.ts';
import { batchSecondsMin, controllerGraceSeconds, recoveredSeconds, stableRunSeconds } from '../limits.ts';
import { count, flag, logsCommand, patchCommand } from '../text.ts';
import { eventsOf, eventTime, isRecent, quotable, secondsSince, type View } from '../view.ts';
import { workloadCommand, workloadScope } from '../workloads.ts';
import { clampedLimits, composeServiceText, failedFill, healthyWithinSeconds, limitsEvidence, unsharedFile } from './compose.ts';
import { deviceProblem } from './devices.ts';
import { exitsWithError, logEvidence } from './exit.ts';
import { imageProblem, imageReasons } from './image.ts';
import { removedDigest } from './image-digest.ts';
import { isRefused, loopbackProbe } from './loopback.ts';
import { reportedAsMissing } from './references.ts';
import { startFix } from './start-advice.ts';
import { startSeconds } from './starting.ts';
import type { Cause, Subject } from './subject.ts';

export function containerProblems(view: View, pod: Persisted<Pod>): readonly Finding[] {
  const { initContainers = [], containers, restartPolicy = 'Always' } = pod.spec;
  const statuses = [...(pod.status?.initContainerStatuses ?? []), ...(pod.status?.containerStatuses ?? [])];

  return [...initContainers, ...containers].flatMap((container) => {
    const status = statuses.find(({ name }) => name === container.name);
    if (status === undefined) return [];

    const waiting = status.state?.waiting;
    if (waiting !== undefined && imageReasons.includes(waiting.reason ?? ''))
      return removedDigest(view, pod, container, waiting) ?? imageProblem(view, pod, container, waiting);

    const isInit = initContainers.includes(container);
    const isSidecar = isInit && container.restartPolicy === 'Always';
    // A sidecar of a failed pod was stopped with the pod, so it is not the cause.
    if (isSidecar && pod.status?.phase === 'Failed') return [];

    const title = `${isInit ? 'Init container' : 'Container'} ${container.name} of pod ${pod.metadata.name}`;
    const subject = {
      view,
      pod,
      container,
      status,
      title,
      mayFinish: isInit ? !isSidecar : (container.restartPolicy ?? restartPolicy) !== 'Always',
    };

    const cause =
      deviceProblem(pod, status, title) ??
      notCreated(subject) ??
      crashed(subject) ??
      lostProcess(subject) ??
      notReady(subject) ??
      (isInit && !isSidecar ? blocking(subject) : (unsharedFile(subject) ?? clampedLimits(subject)));
    if (cause === undefined) return [];
    return finding(pod, cause.root === undefined ? { scope: workloadScope(view, pod, container.name), ...cause } : cause);
  });
}

/** The exit codes of a program that was asked to stop, or was killed. */
const stopCodes: readonly number[] = [0, 137, 143];

/** The reasons for waiting that do not mean that the container could not be created. */
const otherWaitingReasons: readonly string[] = [
  '',
  'ContainerCreating',
  'PodInitializing',
  'RestartingAllContainers',
  'CrashLoopBackOff',
  'RunContainerError',
];

function notCreated(subject: Subject): Cause | undefined {
  const { view, pod, status, title } = subject;
  const { reason = '', message = '' } = status.state?.waiting ?? {};
  if (otherWaitingReasons.includes(reason)) return undefined;

  const known =
    failedFill(subject, message) ?? (reason === 'CreateContainerConfigError' ? reportedAsMissing(view, pod, message) : undefined);
  if (known !== undefined) return known;

  const [, key, kind = '', name = ''] = /couldn't find key (\S+) in (Secret|ConfigMap) \S+\/(\S+)/.exec(message) ?? [];
  if (key !== undefined) {
    const patch = { [kind === 'Secret' ? 'stringData' : 'data']: { [key]: 'VALUE' } };
    return {
      reason: 'MissingKey',
      cause: `${kind} "${name}" has no key "${key}"`,
      evidence: [`${title} reads an environment variable from it.`],
      fix: 'Add the key, or correct it in the pod spec.',
      command: patchCommand({ kind, metadata: { ...pod.metadata, name } }, patch),
      root: refInSameNamespace(pod, kind, name),
      scope: `${kind} ${pod.metadata.namespace}/${name} ${key}`,
    };
  }

  const fix = reason === 'PostStartHookError' ? 'Correct or remove the postStart hook.' : startFix(pod, message);
  const detail = reason === 'PostStartHookError' ? quotable(view, pod, message) : message;
  return { reason, cause: `${title} cannot start: ${detail || reason}`, fix };
}

function crashed(subject: Subject): Cause | undefined {
  const { view, pod, container, status, mayFinish } = subject;
  const { running, terminated } = status.state ?? {};
  const exit = terminated ?? status.lastState?.terminated;
  if (exit === undefined || (exit.exitCode === 0 && mayFinish)) return undefined;
  if (wasLost(exit)) return pod.status?.phase === 'Failed' ? lost(subject) : undefined;
  if (endedWithSandbox(pod, exit)) return undefined;

  const isOom = exit.reason === 'OOMKilled';
  const probe = killingProbe(subject, exit);
  if (running !== undefined && !isStillLooping(subject, exit, isOom || probe !== undefined)) return undefined;

  const restarts = status.restartCount > 0 ? `Restarted ${count(status.restartCount, 'time')}.` : undefined;
  if (isOom) return outOfMemory(subject, restarts);
  if (exit.reason === 'StartError' || exit.reason === 'ContainerCannotRun') return startError(subject, exit);

  if (probe === undefined && exit.exitCode !== 0) {
    const cause = exitsWithError(subject, exit, restarts);
    return { ...cause, evidence: [...(cause.evidence ?? []), limitsEvidence(pod)] };
  }

  const evidence = [restarts, ...logEvidence(view.log(pod, container.name, running !== undefined))];
  if (probe === undefined && isWorker(subject, exit)) return notReady(subject) ?? { ...runsInBatches(subject), evidence };
  if (probe === undefined) return { ...exitsImmediately(subject), evidence };
  return killedByProbe(subject, probe, evidence);
}

/** The message of the probe that has caused the exit, if any. */
function killingProbe(subject: Subject, exit: ContainerStateTerminated): string | undefined {
  // Kubelets drop repeated events, so older ones still count if the exit code fits a kill.
  const mayBeKilled = stopCodes.includes(exit.exitCode);
  return failedProbe(subject, /^(Liveness|Startup) probe/, mayBeKilled ? undefined : exit.startedAt, true);
}

function isStillLooping(subject: Subject, exit: ContainerStateTerminated, wasKilled: boolean): boolean {
  return (subject.status.restartCount > 1 || wasKilled) && !hasRecovered(subject, exit, wasKilled);
}

function startError({ view, pod, container, title }: Subject, exit: ContainerStateTerminated): Cause {
  return {
    reason: 'StartError',
    cause: `${title} cannot start: ${quotable(view, pod, exit.message) ?? exit.reason}`,
    evidence: [quotable(view, pod, container.command && `command: ${JSON.stringify(container.command)}`), limitsEvidence(pod)],
    fix: startFix(pod, exit.message),
  };
}

function killedByProbe(subject: Subject, message: string, evidence: readonly (string | undefined)[]): Cause {
  const { container, status, title } = subject;
  const isStartup = message.startsWith('Startup');
  const probe = isStartup ? container.startupProbe : container.livenessProbe;
  const loopback = loopbackProbe(subject, probe, message, status.state?.running !== undefined);
  if (loopback !== undefined) return { ...loopback, isNormal: false };

  const { failure, evidence: line } = describeProbe(subject, probe, message);
  return {
    reason: 'ProbeKills',
    cause: `${title} is restarted by its ${isStartup ? 'startup' : 'liveness'} probe${failure}`,
    evidence: [line, ...evidence],
    fix: 'Correct the probe. If the application starts slowly, add a startupProbe or raise failureThreshold.',
  };
}

/** Whether a Compose service that has exited with 0 did its work first. */
function isWorker({ pod, status }: Subject, { startedAt = '', finishedAt = '' }: ContainerStateTerminated): boolean {
  return isComposePod(pod) && (status.ready || Date.parse(finishedAt) - Date.parse(startedAt) >= batchSecondsMin * 1_000);
}

function runsInBatches({ pod, title }: Subject): Cause {
  return {
    reason: 'RunsInBatches',
    isNormal: true,
    cause: `${title} exits with code 0 and is started again, after up to a minute if it ran for less than ${batchSecondsMin} s`,
    fix: `A worker needs no change. For a task that should run once, set "restart: on-failure" on ${composeServiceText(pod)}.`,
  };
}

function exitsImmediately({ pod, title }: Subject): Cause {
  return {
    reason: 'ExitsImmediately',
    cause: `${title} exits with code 0 and is restarted, because restartPolicy is Always`,
    fix: isComposePod(pod)
      ? `For a task that finishes, set "restart: on-failure" on ${composeServiceText(pod)}, and do not publish it. Otherwise run a process that stays in the foreground.`
      : 'Run a process that stays in the foreground, or use a Job for a task that finishes.',
  };
}

/** Whether the node ended the container, as by a power cut, so that its exit code and its log say nothing about the cause. */
function wasLost({ reason, message = '' }: ContainerStateTerminated): boolean {
  return (
    reason === 'ContainerStatusUnknown' || reason === 'Unknown' || message.startsWith('the shim of the container was killed')
  );
}

/** Whether the container was stopped with the rest of a pod that is to run again, as when its machine shuts down. */
function endedWithSandbox(pod: Pod, { exitCode, reason, finishedAt = '' }: ContainerStateTerminated): boolean {
  if (podIsTerminal(pod) || reason === 'OOMKilled' || !stopCodes.includes(exitCode)) return false;
  const sandbox = pod.status?.conditions?.find(({ type }) => type === 'PodReadyToStartContainers');
  return sandbox?.status === 'False' || Date.parse(sandbox?.lastTransitionTime ?? '') > Date.parse(finishedAt);
}

function lost({ pod, title }: Subject): Cause {
  return {
    reason: 'ContainerLost',
    cause: `${title} was lost when node ${pod.spec.nodeName} or its container runtime stopped`,
    fix: 'Run the pod or its Job again. The application did not fail.',
  };
}

/**
 * Whether a running container has left its crash loop. The restart count does not tell, because it never falls.
 * @param wasKilled by the kernel or a probe, which happens again while it is ready
 */
function hasRecovered({ view, container, status }: Subject, exit: ContainerStateTerminated, wasKilled: boolean): boolean {
  const seconds = secondsSince(view, status.state?.running?.startedAt);
  if (seconds > recoveredSeconds) return true;
  if (wasKilled || !status.ready) return false;
  const lastRunSeconds = (Date.parse(exit.finishedAt ?? '') - Date.parse(exit.startedAt ?? '')) / 1_000;
  const hasOutlasted = seconds > 2 * lastRunSeconds + controllerGraceSeconds;
  return container.readinessProbe !== undefined || lastRunSeconds > stableRunSeconds || hasOutlasted;
}

function outOfMemory({ view, pod, container, title }: Subject, restarts: string | undefined): Cause {
  const limit = container.resources?.limits?.['memory'];
  const evidence = ['The kernel killed it (OOMKilled).', restarts];
  if (limit === undefined) {
    const fix = 'Set a memory request that covers its usage, so that it is scheduled on a node with enough.';
    return {
      reason: 'OOMKilled',
      cause: `${title} was killed because node ${pod.spec.nodeName} ran out of memory`,
      evidence,
      fix,
    };
  }
  const doubled = `${Math.ceil((2 * Number(parseQuantity(limit).nano / 1_000_000_000n)) / 2 ** 20)}Mi`;
  return {
    reason: 'OOMKilled',
    cause: `${title} exceeds its memory limit of ${limit}`,
    evidence,
    fix: 'Raise the memory limit, or make the application use less.',
    command: workloadCommand(view, pod, 'set resources', flag('-c', container.name), flag('--limits', `memory=${doubled}`)),
  };
}

/** A Compose service that runs on after the kernel has killed one of its processes. */
function lostProcess(subject: Subject): Cause | undefined {
  const { view, pod, container, status } = subject;
  const startedMs = Date.parse(status.state?.running?.startedAt ?? '');
  const isKnown = eventsOf(view, pod)
    .filter(
      ({ reason, involvedObject }) => reason === 'ProcessOOMKilled' && involvedObject.fieldPath?.includes(`{${container.name}}`),
    )
    .some((event) => Date.parse(eventTime(event)) >= startedMs && isRecent(view, eventTime(event), stableRunSeconds));
  if (!isKnown) return undefined;

  const limit = container.resources?.limits?.['memory'];
  const probe = notReady(subject);
  return {
    reason: 'ProcessOOMKilled',
    // A service that is still starting may replace the process.
    isNormal: !status.ready && probe?.isNormal !== false,
    cause: `${subject.title} has lost a process, because ${limit === undefined ? 'its node ran out of memory' : `it reached its memory limit of ${limit}`}`,
    evidence: ['The kernel killed that process, and the container keeps running.', probe?.cause],
    fix: `Raise ${limit === undefined ? 'mem_reservation' : 'mem_limit'} of ${composeServiceText(pod)}, or make the application use less.`,
  };
}

function notReady(subject: Subject): Cause | undefined {
  const { view, pod, container, status, title } = subject;
  if (status.state?.running === undefined || status.ready) return undefined;
  const isStartup = status.started === false;
  // A container that has just started is not judged by the events of an earlier run.
  const { startedAt } = status.state.running;
  const since = secondsSince(view, startedAt) > recoveredSeconds ? undefined : startedAt;
  const message = failedProbe(subject, isStartup ? /^Startup probe/ : /^Readiness probe/, since);
  if (message === undefined) return undefined;

  const probe = isStartup ? container.startupProbe : container.readinessProbe;
  const allowedSeconds = isStartup ? healthyWithinSeconds(pod, container) : undefined;
  const isNormal =
    allowedSeconds === undefined
      ? status.restartCount === 0 && isRecent(view, startedAt, startSeconds(pod, container))
      : isRecent(view, startedAt, allowedSeconds);
  const loopback = loopbackProbe(subject, probe, message, false);
  if (loopback !== undefined) return { isNormal, ...loopback };

  const { failure, evidence } = describeProbe(subject, probe, message);
  return {
    reason: 'ProbeFails',
    isNormal,
    cause: `${title} fails its ${isStartup ? 'startup' : 'readiness'} probe${failure}`,
    evidence: [evidence, limitsEvidence(pod)],
    fix: probeFix(pod, message),
  };
}

function probeFix(pod: Pod, message: string): string {
  if (isComposePod(pod))
    return `Check the application's log and what it depends on. If it works or only starts slowly, correct the healthcheck of ${composeServiceText(pod)}, or raise its start_period.`;
  return isRefused(message)
    ? "Check the application's log, and that it listens on the probe's port on 0.0.0.0, not 127.0.0.1."
    : "Check the application's log and what it depends on. If it works, correct the probe's port, path or command.";
}

/** An init container that keeps running, typically while it waits for a dependency. */
function blocking({ view, pod, container, status, title }: Subject): Cause | undefined {
  if (secondsSince(view, status.state?.running?.startedAt) <= recoveredSeconds) return undefined;
  return {
    reason: 'InitContainerRuns',
    cause: `${title} has not finished since ${status.state?.running?.startedAt}`,
    evidence: logEvidence(view.log(pod, container.name, false)),
    fix: 'Check what it waits for. A sidecar needs restartPolicy: Always.',
    command: logsCommand(pod.metadata.namespace, pod.metadata.name, flag('-c', container.name)),
  };
}

/**
 * @param since earlier events do not count
 * @param isFatal only a failure for which the kubelet killed the container counts
 */
function failedProbe(
  { view, pod, container }: Subject,
  kind: RegExp,
  since: string | undefined,
  isFatal = false,
): string | undefined {
  const events = eventsOf(view, pod)
    .filter(({ involvedObject }) => involvedObject.fieldPath?.includes(`{${container.name}}`))
    .filter((event) => since === undefined || Date.parse(eventTime(event)) >= Date.parse(since));
  if (isFatal && !events.some(({ message = '' }) => /failed (liveness|startup) probe/.test(message))) return undefined;
  return events.find(({ reason, message = '' }) => reason === 'Unhealthy' && kind.test(message))?.message?.trim();
}

/** @param message of the event about the probe's failure */
function describeProbe(
  { view, pod }: Subject,
  probe: Probe | undefined,
  message: string,
): { failure: string; evidence: string | undefined } {
  // Only a command has output. The kubelet words the failures of the other probes.
  const isKubelets = probe !== undefined && probe.exec === undefined && view.hidesOutput !== true;
  const [output, evidence] = [message.replace(/^\w+ probe \w+: /, ''), probeText(probe)].map((text) =>
    isKubelets ? text : quotable(view, pod, text),
  );
  return { failure: output === undefined ? '' : `: ${output}`, evidence };
}

function probeText({ httpGet, tcpSocket, exec, grpc }: Probe = {}): string {
  if (httpGet !== undefined) return `Probe: GET ${httpGet.path ?? '/'} on port ${httpGet.port}`;
  return exec === undefined
    ? `Probe: ${grpc ? 'gRPC' : 'TCP'} port ${(grpc ?? tcpSocket)?.port}`
    : `Probe: exec ${JSON.stringify(exec.command)}`;
}
