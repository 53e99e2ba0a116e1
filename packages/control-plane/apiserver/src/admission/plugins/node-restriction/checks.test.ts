import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { kinds, machineId, machineIdAnnotation, operationAnnotations } from '@flotilla/api';
import { createSigningRequest } from '@flotilla/pki';
import { admit, permitting, readsOf, userNamed } from '../../../testing/admission.ts';
import { configMap, type Loose, pod } from '../../../testing/registries.ts';
import { nodeRestriction } from './index.ts';

const kubelet = userNamed('system:node:n1', 'system:nodes');
const owner = { apiVersion: 'v1', kind: 'Node', name: 'n1', uid: 'uid-n1', controller: true };
const tokenVolume = {
  name: 'kube-api-access-x7k2p',
  projected: { sources: [{ serviceAccountToken: { path: 'token' } }, { configMap: { name: 'kube-root-ca.crt' } }] },
};
const podOn = (nodeName: string, volumes: Loose[] = [tokenVolume]) =>
  pod(`on-${nodeName}`, { metadata: { namespace: 'team', uid: 'uid-pod' }, spec: { nodeName, volumes } });
const cluster = readsOf({ nodes: [{ metadata: { name: 'n1', uid: owner.uid } }], pods: [podOn('n1'), podOn('n2')] });
const notYetCached = { ...cluster, cached: readsOf().cached };

function write(request: Loose, reads = cluster, authorizer = permitting()) {
  return admit(nodeRestriction(authorizer), { user: kubelet, ...request }, reads);
}

test('NodeRestriction leaves other users, other resources and connections to authorization', async () => {
  await write({ user: userNamed('ann'), definition: kinds.services, old: { metadata: { name: 'web' } } });
  await write({ user: userNamed('system:node:n1'), old: podOn('n2') });
  await write({ definition: kinds.configMaps, object: configMap('settings') });
  await write({ operation: 'CONNECT', subresource: 'exec', name: 'on-n2' });
});

test('a node identity without a name may write nothing', async () => {
  await assert.rejects(write({ user: userNamed('system:node:', 'system:nodes'), old: podOn('') }), /could not determine node/);
});

describe('a kubelet that writes a Node', () => {
  const node = (metadata: object = {}, spec: object = {}): Loose => ({ metadata: { name: 'n1', ...metadata }, spec });
  const writeNode = (object: Loose, old?: Loose, uid = '') =>
    write({ definition: kinds.nodes, object, old, user: { ...kubelet, uid } });

  test('may delete only its own', async () => {
    await writeNode(undefined, node({}, { taints: [{ key: 'gpu' }] }));
    await assert.rejects(writeNode(undefined, node({ name: 'n2' })), /not allowed to modify node "n2"/);
  });

  test('may set taints and owners only at registration', async () => {
    const tainted = node({}, { taints: [{ key: 'gpu', effect: 'NoSchedule' }] });
    const owned = node({ ownerReferences: [{ kind: 'Machine', name: 'm' }] });
    for (const object of [tainted, owned]) {
      await writeNode(object);
      await writeNode(object, object);
      await assert.rejects(writeNode(object, node()), /not allowed to modify (taints|ownerReferences)/);
    }
  });

  test("may keep an administrator's label, but not remove it", async () => {
    const labels = { 'node-restriction.kubernetes.io/tier': 'public' };
    await writeNode(node({ labels: { ...labels, rack: '7' } }), node({ labels }));
    await assert.rejects(writeNode(node(), node({ labels })), /not allowed to modify labels/);
  });

  test('may keep or clear its configSource, but not choose one', async () => {
    const reading = (name: string) => node({}, { configSource: { configMap: { namespace: 'team', name } } });
    await writeNode(reading('a'), reading('a'));
    await writeNode(node(), reading('a'));
    await assert.rejects(writeNode(reading('a')), /create .* configSource/);
    await assert.rejects(writeNode(reading('b'), reading('a')), /update configSource/);
  });

  test('binds it to its machine only if it is new, or older than the machine', async () => {
    const id = machineId(Date.parse('2026-02-01T00:00:00Z'), '0123456789abcdef');
    const machineAfter = async (uid: string, creationTimestamp?: string) => {
      const object = node();
      await writeNode(object, creationTimestamp && node({ creationTimestamp }), uid);
      return object.metadata.annotations?.[machineIdAnnotation];
    };
    assert.equal(await machineAfter(id), id);
    assert.equal(await machineAfter(id, '2026-01-01T00:00:00Z'), id);
    assert.equal(await machineAfter(id, '2026-03-01T00:00:00Z'), undefined);
    assert.equal(await machineAfter('uid-of-a-token'), undefined);
  });

  test("keeps its own retirement, but does not inherit an earlier machine's", async () => {
    const id = machineId(Date.parse('2026-02-01T00:00:00Z'), '0123456789abcdef');
    const markAfter = async (owner: string) => {
      const annotations = { [operationAnnotations.retired]: 'true', [machineIdAnnotation]: owner };
      const object = node({ annotations });
      await writeNode(object, node({ annotations, creationTimestamp: '2026-01-01T00:00:00Z' }), id);
      return object.metadata.annotations?.[operationAnnotations.retired];
    };
    assert.equal(await markAfter(id), 'true');
    assert.equal(await markAfter(machineId(Date.parse('2026-01-01T00:00:00Z'), 'fedcba9876543210')), undefined);
  });
});

