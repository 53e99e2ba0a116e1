import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type KubernetesObject, linkNames, StatusError } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { parseChoices } from '../translate/choices.ts';
import { planJoining, refuseUndecidedNetworks } from './join-networks.ts';

/** Each project has the name of its namespace. */
function policy(namespace: string, name: string, values: Readonly<Record<string, object>>): KubernetesObject {
  const annotations = Object.fromEntries(Object.entries(values).map(([key, value]) => [key, JSON.stringify(value)]));
  return { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { namespace, name, annotations } };
}
const service = (project: string) => policy(project, 'app', { [linkNames.membershipAnnotation]: { [`${project}/shared`]: [] } });
const side = (application: string, peer: string) =>
  policy(application, `link.${peer}`, {
    [linkNames.linkAnnotation]: { network: 'shared', application, peerNamespace: peer, peerApplication: peer, token: 't' },
    [linkNames.peerNamesAnnotation]: {},
  });
const link = (one: string, other: string) => [side(one, other), side(other, one)];

/** Plans a release of the project `shop`, by a user who may write the given namespaces. */
function plan(join: string, writable: readonly string[], policies: readonly KubernetesObject[]) {
  const within = (namespace: string) => policies.filter(({ metadata }) => metadata.namespace === namespace);
  const client = {
    request: async ({ body }: { body: { spec: { resourceAttributes: { namespace: string } } } }) => ({
      status: { allowed: writable.includes(body.spec.resourceAttributes.namespace) },
    }),
    resource: () => ({ list: async ({ namespace }: { namespace: string }) => ({ items: within(namespace) }) }),
  } as unknown as ApiClient;
  return planJoining(
    { name: 'shop', services: {}, networks: { outer: { name: 'shared' } } },
    { application: 'shop', namespace: 'shop', flags: parseChoices({ join: [join] }), live: within('shop') },
    { client, signal: new AbortController().signal },
  );
}

test('a project joins those that share the network with the named one, except where the user may not write', async () => {
  const policies = [...['data', 'blog', 'wiki'].map(service), ...link('data', 'blog'), ...link('data', 'wiki')];
  const { joined, notes } = await plan('outer=data', ['data', 'blog'], policies);
  assert.deepEqual(
    joined.map(({ peerNamespace, isChosen }) => `${peerNamespace} ${isChosen}`),
    ['data true', 'blog false'],
  );
  assert.match(notes.join('\n'), /^Not joined: the project wiki\/wiki/m);
});

test('a link that only the named project claims to have leads to no other namespace', async () => {
  const { joined } = await plan('outer=data', ['data', 'bank'], [service('data'), service('bank'), side('data', 'bank')]);
  assert.deepEqual(
    joined.map(({ peerNamespace }) => peerNamespace),
    ['data'],
  );
});

test('the user of one namespace cannot join, but can repeat the flag and leave', async () => {
  await assert.rejects(plan('outer=data', [], [service('data')]), /may not write NetworkPolicies in the namespace data/);

  const policies = [service('data'), ...link('shop', 'data')];
  const repeated = await plan('outer=data', [], policies);
  assert.deepEqual([repeated.peers.length, repeated.joined, repeated.left], [1, [], []]);
  const leaving = await plan('shared=', [], policies);
  assert.deepEqual([leaving.peers, leaving.left.length], [[], 1]);
});

test('a network that one of the projects lacks is an error', async () => {
  await assert.rejects(plan('other=data', ['data'], [service('data')]), /the project has no network other; it has shared/);
  await assert.rejects(plan('outer=data', ['data'], []), /no other project in the namespace data/);
});

test('a first release must decide on an external network that another namespace has', async () => {
  const check = (policies: readonly KubernetesObject[] | Error, join: readonly string[] = [], external = true) => {
    const list = async () => (policies instanceof Error ? Promise.reject(policies) : { items: policies });
    return refuseUndecidedNetworks(
      { name: 'shop', services: { web: {} }, networks: { outer: { name: 'shared', external } } },
      { namespace: 'shop', flags: parseChoices({ join }) },
      { client: { resource: () => ({ list }) } as unknown as ApiClient, signal: new AbortController().signal },
    );
  };
  await assert.rejects(check([service('data')]), /outer has projects in other namespaces \(data\).* --join outer= to stay apart/);
  await assert.doesNotReject(check([service('data')], ['outer=']));
  await assert.doesNotReject(check([service('data')], ['shared=data']));
  await assert.doesNotReject(check([service('data')], [], false));
  await assert.doesNotReject(check([service('shop')]));
  const production = policy('production', 'web', { [linkNames.membershipAnnotation]: { 'shop/shared': [] } });
  await assert.doesNotReject(check([production]));
  await assert.doesNotReject(check(new StatusError(403, 'Forbidden', 'forbidden')));
});
