import assert from 'node:assert/strict';
import { eventually } from '@flotilla/testing';
import { prints, type TutorialCluster } from '../tutorial-cluster.js';
import { backUpToS3 } from './backups.js';
import { block, line, onEachVm, renewKubeconfig, span } from './owner.js';

/** Creates a user, and sends the kubeconfig to the workstation. */
async function createUser(cluster: TutorialCluster): Promise<void> {
  cluster.write('alice.kubeconfig', await cluster.inRootShell(`${line('users', 'user create')}; cat alice.kubeconfig`));
  await prints(() => asUser(cluster), /kube-root-ca/);
}

function asUser(cluster: TutorialCluster): Promise<string> {
  return cluster.onWorkstation('kubectl --kubeconfig=alice.kubeconfig get configmaps').catch(String);
}

export async function revokeUser(cluster: TutorialCluster): Promise<void> {
  await createUser(cluster);
  assert.match(await cluster.inRootShell(line('users', 'user list')), /^alice +edit +default/m);
  assert.match(await cluster.inRootShell(line('users', 'user revoke')), /user "alice" revoked/);
  await prints(() => asUser(cluster), /must be logged in/);
}

export async function rotateEncryptionKey(cluster: TutorialCluster): Promise<void> {
  const keys = async () => (await cluster.inRootShell(line('encryption', 'secrets-encrypt status'))).match(/^\S+(?= +\d+$)/gm);
  const before = await keys();
  assert.match(await cluster.inRootShell(block('encryption', 'rotate-keys')), /All Secrets are encrypted/);

  const after = await keys();
  assert.equal(after?.length, 1);
  assert.notDeepEqual(after, before);
  await onEachVm(cluster, 'kubectl -n site get secret admin');
}

export async function renewCertificates(cluster: TutorialCluster): Promise<void> {
  const served = () => cluster.onWorkstation(`curl -sk -o /dev/null -w '%{certs}' https://${cluster.vm(0).address}:6443/readyz`);
  const before = await served();
  assert.match(await cluster.inRootShell(span('operations', 'check-expiration')), /apiserver/);
  await cluster.inRootShell(span('operations', 'certs renew'));
  await eventually('the API server has a new certificate', async () => (await served()) !== before, 120_000, 1_000);
}

export async function rotateCas(cluster: TutorialCluster): Promise<void> {
  await cluster.onWorkstation('cp site.kubeconfig old.kubeconfig');
  const withOldCredentials = () => cluster.onWorkstation('kubectl --kubeconfig=old.kubeconfig get nodes').catch(String);

  assert.match(await cluster.inRootShell(line('operations', 'rotate-ca')), /The new keys are in use/);
  assert.match(await withOldCredentials(), / Ready/);
  await renewKubeconfig(cluster);
  await createUser(cluster);

  assert.match(await cluster.inRootShell(line('operations', 'rotate-ca --finish')), /no longer trusted/);
  await prints(withOldCredentials, /x509|must be logged in/);
  assert.match(await asUser(cluster), /kube-root-ca/);
  await backUpToS3(cluster);
}
