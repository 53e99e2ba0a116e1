import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellWords } from '@flotilla/base';
import { parse, stringify } from 'yaml';
import { docsBlock, docsSpan } from '../../harness/readme.ts';
import { whyIsRight } from '../../harness/why-rule.ts';
import { cloudUser } from '../cloud-vm.ts';
import { bridge, type SystemdHost } from '../host.ts';
import { prints, type TutorialCluster } from '../tutorial-cluster.ts';

/** @returns the first code block of a page of the manual that contains `text` */
export function block(page: string, text: string): string {
  return docsBlock(`packages/docs/${page}.md`, text);
}

/** @returns the first line of a code block that contains `text`, without its comment */
export function line(page: string, text: string): string {
  const found =
    block(page, text)
      .split('\n')
      .find((one) => one.includes(text)) ?? '';
  return found.replace(/ #.*/, '').trim();
}

/** @returns the first code span in a page's prose that contains `text` */
export function span(page: string, text: string): string {
  return docsSpan(`packages/docs/${page}.md`, text);
}

/** Moves the manual's addresses into the VMs' subnet. */
export function inSubnet(script: string): string {
  return script.replaceAll('203.0.113.', `${bridge.network}.`);
}

/** Gives a script the backup repository and its credentials. */
export function withRepository(cluster: TutorialCluster, script: string): string {
  return cluster.withS3(`${line('operate/backup', 'export AWS')}\n${script}`);
}

/** @returns a script that runs a command in a terminal, and types each answer once its prompt has appeared */
export function answering(command: string, answers: Readonly<Record<string, string>> = { 'Continue?': 'y' }): string {
  const typing = Object.entries(answers).map(
    ([prompt, answer]) =>
      `until grep -qF -e ${shellWords(prompt)} -e 'Script done' $log; do sleep 0.3; done; echo ${shellWords(answer)}`,
  );
  return `log=$(mktemp); { ${typing.join('; ')}; } | script -qfec ${shellWords(command)} $log`;
}

/** Runs commands on the workstation, with its kubeconfig and the clone's `flotilla`. */
export function inClone(cluster: TutorialCluster, script: string): Promise<string> {
  const commands = script.replaceAll('203.0.113.11', cluster.vm(0).address);
  return cluster.onWorkstation(`flotilla() { scripts/flotilla "$@"; }; export KUBECONFIG=site.kubeconfig\n${commands}`);
}

export async function onEachVm(cluster: TutorialCluster, script: string): Promise<void> {
  for (const vm of cluster.vms) await cluster.inRootShell(script, vm);
}

export async function openVirtualIpPort(cluster: TutorialCluster): Promise<void> {
  // A provider's firewall also admits the replies.
  for (const side of ['dport', 'sport'])
    await cluster.onWorkstation(`nft insert rule bridge provider between udp ${side} 8682 accept`);
  await onEachVm(cluster, inSubnet(block('security/firewall', '8682')));
}

/** Repeats commands in the root shell until their output matches. */
export function soon(cluster: TutorialCluster, script: string, pattern: RegExp): Promise<void> {
  return prints(() => cluster.inRootShell(script), pattern);
}

export async function unsetSettings(cluster: TutorialCluster, ...names: readonly string[]): Promise<void> {
  await cluster.inRootShell(line('setup/configuration', '--unset').replace('apiServerArgs.event-ttl', names.join()));
}

/** Replaces fields of the cluster file's `spec`. */
export function editClusterFile(cluster: TutorialCluster, fields: object): void {
  const file = parse(readFileSync(join(cluster.clone, 'cluster.yaml'), 'utf8'));
  cluster.write('cluster.yaml', stringify({ ...file, spec: { ...file.spec, ...fields } }));
}

/** Lists these machines in the cluster file. */
export function setMachines(cluster: TutorialCluster, vms: readonly SystemdHost[]): void {
  cluster.vms = vms;
  const names = vms.map(({ name }) => name);
  editClusterFile(cluster, {
    hosts: vms.map(({ name, address }) => ({ name, address, user: cloudUser })),
    roleGroups: { 'control-plane': names, worker: [...names] },
  });
}

export function applyClusterFile(cluster: TutorialCluster): Promise<void> {
  return cluster.create(line('operate/upgrade', 'create cluster'));
}

export async function renewKubeconfig(cluster: TutorialCluster): Promise<void> {
  await cluster.onWorkstation(block('setup/production', '>site.kubeconfig').replace('203.0.113.12', cluster.vm(0).address));
}

export async function vmOfPod(cluster: TutorialCluster, selector: string): Promise<SystemdHost> {
  const node = await cluster.inRootShell(`kubectl -n site get pods -l ${selector} -o 'jsonpath={.items[0].spec.nodeName}'`);
  return cluster.vms.find(({ name }) => name === node) ?? assert.fail(`no machine runs a pod with ${selector}`);
}

/** The machine with the volume that backups save. */
export function vmWithData(cluster: TutorialCluster): Promise<SystemdHost> {
  return vmOfPod(cluster, `statefulset.kubernetes.io/pod-name=${cluster.isReplicated ? 'pg-dump-0' : 'db-0'}`);
}

/** Waits until every VM serves the site, the database has its data, the workstation reaches the API, and `why` finds nothing. */
export async function siteIsHealthy(cluster: TutorialCluster): Promise<void> {
  for (const vm of cluster.vms) await cluster.isServedAt(vm.address);
  await prints(() => cluster.sql('table kept'), /^42$/m);
  await prints(() => inClone(cluster, 'kubectl get --raw /readyz'), /^ok/);
  await whyIsRight((command) => cluster.inRootShell(command));
}

/** The commands with which a restore's output says to resume the users and to confirm the heartbeat URL. */
export function commandsAfterRestore(printed: string): readonly string[] {
  return printed.match(/flotilla (user resume [^\r\n]+|alerts confirm)/g) ?? [];
}
