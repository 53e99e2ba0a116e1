import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { type Definition, definitions, kinds, modelSchema, type Schema } from '@flotilla/api';
import { ambiguousIps, legacyAnnotation, legacyNamespace } from '../../../legacy-behaviors.js';
import { failure, type Loose, pod, Registries } from '../../../testing/registries.js';
import { addressFields } from './address-fields.js';
import { strictAddresses } from './index.js';

test('every address field is a string field of a served kind', () => {
  for (const [storagePath, fields] of addressFields) {
    const { model = '' } = definitions.find((definition) => definition.storagePath === storagePath) ?? {};
    for (const { path } of fields) {
      let schema: Schema | undefined = { type: 'ref', model };
      for (const step of path.match(/\w+|\[\]/g) ?? []) {
        if (schema?.type === 'ref') schema = modelSchema(schema.model).fields.get(step);
        else schema = step === '[]' && schema?.type === 'list' ? schema.of : undefined;
      }
      assert.equal(schema?.type, 'string', `${storagePath} ${path}`);
    }
  }
});

describe('strict IP and CIDR validation', () => {
  const registries = new Registries();
  const client = registries.at();
  before(() => Promise.all([client.namespace(), client.namespace(legacyNamespace)]));
  after(() => registries.close());

  const metadata = { name: 'x' };
  const policy = (cidr: string) => ({ metadata, spec: { egress: [{}, { to: [{ ipBlock: { cidr } }] }] } });
  const ranges = { 'service.beta.kubernetes.io/load-balancer-source-ranges': '10.0.0.0/8, 10.1.0.0/08' };
  const cases: readonly (readonly [Definition<Loose>, object, RegExp])[] = [
    [kinds.networkPolicies, policy('10.0.0.1/8'), /spec\.egress\[1\]\.to\[0\]\.ipBlock\.cidr: .*must not have bits set beyond/],
    [
      kinds.services,
      { metadata, spec: { ports: [{ port: 80 }], externalIPs: ['192.0.02.1'] } },
      /externalIPs\[0\]: .*leading 0s$/,
    ],
    [
      kinds.services,
      { metadata: { ...metadata, annotations: ranges }, spec: { type: 'LoadBalancer', ports: [{ port: 80 }] } },
      /source-ranges\]: Invalid value: "10\.1\.0\.0\/08"/,
    ],
    [
      kinds.pods,
      { metadata, spec: { ...pod('x').spec, hostAliases: [{ ip: '::ffff:10.0.0.1' }] } },
      /must not be an IPv4-mapped/,
    ],
  ];

  test('rejects ambiguous values, and accepts other spellings of IPv6', async () => {
    for (const [definition, body, expected] of cases) {
      const message = await failure(client.create(definition, body));
      assert.match(message, /^422 Invalid/);
      assert.match(message, expected);
    }
    await client.create(kinds.networkPolicies, { ...policy('2001:DB8:0::/64'), metadata: { name: 'upper-case' } });
  });

  test('an upgraded cluster only warns about ambiguous CIDRs, and stored ones stay valid after strict validation is enabled', async () => {
    const keep = async (value: string | null) => {
      await client.patch(kinds.namespaces, legacyNamespace, {
        metadata: { annotations: { [legacyAnnotation(ambiguousIps)]: value } },
      });
      await client.list(kinds.namespaces);
    };
    const warnings: string[] = [];
    const notes = { warn: (text: string) => warnings.push(text), annotate() {}, traceObject() {} };
    await keep('true');
    await client.create(kinds.networkPolicies, policy('10.0.0.1/8'), { notes });
    assert.match(warnings.join('\n'), /legacy\.flotilla\.local\/ambiguous-ips-/);
    await keep(null);
    await client.patch(kinds.networkPolicies, 'x', { spec: { podSelector: { matchLabels: { a: 'b' } } } });
    assert.match(await failure(client.patch(kinds.networkPolicies, 'x', policy('10.0.0.2/8'))), /^422 Invalid/);
  });
});

test("the StrictIPCIDRValidation feature gate overrides an upgraded cluster's tolerance of ambiguous IPs", async () => {
  const request: Loose = { operation: 'CREATE', definition: kinds.nodes, object: { spec: { podCIDRs: ['10.0.0.1/24'] } } };
  const annotations = { [legacyAnnotation(ambiguousIps)]: 'true' };
  const reads: Loose = { cached: () => ({ get: () => ({ metadata: { annotations } }) }) };
  await strictAddresses(undefined).validate?.(request, reads);
  await assert.rejects(async () => strictAddresses(true).validate?.(request, reads), /must not have bits set/);
  assert.deepEqual([strictAddresses(true).handles(request), strictAddresses(false).handles(request)], [true, false]);
});