describe('a kubelet that writes a pod', () => {
  const annotations = { 'kubernetes.io/config.mirror': 'hash' };
  const mirror = (ownerReferences: Loose[], spec = {}) =>
    pod('static', { metadata: { annotations, ownerReferences }, spec: { nodeName: 'n1', ...spec } });

  test('may delete it, or report its status, only on its own node', async () => {
    await write({ old: podOn('n1') });
    await write({ subresource: 'status', object: podOn('n1'), old: podOn('n1') });
    await assert.rejects(write({ old: podOn('n2') }), /can only delete pods/);
    await assert.rejects(write({ subresource: 'status', object: podOn('n1'), old: podOn('n2') }), /can only update pod status/);
  });

  test('may write its status only with an update', async () => {
    await assert.rejects(write({ subresource: 'status', object: podOn('n1') }), /unexpected operation "CREATE"$/);
    await assert.rejects(write({ subresource: 'status', old: podOn('n1') }), /unexpected operation "DELETE"$/);
  });

  test('may evict it only if the URL names a pod on its node', async () => {
    const evict = (name: string) => write({ subresource: 'eviction', name, object: { metadata: { name: 'on-n1' } } });
    await evict('on-n1');
    await assert.rejects(evict('on-n2'), /can only evict pods/);
  });

  test('need not wait for the cache to have its Node or the pod', async () => {
    await write({ object: mirror([owner]) }, notYetCached);
    await write({ subresource: 'eviction', object: { metadata: { name: 'on-n1' } } }, notYetCached);
  });

  test('may not change its spec', async () => {
    const update = { object: podOn('n1'), old: podOn('n1') };
    await assert.rejects(write(update), /unexpected operation "UPDATE"/);
    await assert.rejects(write({ ...update, subresource: 'ephemeralcontainers' }), /unexpected pod subresource/);
  });

  test('may not name a claim for extended resources, which it could then read', async () => {
    const object = { ...podOn('n1'), status: { extendedResourceClaimStatus: { resourceClaimName: 'other' } } };
    await assert.rejects(write({ subresource: 'status', object, old: podOn('n1') }), /extended resource claim status/);
  });

  test('may create only a mirror pod on its own node', async () => {
    await write({ object: mirror([owner], { volumes: [{ name: 'etc', hostPath: { path: '/etc' } }] }) });
    await assert.rejects(write({ object: podOn('n1') }), /can only create mirror pods/);
    await assert.rejects(write({ object: mirror([owner], { nodeName: 'n2' }) }), /spec.nodeName set to itself/);
  });

  test("must make its Node the mirror pod's only owner, and its controller", async () => {
    await assert.rejects(write({ object: mirror([owner, { kind: 'ReplicaSet', name: 'web' }]) }), /single owner/);
    for (const change of [{ apiVersion: 'example.com/v1' }, { kind: 'Service' }, { name: 'n2' }, { controller: false }])
      await assert.rejects(write({ object: mirror([{ ...owner, ...change }]) }), /owner reference set to itself/);
  });

  test('may not block the deletion of its Node', async () => {
    await assert.rejects(write({ object: mirror([{ ...owner, blockOwnerDeletion: true }]) }), /blockOwnerDeletion/);
  });

  test('gets 404 for a mirror pod before its Node exists, and for the eviction of a pod that is gone', async () => {
    await assert.rejects(write({ object: mirror([owner]) }, readsOf()), { code: 404 });
    await assert.rejects(write({ subresource: 'eviction', object: { metadata: { name: 'gone' } } }), { code: 404 });
  });
});

