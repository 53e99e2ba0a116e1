import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseClusterFile } from './cluster-file.js';

const text = `kind: Cluster
metadata: { name: sample }
spec:
  hosts:
    - { name: cp1, address: host.example.com, internalAddress: 10.0.0.11, user: ubuntu, password: 123 }
    - { name: N2, address: 10.0.0.12, port: 2222 }
    - { name: n3, address: 10.0.0.13 }
  roleGroups: { etcd: [cp1], master: [cp1], worker: [cp1, "n[2:3]"] }
  controlPlaneEndpoint: { internalLoadbalancer: kube-vip, domain: lb.local, address: 10.0.0.10 }
  network: { kubePodsCIDR: 10.1.0.0/16 }
`;

test("KubeKey's file says who becomes what, and how", () => {
  const { name, controlPlanes, nodes, both, initFlags } = parseClusterFile(text, 'f');
  const names = [controlPlanes, nodes, both].map((hosts) => hosts.map((host) => host.name));
  assert.deepEqual([name, ...names], ['sample', ['cp1'], ['n2', 'n3'], ['cp1']]);
  assert.deepEqual(controlPlanes[0], {
    ...{ name: 'cp1', address: 'host.example.com', internalAddress: '10.0.0.11', port: 22, user: 'ubuntu', password: '123' },
  });
  assert.equal(nodes[0]?.port, 2222);
  assert.deepEqual(initFlags, [
    '--apiserver-cert-extra-sans=lb.local',
    '--virtual-ip=10.0.0.10',
    '--control-plane-endpoint=10.0.0.10:6443',
    '--pod-network-cidr=10.1.0.0/16',
  ]);
});

for (const [from, to, message] of [
  ['kind: Cluster', 'kind: Other', /f: want a document of kind Cluster/],
  ['name: n3', 'name: n2', /"n2" is there twice/],
  ['master: [cp1]', 'master: []', /control-plane: name at least one host/],
  ['etcd: [cp1]', 'etcd: [n3]', /each control plane has a store member/],
  ['[2:3]', '[2:4]', /there is no host "n4"/],
  ['kube-vip', 'nginx', /want haproxy or kube-vip/],
  ['address: 10.0.0.10', "address: ''", /kube-vip needs a free IP/],
  ['worker:', 'workers:', /unknown group "workers"/],
  ['internalAddress: 10.0.0.11, ', '', /"host.example.com" is not an IPv4 address; give internalAddress/],
  ['metadata: {', 'metadata: {{', /^f: /],
] as const)
  test(`${to || 'a name without an address'} is refused`, () => {
    assert.throws(() => parseClusterFile(text.replace(from, to), 'f'), { name: 'ConfigError', message });
  });
