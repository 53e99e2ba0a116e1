/** Recognizes the differences that the manual lists in `reference/docker-differences.md`, each as narrowly as it is stated there. */

import { accessTo, type Project, type Service, type Step } from './draw.ts';

/** A fact that `agent.sh` reports differently under the two engines, or a service's `state`. */
export interface Difference {
  readonly name: string;
  readonly service: Service;
  readonly fact: string;
  readonly docker: string;
  readonly flotilla: string;
  readonly project: Project;
  /** The last one. */
  readonly step: Step;
  /** The sources that the owner has edited. */
  readonly edits: { readonly unreleased: ReadonlySet<string>; readonly all: ReadonlySet<string> };
}

const targets: Readonly<Record<string, string>> = {
  './app.conf': '/etc/app/app.conf',
  './password.txt': '/run/secrets/password',
  './site': '/site/',
  './data': '/data/',
};

const pathOf = (fact: string) => fact.replace(/^content of /, '');
const alwaysRestarts = ({ restart }: Service) => restart === 'always' || restart === 'unless-stopped';
const isHostName = (fact: string) => fact === 'host name' || fact === 'variable HOSTNAME';

function hasCrashed({ name, step }: Difference): boolean {
  if (step.kind === 'exit') return step.service === name && step.code !== 0;
  return step.kind === 'out of memory' && step.service === name && step.process === 'main';
}

function isUnknownToDocker({ service, project, fact }: Difference): boolean {
  const asked = fact.replace(/^request to /, '');
  const shared = Object.entries(project.services).flatMap(([name, other]) =>
    Object.entries(other.networks)
      .filter(([network]) => network in service.networks)
      .flatMap(([, { aliases = [] }]) => [name, `PROJECT-${name}-1`, other.hostname, ...aliases]),
  );
  return asked !== fact && !shared.includes(asked);
}

function sharesNetworkWith({ service, project }: Difference, name: string): boolean {
  return Object.keys(project.services[name]?.networks ?? {}).some((network) => network in service.networks);
}

/** By the names in the page's first column. */
export const deliberate: Readonly<Record<string, (difference: Difference) => boolean>> = {
  Crash: (one) => one.fact === 'state' && one.flotilla === 'runs' && hasCrashed(one) && !alwaysRestarts(one.service),
  'Restart of the host': ({ fact, flotilla, step, service }) =>
    fact === 'state' && flotilla === 'runs' && step.kind === 'restart of the host' && !alwaysRestarts(service),
  'Ended service': ({ fact, flotilla, step, service }) =>
    fact === 'state' && flotilla === 'ended' && step.kind === 'release' && !alwaysRestarts(service),

  'Edited file': ({ fact, edits }) => edits.unreleased.values().some((source) => pathOf(fact).startsWith(targets[source]!)),
  'Edited data': ({ fact, edits, project }) =>
    edits.all.has('./data') &&
    Object.values(project.services).some((service) => accessTo('./data', service) === 'rw') &&
    /^\/data\/(index|sub\/old|edit-\d+)$/.test(pathOf(fact)),
  'Secrets and configs': ({ fact, flotilla }) =>
    /^\/(run\/secrets\/token|etc\/app\/inline) is writable$/.test(fact) && flotilla === 'no',
  'Mode of a tmpfs': ({ fact, docker, flotilla }) =>
    fact === '/scratch'
      ? docker.startsWith('directory 755 ') && ['directory 1777 0:0', 'directory 775 1234:0'].includes(flotilla)
      : pathOf(fact) === '/scratch/rows' && docker === 'absent',
  'New volume': ({ fact, docker, flotilla }) =>
    ['/state', '/bare', '/missing', '/empty'].includes(fact) &&
    /^directory 7[57]5 0:0$/.test(docker) &&
    flotilla === 'directory 777 0:0',

  'Host name': ({ fact, service }) => isHostName(fact) && service.hostname === undefined,
  'Names of other networks': (one) =>
    isUnknownToDocker(one) &&
    // On a busy machine, Docker's lookup of an unknown name times out.
    ['unknown name', 'no connection'].includes(one.docker) &&
    (one.flotilla === 'no connection' || sharesNetworkWith(one, one.flotilla)),

  'Standard input': ({ fact, docker, flotilla }) =>
    fact === 'standard streams' && docker === 'character special file fifo' && flotilla === 'fifo fifo',
  'Termination log': ({ fact, docker, flotilla }) => fact === '/dev' && flotilla.replace(' termination-log', '') === docker,

  'Number of processes': ({ fact, docker, flotilla }) => fact === 'pids.max' && docker === 'max' && flotilla === '8192',
  'Shortage of memory': ({ fact, docker, flotilla }) => fact === 'oom_score_adj' && Number(flotilla) > Number(docker),
};

/** @returns the name of the listed difference that this is, if any */
export function deliberateReason(difference: Difference): string | undefined {
  return Object.keys(deliberate).find((name) => deliberate[name]?.(difference));
}