describe('a kubelet that requests a token', () => {
  const tokenRequest = (reference: object, audiences: string[] = []) => ({
    definition: kinds.serviceAccounts,
    subresource: 'token',
    name: 'default',
    object: {
      spec: { audiences, boundObjectRef: { apiVersion: 'v1', kind: 'Pod', name: 'on-n1', uid: 'uid-pod', ...reference } },
    },
  });
  const withVolume = (source: object) =>
    readsOf({
      pods: [
        podOn('n1', [
          { name: 'tmp', emptyDir: {} },
          { name: 'v', ...source },
        ]),
      ],
      persistentvolumeclaims: [{ metadata: { namespace: 'team', name: 'data' }, spec: { volumeName: 'pv' } }],
      persistentvolumes: [{ metadata: { name: 'pv' }, spec: { csi: { driver: 'disk.csi.azure.com' } } }],
      csidrivers: [{ metadata: { name: 'disk.csi.azure.com' }, spec: { tokenRequests: [{ audience: 'vault' }] } }],
    });

  test('must bind it to a pod', async () => {
    await write(tokenRequest({}));
    for (const reference of [{ apiVersion: 'example.com/v1' }, { kind: 'Secret' }, { name: '' }])
      await assert.rejects(write(tokenRequest(reference)), /not bound to a pod/);
  });

  test('gets one for a pod that the cache does not have yet, if it is on its node', async () => {
    await write(tokenRequest({}), notYetCached);
    await assert.rejects(write(tokenRequest({ name: 'on-n2' }), notYetCached), /different node/);
  });

  test('gets none for a pod that was deleted or replaced', async () => {
    await assert.rejects(write(tokenRequest({ name: 'gone' })), { code: 404 });
    await assert.rejects(write(tokenRequest({ uid: 'earlier' })), /does not match the UID/);
  });

  test("gets only the audience that one of the pod's volumes needs", async () => {
    for (const source of [
      { projected: { sources: [{ configMap: { name: 'ca' } }, { serviceAccountToken: { audience: 'vault' } }] } },
      { csi: { driver: 'disk.csi.azure.com' } },
      { persistentVolumeClaim: { claimName: 'data' } },
      { azureDisk: {} },
    ]) {
      await write(tokenRequest({}, ['vault']), withVolume(source));
      await assert.rejects(write(tokenRequest({}), withVolume(source)), /audience "" not found/);
      await assert.rejects(write(tokenRequest({}, ['vault', 'bank']), withVolume(source)), /0 or 1 audiences/);
    }
  });

  test('gets another audience once it is granted', async () => {
    const granted = permitting('request-serviceaccounts-token-audience registry default in team');
    await write(tokenRequest({}, ['registry']), cluster, granted);
    await assert.rejects(write(tokenRequest({}, ['bank']), cluster, granted), /not authorized/);
  });
});

test("a kubelet's write of a ServiceAccount is not taken for a token request", async () => {
  await write({ definition: kinds.serviceAccounts, object: { metadata: { name: 'agent' } } });
});

