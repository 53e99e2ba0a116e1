import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage } from '@flotilla/base';
import type { Container } from './container.ts';
import { type Difference, deliberateReason } from './deliberate.ts';
import { accessTo, drawLife, type Project, type Step } from './draw.ts';
import { composeFile, createFiles, editFiles } from './project-files.ts';
import { DockerSide, FlotillaSide, type Side, type Stage } from './sides.ts';

/** A request can time out on a busy machine, and a node's rules follow a new pod a moment later. */
const looksMax = 3;
/** Far more than Docker's delay, but Kubernetes' back-off exceeds it at the fifth restart. */
const restartMsMax = 70_000;
const exhaustMemory = 'dd if=/dev/zero of=/dev/null bs=200M count=1 2>/dev/null';

type Pair<T> = readonly [docker: T, flotilla: T];

/** Lives the life of one seed under both engines, and compares what the containers see after each step. */
export class Trial {
  readonly seed: number;
  readonly meetsRestart: boolean;
  /** The names of the deliberate differences that have occurred. */
  readonly excused = new Set<string>();
  /** The first unlisted difference of each service and fact. */
  readonly #findings = new Map<string, string>();
  readonly #log: string[] = [];
  readonly #sides: readonly [DockerSide, FlotillaSide];
  readonly #steps: Step[];
  readonly #editCounts = new Map<string, number>();
  /** The sources that were edited since the last release, and at any time. */
  readonly #edits = { unreleased: new Set<string>(), all: new Set<string>() };
  /** Of the services that run on both sides. */
  readonly #running = new Map<string, Pair<Container>>();
  #project: Project;
  #step: Step;
  #hasFailed = false;

