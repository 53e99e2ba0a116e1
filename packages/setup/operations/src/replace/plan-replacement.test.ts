import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backupAnnotations, type Node, type Persisted, type Pod } from '@flotilla/api';
import type { ClusterSettings } from '@flotilla/cluster';
import { kubernetesVersion } from '@flotilla/process';
import { retirement } from '../node-state.js';
import { heldVolume, type Volume } from '../retire/volumes.js';
import { type Claim, planReplacement, type ReplaceActions, type ReplaceFacts } from './plan-replacement.js';

const node = (name: string, ready: string, annotations = {}) =>
  ({
    metadata: { name, labels: { 'kubernetes.io/hostname': name }, annotations },
    status: {
      addresses: [{ type: 'InternalIP', address: `address-of-${name}` }],
      conditions: [{ type: 'Ready', status: ready }],
      nodeInfo: { kubeletVersion: kubernetesVersion },
    },
  }) as unknown as Persisted<Node>;
const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['lost'] }];
const volume = (name: string) =>
  ({
    metadata: { name },
    spec: {
      claimRef: { namespace: 'shop', name, uid: name },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
      persistentVolumeReclaimPolicy: 'Delete',
    },
  }) as unknown as Volume;
const claim = (annotations = {}) => ({ metadata: { annotations } }) as Claim;
const pod = {
  metadata: { namespace: 'shop', name: 'db', ownerReferences: [{ kind: 'StatefulSet', controller: true }] },
  spec: { nodeName: 'lost' },
} as unknown as Persisted<Pod>;
const backup = (id: string, createdAt = '2030-01-01T00:00:00Z') => ({ id, createdAt, errors: [] });
const self = node('cp', 'True');

function plan(facts: Partial<ReplaceFacts>, request = {}) {
  const defaults: ReplaceFacts = {
    self: { name: 'cp', endpoint: 'address-of-cp:6443' },
    nodes: [self, node('lost', 'Unknown')],
    volumes: [volume('v')],
    claims: new Map([
      ['v', claim()],
      ['w', claim()],
    ]),
    backups: new Map([['v', backup('new')]]),
    pods: [pod],
    members: [{ name: 'lost', address: 'address-of-lost' }],
    settings: { controlPlaneEndpoint: 'api:6443', certSANs: [] } as unknown as ClusterSettings,
    endpointAddresses: ['address-of-lost', 'address-of-cp'],
    apiServers: [],
    hasBegun: true,
    restored: new Map(),
    nowMs: Date.parse('2030-01-01T05:00:00Z'),
  };
  const act = new Proxy({} as ReplaceActions, { get: () => () => {} });
  const result = planReplacement({ node: 'lost', withoutBackup: false, ...request }, { ...defaults, ...facts }, act);
  if (result.kind === 'refuse') return { refusal: result.reason, ids: '', text: '' };
  const text = [result.warnings, result.steps.map(({ title }) => title)].flat().join('\n');
  return { refusal: '', ids: result.steps.map(({ id }) => id).join(' '), text };
}

test('the volumes are restored before the machine is given up', () => {
  assert.equal(plan({}).ids, 'restore give-up switch remove-member delete-node delete-pods');
  assert.match(plan({ restored: new Map([['v', 'cp']]) }).ids, /^give-up switch/);
});

test('each volume comes from its own last backup, whose age is named', () => {
  const backups = new Map([
    ['v', backup('new')],
    ['w', backup('old', '2029-12-29T05:00:00Z')],
  ]);
  const { text } = plan({ volumes: [volume('v'), volume('w')], backups });
  assert.match(text, /^v \(shop\/v\) returns .* 5 h old.*\nw \(shop\/w\) returns .* 3 days old/);
  assert.match(text, /Restore to cp from backup new: v \(shop\/v\)\nRestore to cp from backup old: w/);
});

test('a machine that runs is not replaced, unless it has been given up', () => {
  assert.match(plan({ nodes: [self, node('lost', 'True')] }).refusal, /still running/);
  assert.match(plan({ apiServers: ['address-of-lost'] }).refusal, /still running/);
  assert.match(plan({ nodes: [self, node('lost', 'True', { [retirement.state]: 'true' })] }).ids, /^restore switch/);
});

test('the API server of a Node that has only just fallen silent is awaited before any change', () => {
  const lost = node('lost', 'Unknown');
  const planSince = (time: string, status: string, apiServers = ['address-of-lost']) => {
    const conditions = [{ type: 'Ready', status, lastTransitionTime: `2030-01-01T${time}Z` }];
    return plan({ nodes: [self, { ...lost, status: { ...lost.status, conditions } }], apiServers });
  };
  assert.match(planSince('04:59:58', 'Unknown').ids, /^await-stop restore give-up/);
  assert.match(planSince('04:59:58', 'Unknown', []).ids, /^restore give-up/);
  assert.match(planSince('04:59:58', 'False').refusal, /still running/);
  assert.match(planSince('04:58:00', 'Unknown').refusal, /still running/);
});

test('a volume without a backup needs --without-backup', () => {
  assert.match(plan({ backups: new Map() }).refusal, /found no backup of v/);
  assert.match(plan({ backups: new Map() }, { withoutBackup: true }).text, /^v \(shop\/v\) is in no backup/);
});

test('an unreadable backup is no reason to give up data', () => {
  const { refusal } = plan({ backups: new Map(), unreadBackups: ['backup 4f1c'] });
  assert.match(refusal, /cannot search backup 4f1c for v/);
  assert.doesNotMatch(refusal, /--without-backup/);
});

test("the plan warns of a backup that only the claim's name links to a volume", () => {
  const backups = new Map([['v', { id: 'a', createdAt: '', errors: [], earlierVolume: 'old' }]]);
  assert.match(plan({ backups }).text, /the claim's earlier volume old/);
});

test('a replicated volume loses its claim, and needs no backup once that is gone', () => {
  const claims = new Map([['v', claim({ [backupAnnotations.replicated]: 'true' })]]);
  assert.match(plan({ claims }).ids, /^give-up delete-claims remove-member/);
  assert.match(plan({ claims: new Map(), backups: new Map() }).ids, /^give-up remove-member/);
});

test('the endpoint changes only if it leads to the lost machine alone', () => {
  assert.match(
    plan({ endpointAddresses: ['address-of-lost'] }).text,
    /Publish the endpoint address-of-cp:6443\nRemove its store/,
  );
  assert.doesNotMatch(plan({ endpointAddresses: [] }).ids, /publish/);
});

test('the volumes of a Node that was deleted are restored', () => {
  assert.equal(plan({ nodes: [self], members: [], pods: [] }).ids, 'restore switch');
});

test('a volume that a retirement holds is left alone', () => {
  assert.match(plan({ volumes: [heldVolume(volume('v'), { from: 'lost', to: 'cp' })] }).refusal, /a retirement holds v/);
});