test("a kubelet may report a claim's expansion, but not its phase", async () => {
  const old = { metadata: { name: 'data' }, status: { phase: 'Bound' } };
  const report = (status: object) =>
    write({ definition: kinds.persistentVolumeClaims, subresource: 'status', old, object: { ...old, status } });
  await report({ phase: 'Bound', allocatedResourceStatuses: { storage: 'NodeResizeInProgress' } });
  await assert.rejects(report({ phase: 'Lost' }), /not allowed to update fields/);
});

test('a kubelet may report a write to a mounted file, and give that claim its own node once', async () => {
  const [file, written, selected] = [
    'flotilla.local/mounted-file',
    'flotilla.local/written-versions',
    'volume.kubernetes.io/selected-node',
  ];
  const report = (stored: object, added: object) => {
    const [old, object] = [stored, { ...stored, ...added }].map((annotations) => ({ metadata: { name: 'data', annotations } }));
    return write({ definition: kinds.persistentVolumeClaims, subresource: 'status', old, object });
  };
  await report({ [file]: './a' }, { [written]: 'v1', [selected]: 'n1' });
  await report({ [file]: './a', [written]: 'v1', [selected]: 'n1' }, { [written]: 'v1,v2' });

  const refused = /not allowed to update fields/;
  await assert.rejects(report({ [file]: './a' }, { [selected]: 'n2' }), refused);
  await assert.rejects(report({ [file]: './a', [selected]: 'n2' }, { [selected]: 'n1' }), refused);
  await assert.rejects(report({ [file]: './a' }, { other: 'x' }), refused);
  await assert.rejects(report({}, { [file]: './a', [selected]: 'n1' }), refused);
});

test('a kubelet may write only the Lease with its name in kube-node-lease', async () => {
  const lease = (namespace: string, name: string) =>
    write({ definition: kinds.leases, namespace, object: { metadata: { name } } });
  await lease('kube-node-lease', 'n1');
  await assert.rejects(lease('kube-node-lease', 'n2'), /same name/);
  await assert.rejects(lease('kube-system', 'n1'), /system namespace/);
});

test('a kubelet may create and delete only the ResourceSlices of its node', async () => {
  for (const version of ['object', 'old']) {
    const slice = (spec: object) => write({ definition: kinds.resourceSlices, [version]: { metadata: { name: 's' }, spec } });
    await slice({ nodeName: 'n1' });
    await assert.rejects(slice({ nodeName: 'n2' }), /same NodeName/);
    await assert.rejects(slice({ allNodes: true }), /same NodeName/);
  }
});

test('NodeRestriction leaves the update of a ResourceSlice to authorization', async () => {
  const shared = { metadata: { name: 's' }, spec: { allNodes: true } };
  await write({ definition: kinds.resourceSlices, object: shared, old: shared });
});

describe('a kubelet that requests a certificate', () => {
  const definition = kinds.certificateSigningRequests;
  const csr = (signerName: string, pem: string) => ({ metadata: { name: 'csr' }, spec: { signerName, request: btoa(pem) } });

  test("gets a kubelet's certificate only in its own name", async () => {
    const { request: pem } = await createSigningRequest({ commonName: kubelet.username, organizations: ['system:nodes'] });
    for (const signer of ['kubernetes.io/kubelet-serving', 'kubernetes.io/kube-apiserver-client-kubelet']) {
      const request = { definition, object: csr(signer, pem) };
      await write(request);
      await assert.rejects(write({ ...request, user: userNamed('system:node:n2', 'system:nodes') }), /CN=system:node:n2/);
      await assert.rejects(write({ definition, object: csr(signer, 'garbage') }), /forbidden: unable to parse csr/);
    }
  });

  test('is not restricted for other signers, or in deleting the request', async () => {
    await write({ definition, object: csr('example.com/mesh', 'unread') });
    await write({ definition, old: csr('kubernetes.io/kubelet-serving', 'unread') });
  });
});
