// @test tier=release cluster=small

import assert from 'node:assert/strict';
import { eventually, fileRequires } from '@flotilla/testing';
import { TestMachines } from '../harness/machines.ts';
import { machineHosts } from '../harness/requirements.ts';

const { test } = fileRequires(machineHosts);

const configuration = (apiServer: string) => `apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: { bindPort: 7443 }
nodeRegistration: { taints: null }
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
apiServer: ${apiServer}
clusterName: prod
dns: {}
etcd: { local: { dataDir: /var/lib/etcd } }
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
maxPods: 42
---
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
metricsBindAddress: 127.0.0.1:10300
`;

test('init succeeds once an invalid kubeadm configuration is fixed, and joining nodes get its kubelet and proxy settings', async (t) => {
  const machines = await TestMachines.start('cp1', 'n1');
  t.after(() => machines.end());
  const script = 'echo "$0" >/run/config && flotilla init --config /run/config --image-repository registry.example.com';
  const init = (apiServer: string) => machines.run('cp1', ['sh', '-c', script, configuration(apiServer)]);
  assert.match((await init('{ extraArgs: [{ name: misspelt, value: a }] }')).stderr, /apiserver rejects its .*misspelt/);
  const missingFile = '{ extraArgs: [{ name: token-auth-file, value: /missing }] }';
  assert.match((await init(missingFile)).stderr, /apiserver keeps failing: .*missing/);
  const { code, stdout, stderr } = await init('{}');
  assert.equal(code, 0, stderr);
  assert.match(stderr, /"etcd.local.dataDir" of ClusterConfiguration is ignored: .*\nWarning: --image-repository is ignored/);
  const join = /flotilla join (?!.*--control-plane).*/.exec(stdout)?.[0] ?? assert.fail(stdout);
  assert.match(join, /flotilla join 10\.77\.0\.11:7443 /);
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'static' },
    spec: { containers: [{ name: 'c', image: 'flotilla/hello' }] },
  };
  await machines.useOwnEtc('n1');
  await machines.output(
    'n1',
    'sh',
    '-ec',
    'mkdir -p /etc/kubernetes/manifests; echo "$0" >/etc/kubernetes/manifests/a.json',
    JSON.stringify(pod),
  );
  assert.match(
    await machines.output('n1', 'sh', '-c', `${join} --dry-run && ls /var/lib`),
    /flotilla kubelet .*Nothing was changed\n$/s,
  );
  const kubectl = (...args: readonly string[]) =>
    machines.output('cp1', 'kubectl', '--kubeconfig=/var/lib/flotilla/kubeconfig', ...args);
  const unsigned = {
    KubeletConfiguration: '{apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, podsPerCore: 1}',
  };
  await kubectl('-n', 'kube-system', 'patch', 'configmap', 'kubeadm-config', '-p', JSON.stringify({ data: unsigned }));
  assert.doesNotMatch(await machines.output('n1', 'sh', '-c', `${join} 2>&1`), /unsigned/);

  const get = (path: string) => kubectl('get', 'nodes', '-o', `jsonpath={${path}}`);
  assert.equal(await kubectl('config', 'current-context'), 'kubernetes-admin@prod\n');
  await eventually(
    'the static pod runs',
    async () => assert.match(await kubectl('get', 'pods'), /static-n1 +1\/1 +Running/),
    120_000,
  );
  assert.match(await machines.output('n1', 'curl', '-sS', 'http://127.0.0.1:10300/metrics'), /^process_/m);
  assert.equal(await get('..capacity.pods'), '42 42');
  assert.match(await get('.items[0].spec.taints'), /control-plane/);

  // Unset KUBECONFIG, because a real worker node has no admin kubeconfig.
  const onNode = (command: string) => machines.run('n1', ['sh', '-c', `unset KUBECONFIG; ${command}`]);
  assert.match((await onNode('flotilla upgrade plan')).stdout, /^cp1 +control plane +([\d.]+)\nn1 +node +\1$/m);
  assert.match((await onNode('flotilla token list')).stderr, /run this command on a control plane/);
  assert.match((await onNode('KUBECONFIG=/var/lib/flotilla/pki/proxy-n1.conf flotilla get nodes')).stdout, /^n1 /m);
  assert.equal((await onNode('flotilla env')).stdout, 'export FLOTILLA_STATE_DIR=/var/lib/flotilla\n');
  const upgrade = await onNode('touch /etc/kubernetes/manifests/etcd.yaml && flotilla upgrade apply');
  assert.equal(upgrade.code, 1);
  assert.match(upgrade.stderr, /nothing was changed.*\[ERROR FileAvailable--etc-kubernetes-manifests-etcd\.yaml\]/s);
});
