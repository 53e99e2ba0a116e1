/** A service's Deployment, Job or CronJob, and the Secrets that its pods read. */

import {
  type ComposePod,
  type Container,
  composeFileNames,
  composeNames,
  consoleNames,
  endedNames,
  type KubernetesObject,
  type PodSpec,
} from '@flotilla/api';
import {
  afterAnnotation,
  probeAnnotation,
  repeatAnnotation,
  secretKeysAnnotation,
  unwrittenClaimsAnnotation,
  valuedVariablesAnnotation,
} from '@flotilla/deploy';
import { backupHooksOf } from './backup-hooks.ts';
import { imageAnnotation } from './facts.ts';
import { healthcheckOf, healthOf, toSeconds } from './health.ts';
import { limitsAnnotationOf } from './limits.ts';
import { manifest, secretOf } from './manifest.ts';
import type { Context, Member } from './member.ts';
import { toHostName } from './names.ts';
import { namesOf, selectorOf } from './network.ts';
import { prerequisitesOf } from './order.ts';
import type { Placement } from './placement.ts';
import { claimVolume, type Mounts } from './pod-volumes.ts';
import { needsNoOverlap } from './ports.ts';
import { securityOf } from './security.ts';
import { readableByAllAnnotation } from './sent-files.ts';
import { valuedVariables } from './vanished-variables.ts';
import { Variables } from './variables.ts';

/** Docker's. */
const defaultStopGracePeriod = '10s';

export interface Parts {
  readonly members: readonly Member[];
  readonly mounts: Mounts;
  readonly readableByAll: readonly string[];
  readonly placement: Placement;
  readonly portToAwait: number | undefined;
}

export function workloadOf(context: Context, member: Member, parts: Parts): readonly KubernetesObject[] {
  const { label, service, replicas, schedule } = member;
  const { members, mounts, portToAwait } = parts;
  const order = service.deploy?.update_config?.order ?? (mounts.writesToClaim ? 'stop-first' : 'start-first');
  const isExclusive = order === 'stop-first' && !member.isJob;
  const variables = new Variables(context, member);
  const template = templateOf(context, member, { ...parts, variables, isAlone: isExclusive && replicas === 1 });
  const secrets = secretsOf(context, member, variables, parts);

  checkDependencies(context, member, members);
  const common = {
    [afterAnnotation]: prerequisitesOf(member, members),
    ...(member.image && { [imageAnnotation]: JSON.stringify(member.image) }),
    ...(mounts.unwrittenClaims.length > 0 && { [unwrittenClaimsAnnotation]: mounts.unwrittenClaims.join(',') }),
  };
  if (member.isJob) {
    const spec = {
      backoffLimit: retriesOf(member),
      ...(replicas > 1 && { completions: replicas, parallelism: replicas }),
      template,
    };
    if (schedule !== undefined) {
      context.report.note(`Runs on a schedule: ${member.name}, at "${schedule.schedule}" in ${schedule.timeZone}`);
      const periodic = { ...schedule, concurrencyPolicy: 'Forbid', jobTemplate: { spec } };
      return [...secrets, manifest('batch/v1', 'CronJob', { name: label, annotations: common }, { spec: periodic })];
    }

    const metadata = { name: label, annotations: { ...common, [repeatAnnotation]: 'on-change' } };
    return replicas === 0 ? [] : [...secrets, manifest('batch/v1', 'Job', metadata, { spec })];
  }

  // The first write to a mounted file changes only the strategy. Another template would restart the service.
  const protectsFile = mounts.writesToFile && service.deploy?.update_config?.order === undefined;
  const stopsFirst = isExclusive || protectsFile || needsNoOverlap(context, member);
  const strategy = stopsFirst ? { type: 'Recreate' } : { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 0 } };
  const declinesProbe = portToAwait === undefined && healthcheckOf(member) === undefined;
  const metadata = { name: label, annotations: { ...common, ...(declinesProbe && { [probeAnnotation]: 'none' }) } };
  const spec = { replicas, selector: { matchLabels: selectorOf(member) }, strategy, template };
  return [...secrets, manifest('apps/v1', 'Deployment', metadata, { spec })];
}

/** That of the environment also notes the service's variables. So the note stays with the values in a rollback or a failure. */
function secretsOf(
  context: Context,
  member: Member,
  { name, data }: Variables,
  { mounts: { files, archives, secretKeys }, readableByAll }: Parts,
): KubernetesObject[] {
  const valued = valuedVariables(context, member);
  const ofFiles = {
    [readableByAllAnnotation]: JSON.stringify(readableByAll),
    ...(secretKeys.length > 0 && { [secretKeysAnnotation]: secretKeys.join(',') }),
  };
  return [
    ...(data.size > 0 || valued !== undefined ? [secretOf(name, data, { [valuedVariablesAnnotation]: valued ?? '' })] : []),
    ...(files.size + archives.size > 0 ? [secretOf(`${member.label}-files`, files, ofFiles)] : []),
  ];
}