  constructor(stage: Stage, seed: number) {
    const { project, steps } = drawLife(seed);
    this.seed = seed;
    this.meetsRestart = steps.some(({ kind }) => kind === 'restart of the host');
    this.#project = project;
    this.#step = { kind: 'release', project };
    this.#steps = [...steps];
    this.#sides = [new DockerSide(stage, `docker-${seed}`), new FlotillaSide(stage, `flotilla-${seed}`)];
    for (const { directory } of this.#sides) createFiles(directory, project);
  }

  /** Goes on until the host is to restart, or to the end. A step that fails ends the life. */
  async proceed(): Promise<void> {
    if (this.#hasFailed) return;
    try {
      if (this.#step.kind === 'restart of the host') await this.#compare();
      for (let step = this.#steps.shift(); step !== undefined; step = this.#steps.shift()) {
        this.#step = step;
        this.#log.push(JSON.stringify({ ...step, project: undefined }));
        if (step.kind === 'restart of the host') return;
        await this.#take(step);
        await this.#compare();
      }
      await this.#onBoth((side) => side.remove(this.#project));
    } catch (error) {
      this.#hasFailed = true;
      this.#findings.set('failure', `step ${this.#log.length} failed: ${errorMessage(error)}`);
    }
  }

  /** @returns undefined if there was no unlisted difference */
  verdict(): string | undefined {
    if (this.#findings.size === 0) return undefined;
    const { owner, umask } = this.#project;
    return [
      `Seed ${this.seed} differs from Docker Compose. To repeat it, set FLOTILLA_TEST_SEED=${this.seed}.`,
      ...this.#findings.values(),
      ...this.#log.map((step, index) => `Step ${index + 1}: ${step}`),
      `The files belong to ${owner.join(':')}, with the umask ${umask.toString(8)}. The last compose.yaml:`,
      composeFile('PROJECT', this.#project, this.#editCounts),
    ].join('\n');
  }

  async #take(step: Exclude<Step, { kind: 'restart of the host' }>): Promise<void> {
    switch (step.kind) {
      case 'release':
        return this.#release(step.project);
      case 'edit':
        return this.#edit(step.source);
      case 'exit':
        for (let count = 0; count < step.times; count++) await this.#end(step.service, `exit ${step.code}`);
        return;
      case 'out of memory':
        if (step.process === 'main') return this.#end(step.service, `exec ${exhaustMemory}`);
        return this.#askBoth(step.service, `${exhaustMemory}; fact 'exit code of the child' $?`);
      case 'failed health check': {
        const wait = 'until [ -e /dev/shm/failed ]; do sleep 1; done; sleep 1';
        return this.#askBoth(step.service, `touch /dev/shm/sick; ${wait}; fact 'health check' "$(cat /dev/shm/checked)"`);
      }
    }
  }

  async #release(project: Project): Promise<void> {
    this.#project = project;
    this.#edits.unreleased.clear();
    await this.#onBoth((side) => {
      writeFileSync(join(side.directory, 'compose.yaml'), composeFile(side.name, project, this.#editCounts));
      return side.release(project);
    });
    if (this.#log.length > 1) return;

    for (const service of Object.keys(project.services)) {
      await this.#settle(service);
      await this.#askBoth(service, 'fact "dependency at the start" "$dependency"');
    }
  }

  #edit(source: string): void {
    for (const { directory } of this.#sides) editFiles(directory, this.#project, source, `edit-${this.#log.length}`);
    this.#edits.unreleased.add(source);
    this.#edits.all.add(source);

    const services = Object.entries(this.#project.services);
    if (source === './data' && services.some(([, service]) => accessTo(source, service) === 'rw')) return;
    for (const [name, service] of services)
      if (accessTo(source, service)) this.#editCounts.set(name, (this.#editCounts.get(name) ?? 0) + 1);
  }

  async #end(service: string, line: string): Promise<void> {
    await Promise.all(this.#running.get(service)?.map((container) => container.end(line)) ?? []);
    await this.#settle(service, restartMsMax);
  }

  async #askBoth(service: string, line: string): Promise<void> {
    this.#record(await this.#differences(service, line));
  }

  /** Finds the service's containers. If only one side runs it, Docker follows Flotilla, so that the rest can be compared. */
  async #settle(service: string, withinMs?: number): Promise<void> {
    let [docker, flotilla] = await this.#onBoth((side) => side.settled(service, withinMs));
    const [expected, actual] = [docker ? 'runs' : 'ended', flotilla ? 'runs' : 'ended'];
    if (expected !== actual) this.#record([this.#difference(service, 'state', expected, actual)]);

    if (flotilla === undefined) await docker?.end('exit 0');
    else if (docker === undefined) {
      await this.#sides[0].start(service);
      docker = await this.#sides[0].settled(service);
    }
    if (docker && flotilla) this.#running.set(service, [docker, flotilla]);
    else this.#running.delete(service);
  }

  async #compare(): Promise<void> {
    for (const service of Object.keys(this.#project.services)) await this.#settle(service);
    // One after the other, because services share files.
    for (const service of this.#running.keys()) await this.#askBoth(service, `write ${service}@${this.#log.length}`);

    const looks = this.#running.keys().map(async (service) => {
      const request = `report ${this.#namesAround(service).join(' ')}`;
      const isNew = (difference: Difference) => !deliberateReason(difference) && !this.#findings.has(keyOf(difference));
      let differences = await this.#differences(service, request);
      for (let count = 1; count < looksMax && differences.some(isNew); count++)
        differences = await this.#differences(service, request);
      this.#record(differences);
    });
    await Promise.all(looks);
    if (this.#step.kind === 'failed health check') await this.#askBoth(this.#step.service, 'rm /dev/shm/sick /dev/shm/failed');
  }

  /** Every name of the other services that run. */
  #namesAround(service: string): readonly string[] {
    const others = Object.entries(this.#project.services).filter(([name]) => name !== service && this.#running.has(name));
    return others.flatMap(([name, { networks, hostname }]) => [
      name,
      `PROJECT-${name}-1`,
      ...(hostname === undefined ? [] : [hostname]),
      ...Object.values(networks).flatMap(({ aliases = [] }) => aliases),
    ]);
  }

  async #differences(service: string, line: string): Promise<readonly Difference[]> {
    const containers = this.#running.get(service);
    if (containers === undefined) return [];

    const [expected, actual] = await this.#onBoth(async ({ name }, index) => {
      const text = await containers[index]!.ask(line.replaceAll('PROJECT', name));
      const facts = text.replaceAll(name, 'PROJECT').matchAll(/^(.*?):?\t(.*)$/gm);
      return new Map(facts.map(([, fact = '', value = '']) => [fact, value]));
    });
    const facts = [...new Set([...expected.keys(), ...actual.keys()])].filter((fact) => expected.get(fact) !== actual.get(fact));
    return facts.map((fact) => this.#difference(service, fact, expected.get(fact), actual.get(fact)));
  }

  #difference(name: string, fact: string, docker = 'absent', flotilla = 'absent'): Difference {
    const [project, step, edits] = [this.#project, this.#step, this.#edits];
    return { name, service: project.services[name]!, fact, docker, flotilla, project, step, edits };
  }

  #record(differences: readonly Difference[]): void {
    for (const difference of differences) {
      const { docker, flotilla } = difference;
      const reason = deliberateReason(difference);
      const text = `after step ${this.#log.length}, ${keyOf(difference)}: "${docker}" under Docker, but "${flotilla}"`;
      if (reason === undefined) this.#findings.getOrInsert(keyOf(difference), text);
      else this.excused.add(reason);
    }
  }

  #onBoth<T>(action: (side: Side, index: number) => Promise<T>): Promise<Pair<T>> {
    return Promise.all([action(this.#sides[0], 0), action(this.#sides[1], 1)]);
  }
}

function keyOf({ name, fact }: Difference): string {
  return `${name} sees ${fact}`;
}
