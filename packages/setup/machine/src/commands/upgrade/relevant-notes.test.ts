// @test reads=packages/docs/releases

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { legacySwitches, statusErrors } from '@flotilla/api';
import { checkoutRoot } from '@flotilla/cluster';
import { flotillaVersion } from '@flotilla/process';
import { observeUpgrade } from './observe-upgrade.js';
import type { MachineVersion } from './order.js';
import { releases } from './releases.js';
import { relevantNotes, type UpgradeFacts } from './relevant-notes.js';

const machine = (role: MachineVersion['role'], version: string | undefined) => ({ name: role, role, version, note: '' });
const kubeletWith = (files: ReadonlySet<string>) => ({ restartCommand: 'flotilla restart kubelet', rootDir: '/my data', files });

function notes(controlPlane: string, facts: Partial<UpgradeFacts> = {}, target?: string): string {
  const machines = [machine('control plane', controlPlane)];
  const nothing = { present: new Set([]), unknown: new Set([]), kept: new Set([]), kubelet: undefined };
  return relevantNotes({ machines, ...nothing, ...facts }, target).join('\n');
}

test('a new cluster has no notes', () => {
  const nodeFiles = new Set(releases.flatMap(({ nodeSwitches }) => nodeSwitches));
  const machines = [machine('control plane', flotillaVersion), machine('node', undefined)];
  assert.equal(notes(flotillaVersion, { machines, present: new Set(['sites', 'crds']), kubelet: kubeletWith(nodeFiles) }), '');
});

test('a cluster gets the pages of the releases that it has not had', () => {
  const pages = (version: string) => notes(version).match(/[\d.]+\.md/g);
  assert.deepEqual(pages('0.5.0'), ['0.10.md', '0.9.md', '0.8.md', '0.7.md', '0.6.md']);
  assert.deepEqual(pages('0.3 or earlier'), ['0.10.md', '0.9.md', '0.8.md', '0.7.md', '0.6.md', '0.5.md', '0.4.md']);
});

test('advisories come first, and only those about what the cluster has', () => {
  assert.doesNotMatch(notes('0.5.0'), /Paths that skip a login|Resource claims/);
  assert.equal(
    notes('0.5.0', { present: new Set(['sites']) }, '0.6.0').split('\n')[1],
    '  Advisory: Paths that skip a login (the cluster has Ingresses or Gateways)',
  );
});

test('the advisory on backups is named by an upgrade to its release, and by no earlier one', () => {
  const facts: Partial<UpgradeFacts> = { present: new Set(['volumes']) };
  assert.match(notes('0.6.0', facts, '0.7.0'), /Advisory: Backups that lack files/);
  assert.doesNotMatch(notes('0.5.0', facts, '0.6.0'), /0\.7\.md/);
});

test('a feature that could not be read hides no note', () => {
  assert.match(notes('0.5.0', { unknown: new Set(['sites']) }), /Advisory: Paths that skip a login$/m);
});

test('the switches that an upgrade will turn on say how to opt in, and whether the cluster uses them', () => {
  const printed = notes('0.5.0', { present: new Set(['crds']) });
  assert.match(
    printed,
    /switch lenient-cel: some CEL .*\n.*: kubectl annotate namespace kube-system legacy.flotilla.local\/lenient-cel-$/m,
  );
  assert.match(printed, /missing-groups \(nothing in the cluster uses it\)/);
});

test('opting in gets a warning only for a hazardous switch that the cluster keeps and uses', () => {
  const present = new Set(['volumes'] as const);
  const kept = new Set(['no-volume-recycling']);
  assert.match(notes(flotillaVersion, { present, kept }), /Warning: opting in erases released volumes/);
  assert.doesNotMatch(notes(flotillaVersion, { kept }), /Warning/);
  assert.doesNotMatch(notes('0.6.0', { present }), /Warning/);
});

test('once a control plane is upgraded, notes stay for the other machines, and switches follow their annotations', () => {
  const machines = [machine('control plane', '0.6.0'), machine('control plane', '0.5.0')];
  const printed = notes('', { machines, kept: new Set(['named-escalate', 'exec-with-get']) }, '0.6.0');
  assert.match(printed, /Advisory: Revoked access/);
  assert.deepEqual(printed.match(/(?<=Legacy switch )[\w-]+/g), ['named-escalate', 'exec-with-get']);
});

test('the advisory on credentials stays after the upgrade, until its role is replaced', () => {
  assert.match(notes(flotillaVersion, { present: new Set(['podReadingRole']) }), /0\.4\.md\n {2}Advisory: Exposed credentials/);
});

test("a node's missing opt-in files are named", () => {
  const nodeFiles = new Set(['verify-image-credentials', 'check-mount-options', 'strict-validation']);
  assert.equal(
    notes(flotillaVersion, { kubelet: kubeletWith(nodeFiles) }),
    `${checkoutRoot}/packages/docs/releases/0.6.md\n  On each node: reserve-memory\n    To opt in: touch '/my data/reserve-memory' && flotilla restart kubelet`,
  );
});

test('features and switches are read from objects and flags, and a kind that is not served is absent', async () => {
  const annotations = { 'legacy.flotilla.local/lenient-cel': 'true', 'legacy.flotilla.local/named-escalate': 'false', x: 'true' };
  const responses: Record<string, unknown> = {
    ingresses: { items: [{}] },
    networkpolicies: { items: [] },
    'flotilla:network-policies': { rules: [{ resources: ['namespaces', 'pods'] }] },
    'kube-system': { metadata: { annotations } },
  };
  async function request<R>({ path }: { readonly path: string }): Promise<R> {
    const name = path.split('/').at(-1) ?? '';
    if (name === 'persistentvolumes') throw statusErrors.badRequest('failed');
    if (!(name in responses)) throw statusErrors.notFound({ group: '', resource: name }, '');
    return responses[name] as R;
  }
  const extraArgs = { apiserver: ['--audit-log-path=/a'], scheduler: ['--v=2'] };
  assert.deepEqual(await observeUpgrade({ request }, { extraArgs, wireguard: { enabled: true, revision: 1, apiPort: 6_443 } }), {
    present: new Set(['sites', 'auditLog', 'wireguard', 'podReadingRole']),
    unknown: new Set(['volumes']),
    kept: new Set(['lenient-cel']),
  });
});

test("the index of releases has the pages' sections and switches", () => {
  const directory = join(checkoutRoot, 'packages/docs/releases');
  assert.deepEqual(readdirSync(directory).sort(), releases.map(({ name }) => `${name}.md`).sort());
  for (const { name, advisories, changes, nodeSwitches } of releases) {
    const switches = legacySwitches.filter(({ release }) => release === name).map((entry) => entry.name);
    const parts = readFileSync(join(directory, `${name}.md`), 'utf8').split(/^## /m);
    const found = (heading: string, pattern: RegExp) => parts.find((part) => part.startsWith(heading))?.match(pattern) ?? [];
    assert.ok(parts[2]?.startsWith('Advisories'), `${name}.md has its advisories right after "Before you upgrade"`);
    assert.deepEqual([...found('Advisories', /(?<=^### ).*/gm)], Object.keys(advisories));
    assert.deepEqual([...found('Changes', /(?<=^### ).*/gm)], Object.keys(changes));
    assert.deepEqual([...found('Legacy switches', /(?<=^- \*\*`)[\w-]+(?=`)/gm)], switches);
    assert.deepEqual([...found('On each node', /(?<=^- \*\*`)[\w-]+(?=`)/gm)], nodeSwitches);
  }
});
