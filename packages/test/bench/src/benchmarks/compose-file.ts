import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { flotilla } from '@flotilla/e2e/harness/cluster.ts';
import { output } from '@flotilla/e2e/harness/command.ts';
import { DockerEngine } from '@flotilla/e2e/harness/docker-engine.ts';
import { busyboxLayer } from '@flotilla/e2e/harness/public-images.ts';
import type { Command } from 'commander';
import { integerOption, roundsOption } from '../options.ts';
import { startLocalCluster } from '../servers/local-cluster.ts';
import { defer, temporaryDirectory } from '../support/cleanup.ts';
import { benchmark } from './harness/benchmark.ts';
import { enterNamespaces } from './harness/namespaces.ts';
import type { Report } from './harness/report.ts';
import type { Figures } from './harness/rounds.ts';

const timeoutMs = 600_000;
const mountedFiles = 5_000;
const mountedFileBytes = 4_096;

interface Options {
  readonly rounds: number;
  readonly services: number;
}

interface Tool {
  readonly up: string;
  readonly down: string;
}

export const benchComposeFile: Command = benchmark('compose-file', measure)
  .description('"flotilla deploy -f compose.yaml" to a local cluster, beside "docker compose up"')
  .addOption(roundsOption())
  .addOption(integerOption('services', 'the number of services that wait for the migration', 2))
  .addHelpText('after', '\nNeeds root, an idle machine, busybox, and Docker with Compose and Buildx.');

/** A database with a volume, a migration that is built, and services with the migration's image. */
function projectOf(count: number, volumes: readonly string[] = []): object {
  const server = {
    command: ['sh', '-c', 'httpd -p 8080; trap exit TERM; sleep 999 & wait'],
    healthcheck: { test: 'nc 127.0.0.1 8080 </dev/null', interval: '1s' },
  };
  const app = { ...server, image: 'app', volumes, depends_on: { migrate: { condition: 'service_completed_successfully' } } };
  return {
    services: {
      db: { ...server, image: 'localhost/base', volumes: ['data:/data'] },
      migrate: {
        image: 'app',
        build: { context: '.', network: 'none' },
        command: ['true'],
        depends_on: { db: { condition: 'service_healthy' } },
      },
      ...Object.fromEntries(Array.from({ length: count }, (_, index) => [`app-${index}`, { ...app, pull_policy: 'never' }])),
    },
    volumes: { data: {} },
  };
}

async function measure({ rounds, services }: Options, report: Report): Promise<void> {
  await enterNamespaces();
  const engine = new DockerEngine();
  defer(() => engine.remove());
  await engine.start('test');
  const cluster = await startLocalCluster({ hosts: 'namespaces', controlPlanes: 1, nodes: 1, bare: true });

  const root = temporaryDirectory();
  const env = { ...engine.env, FLOTILLA_STATE_DIR: cluster.stateDir, FLOTILLA: flotilla };
  const sh = (script: string, cwd: string) => output('sh', ['-ec', script], { cwd, env, timeoutMs });
  await busyboxLayer(root);
  await sh(`tar -C busybox -c . | docker import --change 'ENV PATH=/bin' - localhost/base`, root);

  const tools: Readonly<Record<string, Tool>> = {
    flotilla: {
      up: '"$FLOTILLA" deploy -f compose.yaml',
      down: 'name=$(basename "$PWD"); "$FLOTILLA" deploy -n "$name" --app "$name" --remove --with-data',
    },
    'Docker Compose': { up: 'docker compose up --build --detach --wait', down: 'docker compose down --volumes' },
  };
  let count = 0;
  await report.addTable(tools, rounds, async ({ up, down }): Promise<Figures> => {
    const cwd = join(root, `project-${++count}`);
    mkdirSync(cwd);
    writeFileSync(join(cwd, 'compose.yaml'), JSON.stringify(projectOf(services), undefined, 2));
    const seconds = async (version: number) => {
      writeFileSync(join(cwd, 'Dockerfile'), `FROM localhost/base\nENV VERSION=${count}.${version}\n`);
      const startMs = performance.now();
      await sh(up, cwd);
      return (performance.now() - startMs) / 1_000;
    };

    const figures = {
      'the first release, s': await seconds(1),
      'a new build, s': await seconds(2),
      'no change, s': await seconds(2),
    };

    for (let index = 0; index < mountedFiles; index++) {
      const directory = join(cwd, 'www', String(index % 50));
      mkdirSync(directory, { recursive: true });
      writeFileSync(join(directory, `${index}.html`), randomBytes(mountedFileBytes / 2).toString('hex'));
    }
    writeFileSync(join(cwd, 'compose.yaml'), JSON.stringify(projectOf(services, ['./www:/www:ro']), undefined, 2));
    const withMount = {
      'a new mount of 5,000 files, s': await seconds(2),
      'no change with that mount, s': await seconds(2),
    };
    await sh(down, cwd);
    return { ...figures, ...withMount };
  });
}
