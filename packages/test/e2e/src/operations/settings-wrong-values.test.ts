// @test tier=release cluster=small timeout=30m
// @test reads=packages/docs/operate,packages/docs/repair,packages/docs/security

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pick, seededRandom } from '@flotilla/base';
import { fileRequires, program, releaseRun, requires } from '@flotilla/testing';
import { Site } from '../harness/operations.ts';
import { machineHosts } from '../harness/requirements.ts';

const { after, before, describe, test } = fileRequires(machineHosts, program('curl'));

// `SEED=n` makes other mistakes.
const random = seededRandom(Number(process.env['SEED'] ?? 1));
const oneOf = (...values: readonly (string | number)[]) => pick(random, values);

/** An inverted percentage, another unit, or a lost digit. The command can tell their harm without a restart. */
const misreadings = [
  `kubelet.evictionHard.${oneOf('nodefs', 'imagefs')}\\.available=${oneOf(99.9, 99.99)}%`,
  `kubelet.evictionHard.memory\\.available=${oneOf(100, 500)}Ti`,
  `kubelet.${oneOf('systemReserved', 'kubeReserved')}.${oneOf('cpu="500"', 'memory=512Ti')}`,
  `${oneOf('kubelet.maxPods', 'kubeletArgs.max-pods')}=1`,
];

/** Most of these are accepted by their daemon. */
const mistakes = [
  `etcdArgs.quota-backend-bytes=${oneOf(8, 4096)}`,
  `proxy.nodePortAddresses=[${oneOf('192.168.0.0/24', '10.77.1.0/24')}]`,
  'apiServerArgs.authorization-mode=RBAC',
  `apiServerArgs.${oneOf('event-ttl=60', 'request-timeout=60ms')}`,
  `kubelet.${oneOf('imageGCHighThresholdPercent=15', 'containerLogMaxSize=10m')}`,
  `kubelet.${oneOf('podPidsLimit=1024', 'nodeStatusUpdateFrequency=10m')}`,
  `controllerManagerArgs.node-monitor-grace-period=${oneOf('50m', '50')}`,
];

describe('wrong settings on a machine with a site', () => {
  let site: Site;
  let pods: string;
  const sh = (script: string) => site.sh('cp1', script);
  const change = (flags: string) => sh(`flotilla change settings ${flags}`);
  const runningPods = () => sh('kubectl get pods --field-selector=status.phase=Running -o jsonpath={..metadata.uid}');
  const visit = () => `curl --fail --silent --max-time 5 http://${site.machines.address('cp1')}`;

  async function assertUnharmed(): Promise<void> {
    await sh('kubectl get secrets -A; kubectl create secret generic probe; kubectl delete secret probe');
    await site.soon('cp1', `${visit()}:80 && ${visit()}:30080`);
    assert.equal(await runningPods(), pods);
    // The machine's report of its failure ends once it has read the withdrawal.
    await site.soon('cp1', '! flotilla status | grep "unfinished\\|flotilla cancel"');
  }

  /** @returns the command's output */
  async function assertSurvives(setting: string): Promise<string> {
    const settings = await sh('flotilla settings');
    const printed = await change(`--set '${setting}' || echo FAILED`);
    await assertUnharmed().catch((error: Error) => assert.fail(`${error.message}\nafter:\n${printed}`));
    if (!printed.includes('FAILED')) await change(`--unset '${setting.split('=')[0]}'`);
    assert.equal(await sh('flotilla settings'), settings, printed);
    return printed;
  }

  before(async () => {
    site = await Site.start('cp1');
    await sh('flotilla init --schedulable --disable=metrics');
    await site.deployDatabase('cp1');
    await sh(`kubectl create service nodeport direct --tcp=80:8080 --node-port=30080; kubectl set selector service direct app=db
      kubectl rollout status daemonset/agent`);
    pods = await runningPods();
    await assertUnharmed();
  });
  after(() => site?.end());

  for (const setting of misreadings) {
    test(`${setting} is refused in advance`, async () => {
      await assert.rejects(change(`--dry-run --set '${setting}'`), /on cp1 the check "pods" fails.*--skip-check=pods/);
    });
  }

  test('the owner can override a check', async () => {
    assert.match(await change(`--dry-run --skip-check=pods --set '${misreadings[0]}'`), /Apply the change on cp1/);
  });

  test('an address pool says that it closes port 80', async () => {
    assert.match(await change('--dry-run --set "loadBalancerAddresses=[10.77.0.200/30]"'), /Warning: ports 80 and 443/);
  });

  test('a setting that closes a port is taken back by its machine', async () => {
    assert.match(await assertSurvives(mistakes[1] ?? ''), /cp1 has returned to its earlier settings: the check "ports" fails/);
  });

  for (const setting of mistakes.toSpliced(1, 1)) {
    test(`${setting} is refused, taken back or harmless`, requires(releaseRun), async (t) => {
      t.diagnostic((await assertSurvives(setting)).trim().split('\n').slice(-2).join(' '));
    });
  }

  /** @returns the flag that names a file with a new key, followed by the cluster's providers if `keepsKeys` */
  async function ownEncryptionFile(keepsKeys: boolean): Promise<string> {
    const config = JSON.parse(await sh('cat /var/lib/flotilla/pki/encryption-config.yaml'));
    const [rule] = config.resources;
    const key = { aescbc: { keys: [{ name: 'key1', secret: randomBytes(32).toString('base64') }] } };
    rule.providers = [key, ...(keepsKeys ? rule.providers : [{ identity: {} }])];
    writeFileSync(join(site.shared, 'keys.json'), JSON.stringify(config));
    return `--set apiServerArgs.encryption-provider-config=${site.shared}/keys.json`;
  }

  test("an encryption file without the cluster's key is refused in advance", async () => {
    await assert.rejects(change(`--dry-run ${await ownEncryptionFile(false)}`), /lacks the key secretbox:flotilla-/);
  });

  test('an undo keeps a new encryption key for reading', requires(releaseRun), async () => {
    const flag = await ownEncryptionFile(true);
    // The closed port takes the change back, and meanwhile a Secret is written with the new key.
    const failing = assert.rejects(change(`${flag} --set '${mistakes[1]}'`), /the check "ports" fails/);
    await site.soon(
      'cp1',
      'kubectl delete secret kept --ignore-not-found; kubectl create secret generic kept; flotilla secrets-encrypt status',
      /key1/,
    );
    await failing;
    await sh('kubectl get secret kept');
    await assertUnharmed();

    await assert.rejects(change('--unset apiServerArgs.encryption-provider-config'), /lacks the key aescbc:key1/);
    assert.match(await change(flag), /The settings are changed/);
    await assertUnharmed();
  });
});
