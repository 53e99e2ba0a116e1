import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { customDefinition, type Definition, kinds, nonportableValueErrors } from '@flotilla/api';
import { ruleCheck } from '../../../crd/check-rules.js';
import { checkPortableCreate } from '../../../registry/portable-requests.js';
import { cronTabs } from '../../../testing/custom-resources.js';
import { failure, type Loose, noted, pod, Registries } from '../../../testing/registries.js';

/** An upgraded cluster. */
async function open(t: TestContext, behavior: string) {
  const registries = new Registries(1, undefined, undefined, undefined, undefined, ['ServiceAccount', 'Priority']);
  t.after(() => registries.close());
  const client = registries.at();
  await client.namespace();
  const annotations = { [`legacy.flotilla.local/${behavior}`]: 'true' };
  await client.create(kinds.namespaces, { metadata: { name: 'kube-system', annotations } });
  await client.list(kinds.namespaces);
  const optIn = async () => {
    await client.patch(kinds.namespaces, 'kube-system', { metadata: { annotations: null } });
    await client.list(kinds.namespaces);
  };
  return { client, optIn };
}

const template = { spec: { ...pod('x').spec, restartPolicy: 'Never' } };
const init = { name: 'init', image: 'a', resizePolicy: [{ resourceName: 'memory', restartPolicy: 'RestartContainer' }] };
const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1' } }, volumeMode: '' };
const resourceRules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }];
const policy = (expression: string, more: object = {}) => ({
  spec: { matchConstraints: { resourceRules }, validations: [{ expression }], ...more },
});
const input = 'nonportable-input';

const cases: readonly (readonly [string, Definition<Loose>, Loose, RegExp])[] = [
  [input, kinds.pods, { spec: { ...pod('x').spec, initContainers: [init] } }, /non-sidecar initContainers/],
  [input, kinds.podTemplates, { template: { spec: { ...pod('x').spec, initContainers: [init] } } }, /non-sidecar initContainers/],
  [
    input,
    kinds.cronJobs,
    { spec: { schedule: '@daily', timeZone: 'europe/berlin', jobTemplate: { spec: { template } } } },
    /unknown time zone/,
  ],
  [input, kinds.persistentVolumeClaims, { spec: claim }, /volumeMode: Unsupported value/],
  [input, kinds.services, { spec: { clusterIPs: ['None'] } }, /must be empty when `clusterIP`/],
  ['lenient-cel', kinds.validatingAdmissionPolicies, policy('object.data.`a-b` == ""'), /unsupported syntax/],
];

for (const [behavior, kind, body, message] of cases) {
  test(`a ${kind.kind} that Kubernetes rejects gets a warning until the opt-in, and can then still be updated`, async (t) => {
    const { client, optIn } = await open(t, behavior);
    const { notes, warnings } = noted();
    await client.create(kind, { ...body, metadata: { name: 'old' } }, { notes });
    assert.match(warnings.join(), message);
    await optIn();
    assert.match(await failure(client.create(kind, { ...body, metadata: { name: 'new' } })), message);
    await client.patch(kind, 'old', { metadata: { labels: { a: 'b' } } });
  });
}

test('the directive "$patch": "merge" is rejected after the opt-in', async (t) => {
  const { client, optIn } = await open(t, input);
  await client.create(kinds.configMaps, { metadata: { name: 'map' } });
  const contentType = 'application/strategic-merge-patch+json';
  const patch = () => client.patch(kinds.configMaps, 'map', { data: { $patch: 'merge', a: 'b' } }, { contentType });
  await patch();
  await optIn();
  assert.match(await failure(patch()), /^400.*unknown patch type/);
});

for (const [what, spec] of [
  ['a lenient function', policy('quantity("1.5Gi").isInteger()')],
  [
    'a lenient variable',
    policy('variables.whole', { variables: [{ name: 'whole', expression: 'quantity("1000m").isInteger()' }] }),
  ],
  ['namespaceObject', policy('true', { matchConditions: [{ name: 'n', expression: 'namespaceObject.metadata.name != ""' }] })],
] as const) {
  test(`a policy that relies on ${what} warns until the opt-in, and then denies`, async (t) => {
    const { client, optIn } = await open(t, 'lenient-cel');
    await client.create(kinds.validatingAdmissionPolicies, { ...spec, metadata: { name: 'p' } });
    const binding = { metadata: { name: 'b' }, spec: { policyName: 'p', validationActions: ['Deny'] } };
    await client.create(kinds.validatingAdmissionPolicyBindings, binding);
    await client.list(kinds.validatingAdmissionPolicies);
    await client.list(kinds.validatingAdmissionPolicyBindings);
    const { notes, warnings } = noted();
    await client.create(kinds.configMaps, { metadata: { name: 'old' } }, { notes });
    assert.match(warnings.join(), /not portable/);
    await optIn();
    assert.match(await failure(client.create(kinds.configMaps, { metadata: { name: 'new' } })), /denied request/);
  });
}

test('a new custom resource needs a kind', async () => {
  const definition = customDefinition(cronTabs(), { name: 'v1' } as Loose, { rulesOf: ruleCheck, conversionOf() {} } as Loose);
  const context: Loose = { readers: { of: () => ({ get() {} }) } };
  await assert.rejects(checkPortableCreate(context, definition, { body: {} } as Loose, {}), /'Kind' is missing/);
});

test("format: hostname follows Kubernetes' pattern", () => {
  const schema = { type: 'object', properties: { host: { type: 'string', format: 'hostname' } } };
  const isAccepted = (host: string) => nonportableValueErrors(schema as Loose, { host }).length === 0;
  const hosts = ['db', 'a-b', 'my-db', 'my-db.example', 'db.k8s', 'db.a'];
  assert.deepEqual(hosts.filter(isAccepted), ['db', 'a-b', 'my-db.example']);
});
