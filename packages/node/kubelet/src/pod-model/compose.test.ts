import assert from 'node:assert/strict';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { composeFileNames, composeNames, endedNames, type Node, type Pod } from '@flotilla/api';
import { ManualClock } from '@flotilla/base';
import type { ContainerRuntime } from '@flotilla/runtimes';
import { hostsFile } from '../network/hosts-file.ts';
import { type NodeProperties, platformLabelsPatch } from '../node/node-object.ts';
import { runHook } from '../pods/lifecycle-hooks.ts';
import { runProbe } from '../probes/check.ts';
import { open, podWith } from '../testing/test-volumes.ts';
import { VolumeManager } from '../volumes/volume-manager.ts';
import { composeSettings } from './compose.ts';

function annotated(
  text: string,
  pod = podWith([
    { name: 'data', emptyDir: {} },
    { name: 'host', hostPath: { path: '/srv' } },
  ]),
): Pod {
  return { ...pod, metadata: { ...pod.metadata, annotations: { [composeNames.podAnnotation]: text } } };
}

const settingsOf = (text: string, name = 'c', compose = true) => composeSettings(annotated(text), { name }, { compose });

test("the annotation applies to the pod's containers, on a node that supports it", () => {
  assert.deepEqual(settingsOf('{"user":"www","fill":["/data/"]}'), { user: 'www', fill: ['/data'], keepsFiles: true });
  assert.equal(settingsOf('{"user":"www"}', 'debugger'), undefined);
  assert.throws(() => settingsOf('{}', 'c', false), /it needs the built-in runtime/);
});

test('a malformed annotation is refused with its cause', () => {
  const cases: [string, RegExp][] = [
    ['{', /must be a JSON object/],
    ['null', /must be a JSON object/],
    ['{"toString":1}', /"toString" is unknown/],
    ['{"user":0}', /"user" must be/],
    ['{"groups":"www"}', /"groups" must be/],
    ['{"names":["db\\n192.0.2.1 bank"]}', /"names" must be/],
    ['{"names":["a b"]}', /"names" must be/],
    ['{"fill":["/host"]}', /a claim or an emptyDir/],
    ['{"fill":["/unmounted"]}', /a claim or an emptyDir/],
  ];
  for (const [text, message] of cases) assert.throws(() => settingsOf(text), message, text);
});

test("/etc/hosts resolves the names to each of the pod's IPs", () => {
  const hosts = hostsFile(annotated('{"names":["my_db"]}'), ['10.0.0.2', 'fd00::2'], 'cluster.local', '');
  assert.ok(hosts.endsWith('fd00::2\tweb\n10.0.0.2\tmy_db\nfd00::2\tmy_db\n'), hosts);
});

test('probes and hooks get hidden arguments, and their failures do not show them', async () => {
  const name = `${composeNames.argumentPrefix}0`;
  const ran: string[] = [];
  const runtime = {
    hiddenArgumentsOf: (id: string) => (id === 'compose' ? { [name]: 'hunter$$2' } : undefined),
    async execSync(_id: string, command: readonly string[], timeoutMs: number) {
      ran.push(command.join(' '));
      return { stdout: '', stderr: `bad ${command[0]}`, exitCode: timeoutMs === 1 ? undefined : 1 };
    },
  } as unknown as ContainerRuntime;
  const handler = { exec: { command: [`$(${name})`, '$$HOME'] } };
  const container = { name: 'c' };
  const target = { runtime, container, containerId: 'compose', podIp: '', ports: [], clock: new ManualClock() };

  assert.equal((await runProbe(handler, container, target, 1_000)).output, 'bad ***');
  assert.match((await runProbe(handler, container, target, 1)).output, /"\*\*\* \$HOME" timed out/);
  await assert.rejects(runHook(handler, target, 1_000), ({ message }) => !message.includes('hunter'));
  await assert.rejects(runHook(handler, { ...target, containerId: 'plain' }, 1_000));
  assert.deepEqual(ran, [...Array(3).fill('hunter$$2 $HOME'), `$(${name}) $$HOME`]);
});

test('a Secret volume keeps its first complete content, also with a new kubelet', async (t) => {
  const { manager, options } = await open(t);
  const pod = annotated('{}', podWith([{ name: 'v', secret: { secretName: 'login' } }]));
  const file = join((await manager.prepare(pod)).get('v') ?? '', 'password');

  const config = { ...options.context.config, secret: async () => ({ password: btoa('changed') }) };
  const restarted = new VolumeManager({ ...options, context: { ...options.context, config } });
  await restarted.refresh(pod);
  await restarted.prepare(pod);
  assert.equal(await readFile(file, 'utf8'), 's3cret');

  await rm(file);
  await restarted.prepare(pod);
  assert.equal(await readFile(file, 'utf8'), 'changed');
});

test("the Node's label follows the runtime, whatever the flags say", () => {
  const { nodeLabel } = composeNames;
  const all = (value: string | null) => ({
    [nodeLabel]: value,
    [endedNames.nodeLabel]: value,
    [composeFileNames.nodeLabel]: value,
  });
  const patch = (appliesCompose: boolean, own: object) => {
    const facts = { appliesCompose, labels: { [nodeLabel]: 'true' }, taints: [], info: { architecture: 'arm64' } };
    const labels = { 'kubernetes.io/arch': 'arm64', 'kubernetes.io/os': 'linux', ...own };
    return platformLabelsPatch(facts as unknown as NodeProperties, { metadata: { labels } } as unknown as Node);
  };
  assert.deepEqual(patch(true, {}), all('true'));
  assert.deepEqual(patch(false, all('true')), all(null));
  assert.deepEqual([patch(true, all('true')), patch(false, {})], [undefined, undefined]);
});
