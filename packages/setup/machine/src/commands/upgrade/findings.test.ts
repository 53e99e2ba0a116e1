import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runChecks } from '../../preflight/preflight.js';
import type { UpgradeCheck, UpgradeSite } from './checks/check.js';
import { findingsOf } from './findings.js';

const finding = { object: 'Ingress shop/web', cause: 'it would stop', fix: 'kubectl annotate' };

async function run(check: Omit<UpgradeCheck, 'name'>, ignored: readonly string[] = []): Promise<readonly string[]> {
  const lines: string[] = [];
  await runChecks(await findingsOf([{ name: 'Sites', ...check }], {} as UpgradeSite), ignored, (line) => lines.push(line));
  return lines;
}

test('a blocking finding refuses with its object and fix, unless its check is ignored', async () => {
  const check = { isBlocking: true, find: async () => [finding] };
  await assert.rejects(run(check), /\[ERROR Sites\]: Ingress shop\/web: it would stop\n\s+Fix: kubectl annotate/);
  assert.equal((await run(check, ['sites'])).length, 1);
});

test('an informational finding is only printed', async () => {
  assert.match((await run({ isBlocking: false, find: async () => [finding] })).join(), /WARNING Sites.*shop\/web/);
});

test('a check that could not look does not pass', async () => {
  await assert.rejects(run({ isBlocking: true, find: () => Promise.reject(new Error('timeout')) }), /could not check: timeout/);
});
