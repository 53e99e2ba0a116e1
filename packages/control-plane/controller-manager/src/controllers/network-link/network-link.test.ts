import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { kinds, linkNames, type NetworkLink, type NetworkPolicy, peerNamesOf, unconnectedLinkSpec } from '@flotilla/api';
import { eventually } from '@flotilla/testing';
import { startControllers } from '../../testing/running-controllers.ts';
import { networkLinkController } from './index.ts';

/** Each project has the name of its namespace. */
async function setUp(t: TestContext) {
  const { cluster, stop } = await startControllers([networkLinkController]);
  t.after(stop);
  const { storage } = cluster;
  const create = (namespace: string, name: string, key: string, value: unknown, spec: object) =>
    storage.create(kinds.networkPolicies, namespace, { metadata: { name, annotations: { [key]: JSON.stringify(value) } }, spec });
  const service = (project: string, name: string, { network = 'shared', names = [name], policyTypes = ['Ingress'] } = {}) =>
    create(project, name, linkNames.membershipAnnotation, { [`${project}/${network}`]: names }, { podSelector: {}, policyTypes });
  const consent = (project: string, peer: string, changes: Partial<NetworkLink> = {}) => {
    const link = { network: 'shared', application: project, peerNamespace: peer, peerApplication: peer, token: 't', ...changes };
    create(project, `link.${peer}`, linkNames.linkAnnotation, link, unconnectedLinkSpec);
  };
  const join = (project: string, peer: string) => {
    consent(peer, project);
    consent(project, peer, { isChosen: true });
  };
  const remove = (project: string, name: string) => storage.delete(kinds.networkPolicies, project, name, {});

  /** The services of the project, then those of the peer, and then the names that it serves. */
  const state = (project: string, name: string) => {
    const policy: NetworkPolicy | undefined = storage.find(kinds.networkPolicies, project, name);
    const rules = policy?.spec.ingress?.[0]?.from ?? policy?.spec.egress?.[0]?.to ?? [];
    const selectors = [policy?.spec.podSelector, ...rules.map(({ podSelector }) => podSelector)];
    const names = policy && peerNamesOf(policy);
    return [...selectors.map((one) => one?.matchExpressions?.[0]?.values), names && [...names.served.keys()]].join(' | ');
  };
  const expect = (project: string, name: string, wanted: string) =>
    eventually(async () => assert.equal(state(project, name), wanted));
  return { cluster, service, consent, join, remove, state, expect };
}

const closed = ' | ';

test("a link opens only the network's services, follows both projects, and ends with either side", async (t) => {
  const { cluster, service, join, remove, expect } = await setUp(t);
  service('data', 'db', { names: ['db', 'data-db-1'] });
  service('data', 'private', { network: 'other' });
  service('shop', 'web');
  join('shop', 'data');
  await expect('data', 'link.shop', 'db | web | web');
  await expect('shop', 'link.data', 'web | db | db,data-db-1');
  assert.match(JSON.stringify(cluster.storage.find(kinds.networkPolicies, 'data', 'link.shop')?.spec), /metadata.name":"shop"/);

  service('data', 'cache');
  remove('data', 'db');
  await expect('shop', 'link.data', 'web | cache | cache');

  remove('shop', 'link.data');
  await expect('data', 'link.shop', closed);
});

test('a consent opens nothing unless the other project has given the same one', async (t) => {
  const { service, consent, join, state, expect } = await setUp(t);
  service('data', 'db');
  const wrong = { token: { token: 'u' }, network: { network: 'other' }, application: { peerApplication: 'other' } };
  for (const [project, changes] of Object.entries(wrong)) {
    service(project, 'web');
    consent('data', project);
    consent(project, 'data', changes);
  }
  for (const project of ['alone', 'shop']) service(project, 'web');
  consent('alone', 'data');
  join('shop', 'data');

  await expect('shop', 'link.data', 'web | db | db');
  for (const project of Object.keys(wrong))
    assert.deepEqual([state('data', `link.${project}`), state(project, 'link.data')], [closed, closed]);
  assert.equal(state('alone', 'link.data'), closed);
});

test('a name stays with the project that had it first, until that gives it up', async (t) => {
  const { cluster, service, join, remove, expect } = await setUp(t);
  service('shop', 'web');
  service('auth', 'login');
  service('data', 'db');
  for (const peer of ['auth', 'data']) join('shop', peer);
  await expect('shop', 'link.data', 'web | db | db');

  service('auth', 'db');
  await expect('shop', 'link.auth', 'web | db,login | login');
  assert.deepEqual(peerNamesOf(cluster.storage.find(kinds.networkPolicies, 'shop', 'link.auth')!)?.hidden, ['db']);

  remove('data', 'db');
  await expect('shop', 'link.auth', 'web | db,login | db,login');
});

test('only a service whose networks are all internal gets a rule for its own connections', async (t) => {
  const { service, join, remove, expect } = await setUp(t);
  service('data', 'db', { policyTypes: ['Ingress', 'Egress'] });
  service('data', 'admin');
  service('shop', 'web');
  join('shop', 'data');
  await expect('data', 'link.shop.egress', 'db | web | ');

  remove('shop', 'link.data');
  await expect('data', 'link.shop.egress', closed);
});
