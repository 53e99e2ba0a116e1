/** One project under each of the two engines. */

import assert from 'node:assert/strict';
import { get, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { kinds, podHasEnded } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { parseChoices, readProject, releaseProject } from '@flotilla/compose';
import { eventually } from '@flotilla/testing';
import { output } from '../../harness/command.ts';
import type { DockerEngine } from '../../harness/docker-engine.ts';
import { Container, hangMs, pollMs } from './container.ts';
import { accessTo, type Project } from './draw.ts';

export interface Stage {
  readonly directory: string;
  readonly engine: DockerEngine;
  readonly client: ApiClient;
}

export abstract class Side {
  /** The project's. The sides have different ones, because Flotilla would ask about Docker's data. */
  readonly name: string;
  readonly directory: string;
  protected readonly stage: Stage;

  constructor(stage: Stage, name: string) {
    this.stage = stage;
    this.name = name;
    this.directory = join(stage.directory, name);
  }

  abstract release(project: Project): Promise<unknown>;

  /** Removes the containers, whose health checks would slow the other projects down. */
  abstract remove(project: Project): Promise<unknown>;

  /** Whether the engine does not mean to start the service again. */
  protected abstract hasEnded(service: string): Promise<boolean>;

  /** Waits until the service runs or stays ended. */
  async settled(service: string, withinMs = hangMs): Promise<Container | undefined> {
    const attempt = async () => Container.find(this.name, service) ?? ((await this.hasEnded(service)) ? undefined : false);
    return (await eventually(`${service} of ${this.name} runs or has ended`, attempt, withinMs, pollMs)) || undefined;
  }
}

export class DockerSide extends Side {
  release(): Promise<unknown> {
    return output('docker-compose', ['--progress=quiet', 'up', '--detach'], { cwd: this.directory, timeoutMs: hangMs });
  }

  remove({ services }: Project): Promise<unknown> {
    return output('docker', ['rm', '--force', ...Object.keys(services).map((service) => `${this.name}-${service}-1`)]);
  }

  start(service: string): Promise<unknown> {
    return output('docker', ['start', `${this.name}-${service}-1`]);
  }

  protected async hasEnded(service: string): Promise<boolean> {
    const socketPath = new URL(this.stage.engine.env.DOCKER_HOST).pathname;
    const path = `/containers/${this.name}-${service}-1/json`;
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      get({ socketPath, path }, resolve).on('error', reject),
    );
    const { State } = (await json(response)) as { State: { Status: string } };
    return State.Status === 'exited';
  }
}

export class FlotillaSide extends Side {
  #isFirst = true;

  /** Through the library, because starting the CLI would take longer than the rest of the release. */
  async release({ services }: Project): Promise<void> {
    const hasData = Object.values(services).some((service) => accessTo('./data', service) === 'rw');
    const mount = hasData && this.#isFirst ? ['./data=copy'] : [];
    this.#isFirst = false;

    const lines: string[] = [];
    const hasSucceeded = await releaseProject(await readProject({ filename: [join(this.directory, 'compose.yaml')] }), {
      client: this.stage.client,
      signal: new AbortController().signal,
      timeoutMs: hangMs,
      namespace: undefined,
      isDryRun: false,
      choices: parseChoices({ mount }),
      answers: new Map(),
      envSecrets: [],
      printsObjects: false,
      print: (line) => lines.push(line),
      printError: (line) => lines.push(line),
      ask: undefined,
      command: (...words) => `flotilla ${words.join(' ')}`,
    });
    assert.ok(hasSucceeded, lines.join('\n'));
  }

  remove(): Promise<unknown> {
    return this.stage.client.resource(kinds.deployments).deleteCollection({ namespace: this.name });
  }

  protected async hasEnded(service: string): Promise<boolean> {
    const labelSelector = `flotilla.local/service=${service.toLowerCase().replace('_', '-')}`;
    const { items } = await this.stage.client.resource(kinds.pods).list({ namespace: this.name, labelSelector });
    return items.length > 0 && items.every(podHasEnded);
  }
}
