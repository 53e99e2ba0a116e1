import assert from 'node:assert/strict';
import { test } from 'node:test';
import { credentialsFor } from './keyring.js';

const auth = (text: string) => Buffer.from(text).toString('base64');
const config = (...places: string[]) =>
  JSON.stringify({ auths: Object.fromEntries(places.map((place) => [place, { auth: auth(`user:${place}`) }])) });
/** Returns the keys of the credentials that match an image, in order. */
const placesFor = (image: string, ...configs: string[]) => credentialsFor(image, configs).map(({ password }) => password);

// As in Kubernetes' pkg/credentialprovider/keyring_test.go.
const matches = [
  ['https://hello.kubernetes.io', 'hello.kubernetes.io/foo/bar', true],
  ['*.kubernetes.io', 'prefix.kubernetes.io/foo', true],
  ['prefix.*.io/path', 'prefix.docker.io/path/subpath', true],
  ['*-good.kubernetes.io', 'prefix-good.kubernetes.io/foo', true],
  ['[a-h]ello.kubernetes.io', 'hello.kubernetes.io/foo', true],
  ['[^h]ello.kubernetes.io', 'hello.kubernetes.io/foo', false],
  ['https://*.docker.io/v1/', 'prefix.docker.io/foo', true],
  ['https://*.docker.io/v2/', 'prefix.docker.io/foo', true],
  ['*.kubernetes.io:1111/blah', 'prefix.kubernetes.io:1111/blah', true],
  ['*.kubernetes.io', 'kubernetes.io/foo', false],
  ['*.*.kubernetes.io', 'prefix.kubernetes.io/foo', false],
  ['k*.io', 'quay.io/foo', false],
  ['*.kubernetes.io:1234/blah', 'prefix.kubernetes.io:1111/blah', false],
  ['prefix.*.io/foo', 'prefix.kubernetes.io:1111/foo/bar', false],
  ['registry.io/team-a', 'registry.io/team-b/app', false],
  ['https://index.docker.io/v1/', 'world.mesos.org/foo/bar', false],
  ['https://index.docker.io/v1/', 'google/docker-registry', true],
  ['https://index.docker.io/v1/', 'jenkins', true],
  ['https://index.docker.io/v1/', 'docker.io/library/jenkins:2', true],
] as const;

for (const [place, image, matched] of matches) {
  test(`credentials for ${place} are ${matched ? '' : 'not '}used for ${image}`, () => {
    assert.deepEqual(placesFor(image, config(place)), matched ? [place] : []);
  });
}

test('the most specific credentials come first, across all secrets', () => {
  const secrets = [config('quay.io', 'quay.io/coreos/etcd'), config('quay.io/coreos', 'other.io')];
  assert.deepEqual(placesFor('quay.io/coreos/etcd:v3', ...secrets), ['quay.io/coreos/etcd', 'quay.io/coreos', 'quay.io']);
});

test('reads .dockerconfigjson and .dockercfg, and ignores invalid secrets', () => {
  const old = JSON.stringify({ 'a.io': { username: 'me', password: 'pw' } });
  assert.deepEqual(credentialsFor('a.io/x', [old, 'no JSON', 'null', '{"auths":{"a.io":{"auth":"bm9jb2xvbg=="}}}']), [
    { username: 'me', password: 'pw' },
  ]);
  assert.deepEqual(credentialsFor('a.io/x', ['{"auths":{"a.io":{"auth":"dTpwOndpdGg6Y29sb25zCg=="}}}']), [
    { username: 'u', password: 'p:with:colons' },
  ]);
});
