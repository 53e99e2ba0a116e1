// @test tier=release cluster=small

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually, fileRequires, privileged, program, requires } from '@flotilla/testing';
import {
  type BrokenSetup,
  brokenSetups,
  gatewayDefinitions,
  guards,
  loadedImage,
  outOfMemory,
} from '../harness/broken-setups.ts';
import { TestCluster } from '../harness/cluster.ts';
import { output } from '../harness/command.ts';
import { namespaceHosts, recentKubectl } from '../harness/requirements.ts';
import { WhyRule } from '../harness/why-rule.ts';

const { after, before, describe, test } = fileRequires(namespaceHosts, recentKubectl, program('tar'));

interface Report {
  readonly summary: string;
  readonly findings: readonly {
    readonly id: string;
    readonly reason: string;
    readonly fix: { readonly command?: string };
    readonly chain: readonly { readonly kind: string; readonly name: string }[];
  }[];
}

const waitMs = 120_000;
const pollMs = 1_000;

/** An archive as from `docker save`, with one empty layer. */
async function imageArchive(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'image-'));
  const layer = Buffer.alloc(1_024);
  const rootfs = { type: 'layers', diff_ids: [`sha256:${createHash('sha256').update(layer).digest('hex')}`] };
  const files = {
    'layer.tar': layer,
    'config.json': JSON.stringify({
      os: 'linux',
      architecture: process.arch === 'x64' ? 'amd64' : process.arch,
      config: {},
      rootfs,
    }),
    'manifest.json': JSON.stringify([{ Config: 'config.json', RepoTags: [loadedImage], Layers: ['layer.tar'] }]),
  };
  for (const [name, content] of Object.entries(files)) await writeFile(join(directory, name), content);
  await output('tar', ['-cf', 'image.tar', ...Object.keys(files)], { cwd: directory });
  return join(directory, 'image.tar');
}

