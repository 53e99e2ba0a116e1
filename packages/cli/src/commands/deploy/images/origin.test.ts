import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Inspection } from './engines.js';
import { contentId, isBuiltLocally, pushedDigest } from './origin.js';

const nowMs = Date.parse('2026-06-10T12:00:00Z');
const Id = `sha256:${'1'.repeat(64)}`;
const remote = `sha256:${'2'.repeat(64)}`;
const own = 'registry.example.com/shop:1';

const old = { Id, Created: '2026-05-01T08:00:00Z' };
const recent = { Id, Created: '2026-06-10T11:00:00Z' };
const taggedAt = (LastTagTime: string) => ({ Metadata: { LastTagTime } });
const neverTagged = taggedAt('0001-01-01T00:00:00Z');
const taggedAtCreation = taggedAt('2026-05-01T08:00:03Z');
const taggedLater = taggedAt('2026-05-01T08:05:00Z');
const inRegistry = { RepoDigests: [`registry.example.com/shop@${remote}`] };
const inContainerd = (...repositories: string[]) => ({ RepoDigests: repositories.map((name) => `${name}@${Id}`) });
const podman = { ...old, ManifestType: 'application/vnd.oci.image.manifest.v1+json' };
const byBuildah = { Labels: { 'io.buildah.version': '1.28.2' } };
const pull = { Pull: [{ Repository: 'registry.example.com/shop' }] };

const builds: readonly (readonly [string, string, Inspection])[] = [
  ['a build from the cache', own, { ...old, ...taggedLater }],
  ['a build that was pushed', own, { ...old, ...taggedAtCreation, ...inRegistry }],
  ['a pushed build of the legacy builder', own, { ...old, ...taggedLater, ...inRegistry, Parent: remote }],
  ['a recent build without a tag time', own, { ...recent, ...neverTagged }],
  ['an old build without a tag time, under a name that no registry has', 'shop:1', { ...old, ...neverTagged }],
  ['a build in the containerd store', own, { ...old, ...taggedAtCreation, ...inContainerd('registry.example.com/shop') }],
  [
    'a cached build in the containerd store',
    'shop',
    { ...old, ...taggedLater, ...inContainerd('shop'), Descriptor: { size: 855 } },
  ],
  ['a pushed build that Docker has recorded', own, { ...old, ...taggedLater, Identity: { Build: [{}], ...pull } }],
  ["Podman's build with a short name", 'shop', { ...podman, RepoTags: ['localhost/shop:latest'] }],
  ["Podman's build with a registry's name", own, { ...podman, RepoTags: [own], Parent: remote, ...byBuildah }],
  ['any image below localhost/', 'localhost/shop:1', { ...old, ...neverTagged, ...inRegistry }],
];

const copies: readonly (readonly [string, string, Inspection])[] = [
  ['a pull', own, { ...recent, ...neverTagged, ...inRegistry }],
  ['a pull with an additional tag', own, { ...old, ...taggedLater, ...inRegistry }],
  ["a mirror's image under the public name", 'grafana/grafana:11', { ...old, ...taggedLater, ...inRegistry }],
  ['an old public image from a file', 'grafana/grafana:11', { ...old, ...neverTagged }],
  ['anything under the name of an official image', 'postgres:17', { ...old, ...taggedAtCreation, Parent: remote }],
  ['a pull in the containerd store', own, { ...old, ...taggedLater, ...inContainerd('registry.example.com/shop') }],
  ['a renamed pull in the containerd store', 'db:1', { ...old, ...taggedLater, ...inContainerd('db', 'postgres') }],
  ['a rare official image', 'znc:1', { ...old, ...taggedLater, ...inContainerd('znc'), Descriptor: { size: 4_000 } }],
  ['a quick pull that Docker has recorded', own, { ...old, ...taggedAtCreation, Identity: pull }],
  ["Podman's pull of an image that Buildah built elsewhere", own, { ...podman, RepoTags: [own], ...byBuildah }],
  ["Podman's pull that ends with the short name", 'shop:1', { ...podman, RepoTags: [own] }],
];

for (const [title, reference, image] of builds)
  test(`${title} counts as built`, () => assert.equal(isBuiltLocally(reference, image, nowMs), true));

for (const [title, reference, image] of copies)
  test(`${title} does not count as built`, () => assert.equal(isBuiltLocally(reference, image, nowMs), false));

test("a registry's digest is taken only from an engine that has seen the image there", () => {
  const local = inContainerd('registry.example.com/shop');
  assert.equal(pushedDigest(own, { Id, ...inRegistry }), remote);
  assert.equal(pushedDigest('other.example.com/shop:1', { Id, ...inRegistry }), undefined);
  assert.equal(pushedDigest(own, { Id, ...local }), undefined);
  assert.equal(pushedDigest(own, { Id, ...local, Identity: pull }), Id);
  assert.equal(pushedDigest(own, { ...podman, ...inRegistry }), undefined);
});

test('the content ID ignores a new attestation, but no change of the layers or the configuration', () => {
  const image = { ...old, Config: { Cmd: ['a'] }, RootFS: { Layers: [Id] } };
  assert.equal(contentId({ ...image, Id: remote }), contentId(image));
  assert.notEqual(contentId({ ...image, Config: { Cmd: ['b'] } }), contentId(image));
  assert.notEqual(contentId({ ...image, RootFS: { Layers: [remote] } }), contentId(image));
});
