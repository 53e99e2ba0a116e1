import { type Container, type PodSpec, type ResourceNames, resourceTypes } from '@flotilla/api';
import { pick, type Random, randomInt } from '@flotilla/base';
import { type Script, scriptCommand } from '@flotilla/kubelet/scripted-runtime';

/** A workload in the simulation, such as a Deployment. `name` is both the object's name and its pods' `app` label. */
export interface Workload {
  readonly name: string;
  readonly type: ResourceNames;
  readonly isScalable: boolean;
  readonly hasRollouts: boolean;
  spec(random: Random): object;
}

export const workloads: readonly Workload[] = [
  {
    name: 'web',
    type: resourceTypes.deployments,
    isScalable: true,
    hasRollouts: true,
    spec: (random) => ({ ...replicated('web', random), strategy: { type: pick(random, ['RollingUpdate', 'Recreate']) } }),
  },
  {
    name: 'db',
    type: resourceTypes.statefulSets,
    isScalable: true,
    hasRollouts: true,
    spec: (random) => ({
      ...replicated('db', random),
      serviceName: 'db',
      podManagementPolicy: pick(random, ['OrderedReady', 'Parallel']),
    }),
  },
  {
    name: 'agent',
    type: resourceTypes.daemonSets,
    isScalable: false,
    hasRollouts: true,
    spec(random) {
      const { selector, template } = replicated('agent', random);
      const maxSurge = randomInt(random, 0, 2);
      return { selector, template, updateStrategy: { rollingUpdate: { maxSurge, maxUnavailable: 1 - maxSurge } } };
    },
  },
  {
    name: 'batch',
    type: resourceTypes.jobs,
    isScalable: false,
    hasRollouts: false,
    spec: (random) => ({
      completions: randomInt(random, 1, 4),
      parallelism: randomInt(random, 1, 3),
      backoffLimit: 2,
      completionMode: pick(random, ['NonIndexed', 'Indexed']),
      template: { spec: podSpec(random, pick(random, ['Never', 'OnFailure'])) },
    }),
  },
  {
    name: 'solo',
    type: resourceTypes.pods,
    isScalable: false,
    hasRollouts: false,
    spec: (random) => podSpec(random, pick(random, ['Always', 'Always', 'OnFailure', 'Never'])),
  },
];

function replicated(app: string, random: Random) {
  return {
    replicas: randomInt(random, 1, 3),
    selector: { matchLabels: { app } },
    template: { metadata: { labels: { app, version: '0' } }, spec: podSpec(random, 'Always') },
  };
}

function podSpec(random: Random, restartPolicy: Required<PodSpec>['restartPolicy']): PodSpec {
  const sometimes = (chance: number) => random.next() < chance;
  const exitCode = restartPolicy === 'Never' && sometimes(0.3) ? 1 : 0;
  const ending = restartPolicy === 'Always' ? {} : { runMs: pick(random, [0, 3_000, 15_000]), exitCode };
  const main = {
    ...container('main', random, { ...ending, warmUpMs: 4_000 }),
    ...(sometimes(0.5) && { livenessProbe: { exec: { command: ['healthy'] }, periodSeconds: 5, failureThreshold: 1 } }),
    ...(sometimes(0.3) && { readinessProbe: { exec: { command: ['true'] } } }),
  };
  return {
    restartPolicy,
    terminationGracePeriodSeconds: pick(random, [5, 10, 20]),
    initContainers: [
      ...(sometimes(0.2) ? [container('init', random, { runMs: 1_000 })] : []),
      ...(sometimes(0.2) ? [{ ...container('sidecar', random, {}), restartPolicy: 'Always' }] : []),
    ],
    containers: [main, ...(sometimes(0.2) ? [container('second', random, ending)] : [])],
  };
}

function container(name: string, random: Random, script: Script): Container {
  const lifecycle = {
    preStop: { exec: { command: ['sleep', pick(random, ['0', '1', '3'])] } },
    ...(random.next() < 0.2 && { postStart: { exec: { command: ['true'] } } }),
  };
  return {
    name,
    image: 'app:0',
    command: scriptCommand({ ...script, termMs: pick(random, [0, 1_500, 4_000, null]) }),
    // The API allows no hooks in an ordinary init container.
    ...(name !== 'init' && { lifecycle }),
  };
}
