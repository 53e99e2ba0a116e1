import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { seededRandom, silentLogger } from '@flotilla/base';
import { createMetrics, systemClock } from '@flotilla/process';
import { ConfigMistakes } from './config-mistakes.js';
import { runEmbeddedApiServer } from './embedded.js';
import { testFile } from './testing/files.js';
import { type Loose, Registries } from './testing/registries.js';

const file = (kind: string, fields: object) =>
  testFile(`mistaken-${kind}.yaml`, JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind, ...fields }));

const expected = [
  /exemptions.namespaces: Invalid value: "kube-\*"/,
  /--service-account-issuer: ":a" has a colon/,
  /"secrets" has no effect/,
  /names of authorizers: Duplicate/,
  /webhook.timeout: is required/,
];

/** Runs a server with mistakes in each configuration until it is ready, and returns its warnings. */
async function run(t: TestContext, isUpgraded: boolean): Promise<string> {
  const earlier = new Registries();
  t.after(() => earlier.close());
  if (isUpgraded) await earlier.at().namespace('kube-system');
  const configuration = {
    apiVersion: 'pod-security.admission.config.k8s.io/v1',
    kind: 'PodSecurityConfiguration',
    exemptions: { namespaces: ['kube-*'] },
  };
  const kubeConfigFile = file('Config', { clusters: [{ cluster: { server: 'https://unused.invalid' } }] });
  const webhook = {
    subjectAccessReviewVersion: 'v1',
    failurePolicy: 'Deny',
    connectionInfo: { type: 'KubeConfigFile', kubeConfigFile },
  };
  const authorizers = [
    { type: 'AlwaysAllow', name: 'a' },
    { type: 'Webhook', name: 'a', webhook },
  ];
  const resources = [{ resources: ['*.', 'secrets'], providers: [{ identity: {} }] }];
  const args = [
    '--advertise-address=127.22.7.1',
    '--service-account-issuer=a,a,:a',
    `--admission-control-config-file=${file('AdmissionConfiguration', { plugins: [{ name: 'PodSecurity', configuration }] })}`,
    `--authorization-config=${file('AuthorizationConfiguration', { authorizers })}`,
    `--encryption-provider-config=${file('EncryptionConfiguration', { resources })}`,
  ];
  const warnings: unknown[] = [];
  const log = { ...silentLogger, warn: (_fields: unknown, message?: string) => void warnings.push(message) };
  const stop = new AbortController();
  t.after(() => stop.abort());
  const context: Loose = { clock: systemClock, random: seededRandom(1), log, metrics: createMetrics(), signal: stop.signal };
  await runEmbeddedApiServer({ args, store: earlier.store, tokens: '', onWire() {}, onReady: () => stop.abort() }, context);
  return warnings.join('\n');
}

test('the API server of a new cluster exits with all the mistakes of its configuration', async (t) => {
  const result = run(t, false);
  for (const message of expected) await assert.rejects(result, message);
});

test('the API server of an upgraded cluster starts, and warns of the mistakes', async (t) => {
  const warnings = await run(t, true);
  for (const message of expected) assert.match(warnings, message);
  assert.doesNotMatch(warnings, /--service-account-issuer: Duplicate/);
});

test('a reload is rejected if it has a mistake that would fail the next start', () => {
  const mistakes = new ConfigMistakes(silentLogger);
  mistakes.enforce();
  assert.throws(() => mistakes.report('repeated issuer'), /repeated issuer/);
});