function checkDependencies({ report }: Context, { path, service }: Member, members: readonly Member[]): void {
  for (const other of members) {
    const isUnchecked = other.image !== undefined && healthcheckOf(other) === undefined && !other.isJob;
    if (isUnchecked && service.depends_on?.[other.name]?.condition === 'service_healthy')
      report.refuse(
        [...path, 'depends_on', other.name],
        `waits until ${other.name} is healthy, which has no healthcheck; add one`,
      );
  }
}

/** A migration that must not be repeated is not, unless the file asks for it. */
function retriesOf({ service: { restart = 'no', deploy } }: Member): number {
  const unlimited = 6; // Kubernetes' default
  const policy = deploy?.restart_policy;
  if (policy !== undefined) return policy.condition === 'none' ? 0 : (policy.max_attempts ?? unlimited);
  return restart === 'no' ? 0 : Number(restart.split(':')[1] ?? unlimited);
}

interface PodParts extends Parts {
  readonly variables: Variables;
  /** Whether two pods of the service must never run at once. */
  readonly isAlone: boolean;
}

function templateOf(context: Context, member: Member, parts: PodParts): object {
  const { report } = context;
  const { service, replicas } = member;
  const { members, mounts, variables, isAlone } = parts;
  const security = securityOf(member, report);
  const container = containerOf(context, member, parts);
  const health = healthOf(member, variables);
  const backupHooks = backupHooksOf(context, member, mounts, variables);

  const { stop_signal: stopSignal, stop_grace_period: grace = defaultStopGracePeriod } = service;
  const behavior: ComposePod = {
    ...security.named,
    ...(stopSignal && { stopSignal }),
    ...(mounts.fill.length > 0 && { fill: mounts.fill }),
    ...(replicas === 1 && { names: namesOf(member, members) }),
    ...(health && { healthyWithinSeconds: health.withinSeconds }),
  };

  const { architecture, unmounted } = parts.placement;
  const volumes = [...mounts.volumes, ...unmounted.map(claimVolume)];
  // Recreate does not cover an evicted pod, whose replacement would start on the data while it still stops.
  const alone = { labelSelector: { matchLabels: selectorOf(member) }, topologyKey: 'kubernetes.io/hostname' };
  const environment = {
    ...(variables.data.size > 0 && { envFrom: [{ secretRef: { name: variables.name } }] }),
    ...(variables.entries.length > 0 && { env: variables.entries }),
  };
  const spec = {
    containers: [{ ...container, ...environment, ...health?.probes, securityContext: security.container }],
    ...(volumes.length > 0 && { volumes }),
    ...(member.isJob && { restartPolicy: 'Never' }),
    terminationGracePeriodSeconds: toSeconds(grace),
    enableServiceLinks: false,
    automountServiceAccountToken: false,
    // The pause process is then PID 1, and reaps orphans.
    ...(service.init && { shareProcessNamespace: true }),
    ...(Object.keys(security.pod).length > 0 && { securityContext: security.pod }),
    ...hostNamesOf(context, member, isAlone),
    nodeSelector: {
      [composeNames.nodeLabel]: 'true',
      ...(mounts.forNodes && { [composeFileNames.nodeLabel]: 'true' }),
      ...(architecture && { 'kubernetes.io/arch': architecture }),
    },
    ...(isAlone && { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [alone] } } }),
  };
  const annotations = {
    [composeNames.podAnnotation]: JSON.stringify(behavior),
    ...(mounts.forNodes && { [composeFileNames.podAnnotation]: JSON.stringify(mounts.forNodes) }),
    ...limitsAnnotationOf(context, member, mounts),
    ...(staysEnded(member) && { [endedNames.staysEndedAnnotation]: 'true' }),
    ...(resetsEntrypoint(member) && { [consoleNames.noEntrypointAnnotation]: 'true' }),
    ...backupHooks,
  };
  return { metadata: { labels: selectorOf(member), annotations }, spec };
}

/** Whether the service is not started again after it has exited with 0. Visitors rely on a published one, so that always is. */
function staysEnded({ service: { restart = 'no', deploy }, isJob, sites, published }: Member): boolean {
  if (isJob || sites.length + published.length > 0) return false;
  const policy = deploy?.restart_policy === undefined ? restart : (deploy.restart_policy.condition ?? 'any');
  return ['no', 'none', 'on-failure'].includes(policy.replace(/:.*/, ''));
}

