import assert from 'node:assert/strict';
import { test } from 'node:test';
import { kinds } from '@flotilla/api';
import { ManualClock } from '@flotilla/base';
import { testFile } from '../testing/files.js';
import type { Loose } from '../testing/registries.js';
import { AdmissionChain, type AdmissionPlugin } from './admission.js';
import { readAdmissionConfig } from './admission-config.js';
import { alwaysPullImages } from './plugins/always-pull-images/index.js';
import { podNodeSelector } from './plugins/pod-node-selector/index.js';
import { podSecurity } from './plugins/pod-security/index.js';
import { unsupportedFeatures } from './plugins/unsupported-features/index.js';

const namespaces: Loose = {
  annotated: { annotations: { 'scheduler.alpha.kubernetes.io/node-selector': 'pool=b' } },
  open: { labels: { 'pod-security.kubernetes.io/enforce': 'privileged' } },
};
let nodeRuntimes: readonly string[] = [];
const reads: Loose = {
  cached: () => ({
    get: (_: string, name: string) => ({ metadata: { name, ...namespaces[name] } }),
    list: () => nodeRuntimes.map((containerRuntimeVersion) => ({ status: { nodeInfo: { containerRuntimeVersion } } })),
  }),
};

/** Runs one admission plugin on a pod, and returns the resulting spec and the warnings. */
async function admit(plugin: AdmissionPlugin, namespace: string, spec: object, more: object = {}): Promise<Loose> {
  const warnings: string[] = [];
  const request: Loose = {
    operation: 'CREATE',
    definition: kinds.pods,
    subresource: '',
    namespace,
    name: 'a',
    user: { username: 'ann' },
    object: { metadata: { name: 'a' }, spec: { containers: [{ name: 'a', image: 'a:1', imagePullPolicy: 'Never' }], ...spec } },
    notes: { warn: (text: string) => warnings.push(text), annotate() {} },
    ...more,
  };
  await new AdmissionChain([plugin], reads, new ManualClock()).admit(request);
  return { ...request.object.spec, warnings };
}

function config(...plugins: object[]) {
  return readAdmissionConfig(
    testFile(
      'admission.yaml',
      JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'AdmissionConfiguration', plugins }),
    ),
  );
}

test('PodNodeSelector merges the selector of the namespace or the default, and enforces the allow list', async () => {
  testFile(
    'selectors.yaml',
    '\uFEFFpodNodeSelectorPluginConfig:\r\n  clusterDefaultNodeSelector: pool=a\r\n  limited: pool=a, disk=ssd\r\n',
  );
  const plugin = podNodeSelector(config({ name: 'PodNodeSelector', path: 'selectors.yaml' }).PodNodeSelector);
  assert.deepEqual((await admit(plugin, 'default', { nodeSelector: { x: 'y' } })).nodeSelector, { x: 'y', pool: 'a' });
  assert.deepEqual((await admit(plugin, 'annotated', {})).nodeSelector, { pool: 'b' });
  await admit(plugin, 'limited', { nodeSelector: { disk: 'ssd' } });
  await assert.rejects(
    admit(plugin, 'annotated', { nodeSelector: { pool: 'a' } }),
    /conflicts with its namespace node label selector/,
  );
  await assert.rejects(admit(plugin, 'limited', { nodeSelector: { x: 'y' } }), /conflict with its namespace whitelist/);
});

test('AlwaysPullImages sets imagePullPolicy on create and when an image changes, but not on other updates', async () => {
  const policy = async (more: object) => (await admit(alwaysPullImages(), 'default', {}, more)).containers[0].imagePullPolicy;
  const update = (image: string) => ({ operation: 'UPDATE', old: { spec: { containers: [{ image }] } } });
  assert.deepEqual([await policy({}), await policy(update('a:0')), await policy(update('a:1'))], ['Always', 'Always', 'Never']);
});

const podSecurityConfig = (fields: object) => ({
  name: 'PodSecurity',
  configuration: { apiVersion: 'pod-security.admission.config.k8s.io/v1', kind: 'PodSecurityConfiguration', ...fields },
});

test('PodSecurity applies its defaults to namespaces without labels, and its exemptions', async () => {
  const exemptions = { namespaces: ['kube-system'], usernames: ['root'], runtimeClasses: ['kata'] };
  const plugin = podSecurity(
    new ManualClock(),
    config(podSecurityConfig({ defaults: { enforce: 'baseline' }, exemptions })).PodSecurity,
  );
  const spec = { hostPID: true };
  await assert.rejects(admit(plugin, 'default', spec), /violates PodSecurity "baseline:latest"/);
  await admit(plugin, 'open', spec);
  await admit(plugin, 'kube-system', spec);
  await admit(plugin, 'default', spec, { user: { username: 'root' } });
  await admit(plugin, 'default', { ...spec, runtimeClassName: 'kata' });
});

test('rejects admission plugin settings that would not be enforced', () => {
  assert.throws(() => config(podSecurityConfig({ defaults: { enforce: 'strict' } })), /defaults\.enforce: .*must be one of/);
  assert.throws(() => config(podSecurityConfig({ defaults: { enforced: 'baseline' } })), /enforced: unknown field/);
  assert.throws(() => config({ name: 'ResourceQuota', configuration: {} }), /settings for ResourceQuota are not supported/);
});

test('warns that dynamic resource allocation, device plugins and dual-stack are unsupported', async () => {
  const warnings = async (spec: object, more: object = {}) =>
    (await admit(unsupportedFeatures(), 'default', spec, more)).warnings.join();
  assert.equal(await warnings({}), '');
  assert.match(
    await warnings({ resourceClaims: [{ name: 'gpu' }] }),
    /^spec\.resourceClaims: dynamic resource allocation is not supported/,
  );
  assert.match(await warnings({}, { definition: kinds.resourceClaims }), /^dynamic resource allocation is not supported/);
  assert.match(
    await warnings({ volumes: [{ hostPath: { path: '/var/lib/kubelet/device-plugins' } }] }),
    /device plugins are not supported/,
  );
  assert.match(
    await warnings({ ipFamilyPolicy: 'PreferDualStack' }, { definition: kinds.services }),
    /dual-stack is not supported/,
  );
});

test('creating a CNI add-on pod returns a warning if a node uses the built-in runtime', async () => {
  const warnings = async (spec: object) => (await admit(unsupportedFeatures(), 'default', spec)).warnings.join();
  const mounting = (path: string) => ({ volumes: [{ hostPath: { path } }] });
  const addOns = [
    ...['/etc/cni/net.d', '/opt/cni/bin/', '/var/lib/rancher/k3s/agent/etc/cni/net.d'].map(mounting),
    ...['weaveworks/weave-kube:2.8.1', 'registry.example/tigera/operator:v1'].map((image) => ({ containers: [{ image }] })),
  ];
  nodeRuntimes = ['containerd://2.0.0', 'builtin://0.1.0'];
  for (const spec of addOns) assert.match(await warnings(spec), /^spec\.\S+: .* ignore CNI plugins.* delete this network add-on/);
  assert.equal(await warnings(mounting('/var/log/cni')), '');
  nodeRuntimes = ['containerd://2.0.0'];
  for (const spec of addOns) assert.equal(await warnings(spec), '');
});
