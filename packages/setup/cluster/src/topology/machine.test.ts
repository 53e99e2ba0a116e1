import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clusterOf, type Machine, machineProcesses } from './machine.ts';

const settings = {
  controlPlaneEndpoint: '10.0.0.10:6443',
  podSubnet: '10.244.0.0/16',
  serviceSubnet: '10.96.0.0/16',
  certSANs: [],
  extraArgs: { apiserver: ['--v=4'] },
};
const host = { name: 'cp-2', address: '10.0.0.12' };
const first: Machine = {
  host,
  controlPlane: true,
  settings,
  runtime: 'auto',
  taints: ['a:NoSchedule'],
  kubeletArgs: ['--max-pods=9'],
};
const argsOf = (machine: Machine, component: string) =>
  machineProcesses(machine, { pki: '/p', data: '/d' }).find((spec) => spec.component === component)?.args ?? [];

test('a control plane runs every component, configured with only its own store member', () => {
  const specs = machineProcesses(first, { pki: '/p', data: '/d' });
  assert.deepEqual(
    specs.map(({ name }) => name),
    ['store', 'apiserver', 'controller-manager', 'scheduler', 'dns', 'metrics', 'gateway', 'kubelet', 'proxy'],
  );
  assert.ok(argsOf(first, 'store').includes('--initial-cluster=cp-2=https://10.0.0.12:2380'));
  assert.ok(argsOf(first, 'apiserver').includes('--etcd-servers=https://10.0.0.12:2379'));
  assert.ok(argsOf(first, 'gateway').includes('--publish-addresses=10.0.0.10'), 'all gateways say the same');
  assert.equal(argsOf(first, 'apiserver').at(-1), '--v=4');
  for (const flag of ['--container-runtime-endpoint=auto', '--register-with-taints=a:NoSchedule', '--max-pods=9'])
    assert.ok(argsOf(first, 'kubelet').includes(flag), flag);
});

test('with a virtual IP, a load balancer binds it and the API server does not bind 0.0.0.0', () => {
  const floating = { ...first, settings: { ...settings, virtualIp: '10.0.0.10' } };
  const args = argsOf(floating, 'loadbalancer');
  for (const flag of ['--bind-address=10.0.0.10', '--port=6443', '--backends=10.0.0.12:6443', '--virtual-ip=10.0.0.10'])
    assert.ok(args.includes(flag), flag);
  assert.ok(!argsOf(floating, 'apiserver').includes('--bind-address=0.0.0.0'));
  assert.deepEqual(argsOf({ ...floating, controlPlane: false }, 'loadbalancer'), []);
});

test("a joining control plane's store member gets the existing members in --initial-cluster", () => {
  const member = {
    name: 'cp-2',
    initialCluster: 'cp-1=https://10.0.0.11:2380,cp-2=https://10.0.0.12:2380',
    state: 'existing',
  } as const;
  const args = argsOf({ ...first, member }, 'store');
  for (const flag of ['--name=cp-2', '--initial-cluster-state=existing', `--initial-cluster=${member.initialCluster}`])
    assert.ok(args.includes(flag), flag);
});

test('a node runs only a load balancer, DNS, gateway, kubelet and proxy, without taints', () => {
  const node = { ...first, controlPlane: false, taints: [] };
  const specs = machineProcesses(node, { pki: '/p', data: '/d' });
  assert.deepEqual(
    specs.map(({ name }) => name),
    ['loadbalancer', 'dns', 'gateway', 'kubelet', 'proxy'],
  );
  assert.ok(!argsOf(node, 'kubelet').some((flag) => flag.startsWith('--register-with-taints')));
});

test('with store hosts or an external etcd, a control plane runs no store member', () => {
  for (const [more, flag] of [
    [{ storeHosts: ['10.0.0.31', '10.0.0.32'] }, '--etcd-servers=https://10.0.0.31:2379,https://10.0.0.32:2379'],
    [{ externalStore: { endpoints: ['https://e:2379'], caFile: '/e/ca.crt' } }, '--etcd-cafile=/e/ca.crt'],
  ] as const) {
    const machine = { ...first, settings: { ...settings, ...more } };
    assert.deepEqual(argsOf(machine, 'store'), []);
    assert.ok(argsOf(machine, 'apiserver').includes(flag), flag);
  }
});

test('static pods come from /etc/kubernetes/manifests, unless the KubeletConfiguration says otherwise', () => {
  const flag = '--pod-manifest-path=/etc/kubernetes/manifests';
  assert.ok(argsOf(first, 'kubelet').includes(flag));
  assert.ok(
    !argsOf({ ...first, settings: { ...settings, kubeletConfiguration: '{"staticPodPath":""}' } }, 'kubelet').includes(flag),
  );
});

test('the proxy gets --config, and no default flag for a field that its KubeProxyConfiguration sets', () => {
  const proxyConfiguration = '{"mode":"","nodePortAddresses":["10.1.0.0/16"]}';
  const args = argsOf({ ...first, settings: { ...settings, proxyConfiguration } }, 'proxy');
  assert.deepEqual(
    args.filter((arg) => /^--(config|proxy-mode|nodeport-addresses)=/.test(arg)),
    ['--proxy-mode=auto', '--config=/d/proxy-config.json'],
  );
});

test('--node-load-balancer is passed only if it is enabled and there is no address pool or cloud provider', () => {
  const flagsWith = (more: Partial<Machine['settings']>) =>
    argsOf({ ...first, bindPort: 7_443, settings: { ...settings, ...more } }, 'controller-manager').join(' ');
  assert.match(flagsWith({ nodeLoadBalancer: true }), /--node-load-balancer-reserved-ports=7443\/TCP,/);
  for (const more of [
    {},
    { nodeLoadBalancer: true, loadBalancerAddresses: ['10.0.0.200'] },
    { nodeLoadBalancer: true, extraArgs: { 'controller-manager': ['--cloud-provider=external'] } },
  ])
    assert.doesNotMatch(flagsWith(more), /--node-load-balancer/);
});

test("a machine's external IP is passed to the kubelet and added to the API server certificate's SANs", () => {
  const machine = { ...first, externalIp: '203.0.113.7' };
  assert.ok(argsOf(machine, 'kubelet').includes('--node-external-ip=203.0.113.7'));
  assert.ok(clusterOf(machine).apiHosts.includes('203.0.113.7'));
});

test('a machine reserves memory for its own processes, and disk space for its store', () => {
  assert.ok(argsOf(first, 'kubelet').includes('--default-reserved-memory=640Mi'));
  assert.ok(argsOf({ ...first, controlPlane: false }, 'kubelet').includes('--default-reserved-memory=320Mi'));
  assert.ok(argsOf(first, 'store').includes('--disk-reserve-bytes=134217728'));
});

test('metricsClientCidrs reaches each daemon whose metrics need no credentials', () => {
  const machine = { ...first, settings: { ...settings, virtualIp: '10.0.0.10', metricsClientCidrs: ['198.51.100.7/32'] } };
  const admitting = machineProcesses(machine, { pki: '/p', data: '/d' })
    .filter(({ args }) => args.includes('--metrics-client-cidrs=198.51.100.7/32'))
    .map(({ component }) => component);
  assert.deepEqual(admitting, ['store', 'loadbalancer', 'dns', 'gateway', 'proxy']);
});