function resetsEntrypoint({ service }: Member): boolean {
  return service.entrypoint?.join('') === '';
}

function containerOf({ report }: Context, member: Member, { mounts, variables, portToAwait }: PodParts): Container {
  const { service, image, imageName, path } = member;
  const { entrypoint, command, working_dir: workingDir } = service;

  // An empty entrypoint removes the image's, which a pod can only say by stating the whole command.
  const isReset = resetsEntrypoint(member);
  const resetCommand = command?.length ? command : (image?.cmd ?? []);
  const [first, rest] = isReset ? [resetCommand, []] : [entrypoint ?? [], command ?? []];

  const hookOf = (key: 'post_start' | 'pre_stop') => {
    const [hook, second] = service[key] ?? [];
    if (second !== undefined) report.refuse([...path, key], 'a container has one such hook; join the commands with sh -c');
    return hook && { exec: { command: variables.command(key, hook.command) } };
  };
  const [postStart, preStop] = [hookOf('post_start'), hookOf('pre_stop')];

  return {
    name: member.label,
    image: image?.digest === undefined ? imageName : `${imageName}@${image.digest}`,
    // Otherwise a restart could upgrade a database whose tag is `latest`.
    imagePullPolicy: 'IfNotPresent',
    ...(first.length > 0 && { command: variables.command('entrypoint', first) }),
    ...(rest.length > 0 && { args: variables.command('command', rest) }),
    ...(workingDir && { workingDir }),
    ...(portToAwait !== undefined && { ports: [{ containerPort: portToAwait }] }),
    ...(mounts.volumeMounts.length > 0 && { volumeMounts: [...mounts.volumeMounts] }),
    ...resourcesOf(member),
    ...((postStart ?? preStop) && { lifecycle: { ...(postStart && { postStart }), ...(preStop && { preStop }) } }),
    ...(service.tty && { tty: true }),
    ...(service.stdin_open && { stdin: true }),
  };
}

function resourcesOf({ service }: Member): Pick<Container, 'resources'> {
  const { limits: upper, reservations: lower } = service.deploy?.resources ?? {};
  const quantities = (cpus: unknown, memory: unknown) => ({
    ...(Number(cpus) > 0 && { cpu: `${Math.max(1, Math.round(Number(cpus) * 1_000))}m` }),
    ...(Number(memory) > 0 && { memory: String(memory) }),
  });
  const limits = quantities(upper?.cpus ?? service.cpus, upper?.memory ?? service.mem_limit);

  // Kubernetes would reserve the whole limit, where Docker reserves nothing.
  const nothing = Object.fromEntries(Object.keys(limits).map((resource) => [resource, '0']));
  const requests = { ...nothing, ...quantities(lower?.cpus, lower?.memory ?? service.mem_reservation) };
  if (Object.keys(requests).length === 0) return {};
  return { resources: { ...(Object.keys(limits).length > 0 && { limits }), requests } };
}

function hostNamesOf({ report }: Context, { name, label, service }: Member, isAlone: boolean): Partial<PodSpec> {
  const { hostname, extra_hosts: extraHosts = [], dns_search: searches = [], dns_opt: options = [] } = service;
  const entries = extraHosts.flatMap((text) => {
    const [, host = '', ip = ''] = /^([^=:]+)[=:]\[?(.*?)\]?$/.exec(text) ?? [];
    if (ip !== 'host-gateway') return { host: host.toLowerCase(), ip };
    return report.ignore(name, `extra_hosts ${host}`, 'your own machine is not in the cluster') ?? [];
  });
  const hostAliases = [...Map.groupBy(entries, ({ ip }) => ip)].map(([ip, own]) => ({
    ip,
    hostnames: own.map(({ host }) => host),
  }));

  const parsedOptions = options
    .map((option) => option.split(':'))
    .map(([key = '', value]) => ({ name: key, ...(value && { value }) }));
  // Programs such as RabbitMQ name their data after the host, and a pod's name changes with each eviction.
  const hostnameOverride = hostname ? toHostName(hostname) : isAlone && label;
  if (hostname && hostnameOverride !== hostname)
    report.note(`Renamed: the host name ${hostname} of ${name} is ${hostnameOverride}`);
  return {
    ...(hostnameOverride && { hostnameOverride }),
    ...(hostAliases.length > 0 && { hostAliases }),
    ...(searches.length + options.length > 0 && { dnsConfig: { searches: [...searches], options: parsedOptions } }),
  };
}
