import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LoadedImage, Node } from '@flotilla/api';
import { ArchiveBlobs } from '@flotilla/images';
import { chooseImage } from './choose-image.js';
import type { Inspection } from './engines.js';
import { contentId } from './origin.js';

const built: Inspection = { Id: 'sha256:config', Parent: 'sha256:parent', Architecture: 'amd64' };
const pulled: Inspection = { Id: 'sha256:config', Architecture: 'amd64', RepoDigests: ['example.com/shop@sha256:remote'] };

function node(name: string, architecture = 'amd64', taints: readonly object[] = []): Node {
  const metadata = { name, labels: { 'kubernetes.io/arch': architecture } };
  return { apiVersion: 'v1', kind: 'Node', metadata, spec: { taints } } as Node;
}

function entry(name: string, digest: string, more: Partial<LoadedImage> = {}): LoadedImage {
  return { name, digest, blobs: {}, loadedAt: '', ...more };
}

const build = { id: contentId(built), architectures: ['amd64'] };
const released = entry('docker.io/library/shop@sha256:released', 'sha256:released', { build });
const tagged = entry('docker.io/library/shop:1', 'sha256:tagged');

interface Situation {
  readonly reference?: string;
  readonly local?: Inspection;
  readonly engineFailure?: string;
  readonly images?: readonly LoadedImage[];
  readonly unused?: readonly string[];
  readonly hasBlobs?: boolean;
  readonly nodes?: readonly Node[];
  readonly isAdministrator?: boolean;
  readonly podSpec?: object;
  /** The image that each kind of workload has in the cluster. */
  readonly running?: Readonly<Record<string, string>>;
}

/** Chooses the image of a Job and a Deployment, and loads it. */
async function release(situation: Situation) {
  const { reference = 'shop:1', local, images = [], unused = [], nodes = [node('a')], isAdministrator = true } = situation;
  const spec = { template: { spec: { containers: [{ image: reference }], ...situation.podSpec } } };
  const workloads = [
    { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'migrate' }, spec },
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec },
  ];
  const actions: string[] = [];

  const choice = await chooseImage(reference, workloads, {
    nowMs: 0,
    catalog: isAdministrator ? { images, unused, peers: [] } : undefined,
    local: {
      found: new Map([[reference, local === undefined ? [] : [{ engine: 'docker', inspection: local }]]]),
      failures: situation.engineFailure === undefined ? [] : [situation.engineFailure],
    },
    async export() {
      actions.push('export');
      return { archive: new ArchiveBlobs(''), digest: 'sha256:new', blobs: {}, build };
    },
    cluster: {
      catalog: () => assert.fail('the context has it'),
      nodes: async () => (isAdministrator ? nodes : undefined),
      mayLoad: async () => isAdministrator,
      runningImages: async ({ kind }) => [situation.running?.[kind] ?? ''],
      stores: async () => ({ stores: nodes.map(({ metadata }) => [metadata.name ?? '']), skipped: [] }),
      hasBlobs: async () => situation.hasBlobs === true,
      load: async (stores, _, { name }) => void actions.push(`load ${name} on ${stores.join()}`),
    },
  });
  await choice.load?.();
  return { digest: choice.pin?.digest, actions, text: [choice.summary, ...(choice.unchecked ?? [])].join('\n') };
}

async function assertReleases(
  situation: Situation,
  digest: string | undefined,
  actions: readonly string[] = [],
): Promise<string> {
  const result = await release(situation);
  assert.deepEqual({ digest: result.digest, actions: result.actions }, { digest, actions });
  return result.text;
}

const loadsNew = ['export', 'load shop:1@sha256:new on a'];

test('a new build is loaded under its digest, although the cluster has its tag', async () => {
  await assertReleases({ local: built, images: [tagged] }, 'sha256:new', loadsNew);
});

test('a build that the cluster has is not exported, however it got there', async () => {
  await assertReleases({ local: built, images: [released] }, 'sha256:released');
  await assertReleases({ local: built, images: [{ ...tagged, blobs: { [built.Id]: 1 } }] }, 'sha256:tagged');
});

test('an unused build is loaded again only if the nodes have dropped it', async () => {
  const situation = { local: built, images: [released], unused: [released.name] };
  await assertReleases({ ...situation, hasBlobs: true }, 'sha256:released');
  await assertReleases(situation, 'sha256:new', loadsNew);
});