describe('flotilla why', () => {
  let cluster: TestCluster;
  const apply = (items: readonly object[]) =>
    cluster.kubectl(['apply', '-f', '-'], {
      stdin: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
      timeoutMs: waitMs,
    });
  const why = async (args: string) => {
    const { code, stdout, stderr } = await cluster.flotilla('why', ...args.split(' ').filter(Boolean));
    assert.equal(code, 0, stderr);
    return stdout;
  };
  const report = async (args: string) => JSON.parse(await why(`${args} -o json`)) as Report;
  const soon = (what: string, check: () => Promise<void>) => eventually(what, check, waitMs, pollMs);
  const opensWithCause = ({ ask, cause }: BrokenSetup) =>
    soon(ask, async () => {
      const text = await why(ask);
      assert.match(text.split('\n')[0] ?? '', cause, text);
      assert.match(text, /^ {2}Fix: +\S/m);
    });

  before(
    async () => {
      cluster = await TestCluster.start({ hosts: 'namespaces', controlPlanes: 1, nodes: 1 });
      const { code, stderr } = await cluster.flotilla('image load', await imageArchive());
      assert.equal(code, 0, stderr);
    },
    { timeout: 200_000 },
  );
  after(() => cluster?.wipe());

  test('a healthy cluster has no findings', () =>
    soon('no findings', async () => assert.equal(await why(''), 'No problems found.\n')));

  test("the probes' results are conditions of the Node and metrics of its kubelet", () =>
    soon('every probe has passed', async () => {
      const described = await cluster.kubectl(['describe', 'node', 'node-1']);
      for (const reason of ['PodsRespond', 'ServiceResponds', 'ProcessesRun', 'KubeletReachable'])
        assert.match(described, new RegExp(` False .* ${reason} `));
      const metrics = await cluster.kubectl(['get', '--raw=/api/v1/nodes/node-1/proxy/metrics']);
      assert.match(metrics, /^problem_gauge\{type="PodNetworkProblem",reason="PodsRespond"\} 0$/m);
    }));

  test('a paused process is named, also on a host that is no Node', async () => {
    const rule = new WhyRule((args) => cluster.flotilla('why', ...args));
    await cluster.flotilla('lab pause', 'metrics');
    await rule
      .names('a paused process', /^On host control-plane-1, metrics is paused/m)
      .finally(() => cluster.flotilla('lab undo'));
    await rule.namesNone('a paused process');
  });

  test('the misconfigured objects for the following tests are created in one cluster', async () => {
    await apply([...gatewayDefinitions, ...guards]);
    await cluster.kubectl(['wait', '--for=condition=Established', 'crd', '--all', '--timeout=100s'], { timeoutMs: waitMs });
    await cluster.kubectl(['delete', 'namespace', 'stuck', '--wait=false']);
    const spec = ['--image=flotilla/pause', '--dry-run=server'];
    await soon('the webhook is in force', () =>
      assert.rejects(cluster.kubectl(['run', 'x', '-n', 'hooked', ...spec]), /check.example.com/),
    );
    await apply([...brokenSetups, outOfMemory].flatMap(({ objects = [] }) => objects));
  });

  for (const setup of brokenSetups) test(`why ${setup.ask} prints the root cause first`, () => opensWithCause(setup));
  test('why names the exceeded memory limit of an OOM-killed container', requires(privileged), () => opensWithCause(outOfMemory));

  test('the cluster-wide report lists each root cause once, with the chain of affected objects', () =>
    soon('the report is complete', async () => {
      const { findings } = await report('');
      const chains = findings
        .filter(({ id }) => id === 'MissingSecret Secret default/db')
        .map(({ chain }) => chain.map(({ kind }) => kind));
      assert.deepEqual(chains, [['Ingress', 'Service', 'Pod', 'Secret']]);
      const healthy = findings.filter(({ chain }) => /^(hello|friend|client|server)/.test(chain[0]?.name ?? ''));
      assert.deepEqual(healthy, []);
    }));

  test('a connection that the policies allow has no findings', () =>
    soon('no findings', async () =>
      assert.match(await why('pod/friend --to svc/server:80'), /^Nothing in DNS, endpoints, ports or NetworkPolicies blocks/),
    ));

  test('scheduler scores come last, and only if relevant or requested', async () => {
    assert.doesNotMatch(await why('crash'), /SCORE/);
    assert.match(await why('big'), /\nNODE +SCORE +WHY\nnode-1 +- +Insufficient cpu.*\n$/);
    assert.match(
      await why('pod friend --scores'),
      /^Pod friend is Running and ready on node-1\.\n\nNODE +SCORE +WHY\nnode-1 +\d+ /,
    );
  });

  test('the printed commands fix the problems', async () => {
    for (const { ask } of brokenSetups.filter(({ isFixable }) => isFixable)) {
      const [first] = (await report(ask)).findings;
      await output('sh', ['-c', first?.fix.command ?? 'false'], { env: { KUBECONFIG: cluster.kubeconfig } });
      await soon(`${ask} is fixed`, async () => assert.ok(!(await report(ask)).findings.some(({ id }) => id === first?.id)));
    }
  });

  test('a cordoned node is reported as the cause of a Pending pod', async () => {
    await cluster.kubectl(['cordon', 'node-1']);
    await cluster.kubectl(['run', 'late', '--image=flotilla/pause']);
    await opensWithCause({ ask: 'late', cause: /^Node node-1 is cordoned/ });
  });

  test('bad arguments are rejected', async () => {
    const cases = [
      [['-o', 'xml'], /use text or json/],
      [['svc/hello', '--to', 'svc/hello'], /--to needs a pod/],
      [['friend', '--to', 'pod/client'], /is not a Service/],
      [['widget/a'], /doesn't have a resource type "widget"/],
      [['-n', 'defualt'], /"defualt" not found/],
      [['--app', 'shop'], /no objects of an application "shop"/],
      [['--app', 'shop', 'svc/hello'], /either an object or --app/],
    ] as const;
    for (const [args, message] of cases) {
      const { code, stderr } = await cluster.flotilla('why', ...args);
      assert.equal(code, 1);
      assert.match(stderr, message);
    }
  });
});
