import assert from 'node:assert/strict';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TestCluster } from '../../harness/cluster.ts';
import type { CommandResult } from '../../harness/command.ts';
import { DockerEngine } from '../../harness/docker-engine.ts';
import { createImages, declaringImage, plainImage } from './images.ts';
import { Trial } from './trial.ts';

/** Enough to overlap the waiting. More would only make requests time out. */
const concurrency = 8;

const settings = {
  // Docker's own pools have only 31 networks.
  'default-address-pools': [{ base: '172.24.0.0/14', size: 24 }],
  // The rules are slow to write, and the services only use names, which Docker resolves within a network.
  iptables: false,
};

async function succeeded(command: Promise<CommandResult>): Promise<void> {
  const { code, stdout, stderr } = await command;
  assert.equal(code, 0, stdout + stderr);
}

async function proceed(trials: readonly Trial[]): Promise<void> {
  const queue = trials.values();
  const work = async () => {
    for (const trial of queue) await trial.proceed();
  };
  await Promise.all(Array.from({ length: concurrency }, work));
}

/** Runs the projects of these seeds side by side, in a new Docker engine and a new cluster, which restart once for all. */
export async function judge(seeds: readonly number[]): Promise<readonly Trial[]> {
  await using cleanup = new AsyncDisposableStack();
  const directory = cleanup.use(await mkdtempDisposable(join(tmpdir(), 'flotilla-drawn-projects-'))).path;
  const engine = cleanup.adopt(new DockerEngine({ settings }), (one) => one.remove());
  await engine.start('test');
  // The releases run in this process.
  Object.assign(process.env, engine.env);
  await createImages(directory, engine.env);
  const options = { hosts: 'namespaces', nodes: 1, controlPlanes: 1, bare: true, upArgs: ['--disable=metrics'] } as const;
  const cluster = cleanup.adopt(await TestCluster.start(options), (one) => one.wipe());
  for (const image of [plainImage, declaringImage]) await succeeded(cluster.flotilla('image load', image));

  const stage = { directory, engine, client: await cluster.client() };
  const trials = seeds.map((seed) => new Trial(stage, seed));
  await proceed(trials.filter(({ meetsRestart }) => meetsRestart));

  await Promise.all([engine.start('test'), succeeded(cluster.flotilla('down')).then(() => succeeded(cluster.up()))]);
  await proceed(trials);
  return trials;
}