test('a released build stays the same after it was pushed', async () => {
  const images = [{ ...released, name: 'example.com/shop@sha256:released' }];
  await assertReleases({ reference: 'example.com/shop:1', local: pulled, images }, 'sha256:released');
});

test('a pulled copy is not loaded', async () => {
  assert.equal(await assertReleases({ reference: 'example.com/shop:1', local: pulled }, undefined), '');
});

test('a copy of unknown origin is not loaded, and the plan says how to use it', async () => {
  assert.match(await assertReleases({ local: pulled }, undefined), /flotilla image load shop:1/);
});

test('the plan says that such a copy is skipped for a tag of the catalog, unless it is that image', async () => {
  assert.match(await assertReleases({ local: pulled, images: [tagged] }, 'sha256:tagged'), /flotilla image load shop:1/);
  assert.equal(await assertReleases({ local: pulled, images: [{ ...tagged, blobs: { [pulled.Id]: 1 } }] }, 'sha256:tagged'), '');
});

test('the plan says that a build with the name of an official image is skipped, and is silent about a pull', async () => {
  assert.match(await assertReleases({ reference: 'nginx', local: built }, undefined), /not used; to use it, rename it/);
  const local = { ...pulled, RepoDigests: [`nginx@${pulled.Id}`] };
  assert.equal(await assertReleases({ reference: 'nginx', local }, undefined), '');
});

test('a tag of the catalog is pinned, also while the engine is stopped', async () => {
  await assertReleases({ images: [tagged], engineFailure: 'docker: stopped' }, 'sha256:tagged');
});

test("a machine without the build keeps the Deployment's image, and not that of a failed Job", async () => {
  const failed = entry('docker.io/library/shop@sha256:failed', 'sha256:failed', { build });
  const running = { Job: 'shop:1@sha256:failed', Deployment: 'shop:1@sha256:released' };
  await assertReleases({ images: [tagged, released, failed], running }, 'sha256:released');
});

test('a tag that was loaded after the running build replaces it', async () => {
  await assertReleases({ images: [released, tagged], running: { Deployment: 'shop:1@sha256:released' } }, 'sha256:tagged');
});

test('a stopped engine stops a release that would keep an earlier build, and no other', async () => {
  const situation = { images: [released], engineFailure: 'docker: stopped' };
  await assert.rejects(release({ ...situation, running: { Deployment: 'shop:1@sha256:released' } }), /docker: stopped.*start/);
  await assertReleases(situation, undefined);
});

test('an image for another CPU is refused with the flag that fixes it', async () => {
  const refusal = /built for amd64, but Job migrate can be scheduled on pi \(arm64\); build it with --platform linux\/arm64$/;
  await assert.rejects(release({ local: built, nodes: [node('pi', 'arm64')] }), refusal);
  await assert.rejects(release({ local: built, nodes: [node('pi', 'arm64')], images: [released] }), refusal);
});

test('a mixed cluster needs a selector or a taint, and only the fitting nodes get the image', async () => {
  const nodes = [node('a'), node('pi', 'arm64')];
  await assert.rejects(release({ local: built, nodes }), /kubernetes\.io\/arch: amd64.*linux\/amd64,linux\/arm64/);

  const podSpec = { nodeSelector: { 'kubernetes.io/arch': 'amd64' } };
  await assertReleases({ local: built, nodes, podSpec }, 'sha256:new', loadsNew);

  const taintedWith = (key: string) => [node('a'), node('pi', 'arm64', [{ key, effect: 'NoSchedule' }])];
  await assertReleases({ local: built, nodes: taintedWith('arm') }, 'sha256:new', loadsNew);
  await assert.rejects(release({ local: built, nodes: taintedWith('node.kubernetes.io/unschedulable') }), /pi \(arm64\)/);
});

test('a user who may not load images releases a pushed build by its digest, and is told what is unchecked', async () => {
  const situation = { reference: 'example.com/shop:1', isAdministrator: false };
  assert.match(await assertReleases({ ...situation, local: { ...pulled, ...built } }, 'sha256:remote'), /may not list nodes/);
  assert.match(await assertReleases({ ...situation, local: built }, undefined), /must have been pushed/);
});

test('such a user cannot release a build that no registry can have', async () => {
  await assert.rejects(release({ local: built, isAdministrator: false }), /only an administrator.*push it to a registry/);
});
