import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { startHttpProxy } from '@flotilla/testing';
import { dockerWithFirstApplication } from '../../harness/first-application.ts';
import { bridge } from '../host.ts';
import { alertsUrl, prints, type TutorialCluster } from '../tutorial-cluster.ts';
import { publishNames, publishPort, serveRegistry } from './outside-servers.ts';
import { block, line, onEachVm, soon, span, unsetSettings } from './owner.ts';

/** Runs a pod to its end on the last machine, which is not the one that the owner works on. */
async function runsImage(cluster: TutorialCluster, image: string, pullPolicy = 'Always'): Promise<void> {
  const overrides = JSON.stringify({ spec: { nodeName: cluster.vm(-1).name } });
  await cluster.inRootShell(`trap 'kubectl describe pod tool; kubectl delete pod tool' EXIT
    kubectl run tool --image=${image} --image-pull-policy=${pullPolicy} --restart=Never --overrides='${overrides}' --command -- true
    kubectl wait pod/tool '--for=jsonpath={.status.phase}=Succeeded' --timeout=90s`);
}

export async function loadAndRemoveImage(cluster: TutorialCluster): Promise<void> {
  cluster.write('bin/docker', await dockerWithFirstApplication(cluster.clone));
  assert.match(
    await cluster.onWorkstation(`${span('applications/images', '--kubeconfig site.kubeconfig')} 2>&1`),
    /Available on \w+, \w+, \w+/,
  );
  await runsImage(cluster, 'myapp:1', 'Never');

  assert.match(
    await cluster.inRootShell(span('applications/images', 'remove --all-nodes')),
    /Untagged: docker.io\/library\/myapp:1/,
  );
  await cluster.inRootShell(span('applications/images', 'prune --all'));
  const left = await cluster.inRootShell(span('reference/images', 'image list'), cluster.vm(-1));
  assert.doesNotMatch(left, /myapp/);
}

export async function pullFromRegistries(cluster: TutorialCluster, t: TestContext): Promise<void> {
  const names = ['mirror.example.com', 'registry.example.com', 'registry.lan'];
  const caFile = await serveRegistry(cluster, t, names);
  await publishNames(cluster, ...names);
  for (const vm of cluster.vms) vm.copy(caFile, '/etc/ssl/example-ca.crt');

  const file = `${block('applications/registries', 'mirrors:')}registry.example.com: { ca: /etc/ssl/example-ca.crt }`;
  await cluster.inRootShell(`echo '${file}' >registries.yaml`);
  await cluster.inRootShell(
    span('applications/registries', 'image pull NAME').replace('NAME', 'tool:1').replace('FILE', 'registries.yaml'),
  );
  await cluster.inRootShell(span('applications/registries', 'change settings'));
  await runsImage(cluster, 'tool:1');
  await runsImage(cluster, 'registry.lan:5000/library/tool:1');

  await cluster.inRootShell(block('applications/images', 'create secret'));
  await runsImage(cluster, 'registry.example.com/library/tool:1');
  await cluster.inRootShell(
    `kubectl delete secret registry; kubectl patch serviceaccount default -p '{"imagePullSecrets": null}'`,
  );

  const credentials = span('applications/registries', 'kubelet/config.json');
  await onEachVm(cluster, `umask 077; echo '${block('applications/registries', '"auths"')}' >${credentials}`);
  await runsImage(cluster, 'registry.example.com/library/tool:1');

  await onEachVm(cluster, `rm ${credentials}`);
  await unsetSettings(cluster, 'kubeletArgs.registries');
}

/** Only the proxy can resolve the names of the registry and of the alerts' receiver. */
export async function useProxy(cluster: TutorialCluster, t: TestContext): Promise<void> {
  const caFile = await serveRegistry(cluster, t, ['registry.test']);
  const s3 = `${cluster.services.s3Host.address}:8333`;
  const targets = { [s3]: s3, 'registry.test:443': `${bridge.address}:443`, 'alerts.test:80': new URL(alertsUrl).host };
  const proxy = await startHttpProxy(t, { targets, credentials: 'USER:PASSWORD' });
  await publishPort(t, 3128, proxy.url);
  await publishNames(cluster, 'proxy.example.com');
  for (const vm of cluster.vms) vm.copy(caFile, '/usr/local/share/ca-certificates/proxy.crt');

  await onEachVm(cluster, `update-ca-certificates\n${block('setup/proxies', 'proxy.env')}`);
  await runsImage(cluster, 'registry.test/library/tool:1');
  const schedule = cluster.withS3(block('setup/production', 'backup schedule'));
  const alertsTo = (url: string) => `FLOTILLA_ALERT_WEBHOOK=${url} ${line('setup/production', 'alerts set')}`;
  await cluster.inRootShell(
    `${block('setup/proxies', 'set -a')}${schedule}${alertsTo('http://alerts.test/api/v2/alerts')}; kubectl get nodes`,
  );
  const snapshotUpload = `PUT http://${s3}/backups/snapshots/`;
  await prints(async () => proxy.requests.join('\n'), new RegExp(snapshotUpload));

  await onEachVm(cluster, 'rm /var/lib/flotilla/proxy.env; systemctl restart flotilla; flotilla start');
  await cluster.inRootShell(schedule + alertsTo(alertsUrl));
}

/** No pod runs in containerd here, because systemd-nspawn denies it keyrings and the device filter of cgroups. */
export async function changeRuntime(cluster: TutorialCluster): Promise<void> {
  const vm = cluster.vm(-1);
  const steps = ['kubectl drain', 'criSocket=', 'kubectl uncordon'].map((text) =>
    span('setup/runtimes', text).replace('NODE', vm.name),
  );
  const runtime = `kubectl get node ${vm.name} -o jsonpath={.status.nodeInfo.containerRuntimeVersion}`;
  await cluster.inRootShell(`${span('setup/runtimes', 'apt install containerd')} -y`, vm);

  await cluster.inRootShell(steps.join('\n'));
  await soon(cluster, runtime, /^containerd:/);

  await cluster.inRootShell(steps.join('\n').replace('/run/containerd/containerd.sock', 'builtin://'));
  await soon(cluster, runtime, /^(?!containerd:)\w/);
  await runsImage(cluster, 'miniflux/miniflux:2.2.19', 'IfNotPresent');

  // A later recipe joins the machine again. It would then choose containerd, which cannot run pods here.
  await cluster.inRootShell('systemctl disable --now containerd', vm);
}
