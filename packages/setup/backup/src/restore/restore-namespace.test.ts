import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import {
  backupAnnotations,
  imageCatalogKey,
  type Persisted,
  type PersistentVolume,
  type PersistentVolumeClaim,
  StatusError,
} from '@flotilla/api';
import { StateDir } from '@flotilla/cluster';
import { type BackupOmission, endOfArchive, partHeader, sections } from '../archive/format.ts';
import { FakeClient, roomFor } from '../testing/fake-client.ts';
import {
  localVolume,
  node,
  recordingReporter,
  sampleBackup,
  shopObject,
  streamOf,
  temporaryDirectory,
} from '../testing/fixtures.ts';
import { titleOf } from './live-objects.ts';
import { restoreNamespace } from './restore-namespace.ts';

const namespace = (name: string) => shopObject('v1/Namespace', name, { metadata: { namespace: undefined } });
const claim = (name: string, phase = 'Bound', volumeName = `pv-${name}`) =>
  shopObject('v1/PersistentVolumeClaim', name, { spec: { volumeName }, status: { phase } });
const reference = (name: string, home = 'shop') => ({ name: `pv-${name}`, claim: { namespace: home, name } });
/** An archive with one file, which takes one block of a disk. */
const volume = Buffer.concat([partHeader('file', 0, 512), Buffer.alloc(512), endOfArchive]);
const diskBlockBytes = 4_096;

interface Scene {
  /** The node of each claim whose data the backup has. */
  readonly claims?: Readonly<Record<string, string>>;
  /** Each replaces a default object of its kind and name. */
  readonly objects?: readonly Persisted[];
  readonly notes?: readonly BackupOmission[];
  readonly nodes?: readonly Persisted[];
}

async function setUp(t: TestContext, { claims = {}, objects = [], notes = [], nodes = [node('b'), node('a')] }: Scene) {
  const homes = Object.entries(claims);
  const manifest = {
    namespaces: ['kube-system', 'shop'],
    nodes: ['a', 'b'].map((name) => ({ name, taints: [] })),
    volumes: homes.map(([name, home], i) => ({ ...reference(name), node: home, section: sections.volume(i) })),
  };
  const all = [
    ...manifest.namespaces.map(namespace),
    ...homes.flatMap(([name, home]) => [claim(name), localVolume(name, home)]),
    ...objects,
  ];
  const byTitle = new Map(all.map((object) => [titleOf(object), object]));
  const backup = await sampleBackup({ manifest, notes, objects: [...byTitle.values()], volume });
  const client = new FakeClient().add(...nodes, localVolume('unrelated', 'a'));
  const state = new StateDir(temporaryDirectory(t));
  const plane = { state, saved: {}, client } as never;
  const { reporter, steps, warnings } = recordingReporter();

  const volumeNameOf = (name: string) =>
    (client.objects.get(`PersistentVolumeClaim ${name}`) as PersistentVolumeClaim).spec.volumeName;
  return {
    state,
    client,
    steps,
    warnings,
    volumeNameOf,
    pathOf: (name: string) =>
      (client.objects.get(`PersistentVolume ${volumeNameOf(name)}`) as PersistentVolume)?.spec?.local?.path,
    uploads: () => client.kubeletRequests.filter(({ route }) => route === 'begin').length,
    restore: (options = {}) =>
      restoreNamespace(plane, streamOf(backup), { namespace: 'shop', nodePairs: [], reporter, ...options }),
  };
}

test('an unknown namespace is an error that lists the saved ones', async (t) => {
  await assert.rejects((await setUp(t, {})).restore({ namespace: 'typo' }), /no namespace "typo"; it has kube-system, shop/);
});

test("only the namespace's own objects are restored, and never the cluster's image catalog", async (t) => {
  const objects = [
    shopObject('v1/Secret', 'kube-system'),
    shopObject('v1/ConfigMap', '', { metadata: imageCatalogKey }),
    shopObject('v1/ConfigMap', 'dns', { metadata: { namespace: 'kube-system' } }),
  ];
  const { client, restore, steps } = await setUp(t, { claims: { db: 'a' }, objects });
  await restore({ namespace: 'kube-system' });
  assert.deepEqual(client.writes, ['create Namespace kube-system', 'create ConfigMap dns']);
  assert.doesNotMatch(steps.join(), /pv-db/);
});

test("other namespaces' volumes take no room on the control plane", async (t) => {
  const { state, client, restore } = await setUp(t, { claims: { db: 'a' } });
  let extracted = '';
  client.fault = () => {
    extracted = readdirSync(state.data, { recursive: true }).join();
  };
  await restore({ namespace: 'kube-system' });
  assert.deepEqual(
    [sections.objects, sections.volume(0)].map((name) => extracted.includes(name)),
    [true, false],
  );
});

test('a custom resource of the kind PersistentVolume is not taken for a volume', async (t) => {
  const { restore } = await setUp(t, { objects: [shopObject('example.com/v1/PersistentVolume', 'custom')] });
  await assert.rejects(restore(), /PersistentVolume custom: no matches/);
});

test('withdrawn access is named, and restored only on request', async (t) => {
  const binding = shopObject('rbac.authorization.k8s.io/v1/RoleBinding', 'edit', { subjects: [{ kind: 'User', name: 'eve' }] });
  const { client, restore, steps } = await setUp(t, { objects: [binding] });
  await restore();
  assert.deepEqual(client.writes, ['create Namespace shop']);
  assert.match(steps.join('\n'), /--restore-access creates them: RoleBinding edit \(for User eve\)$/m);
  await restore({ restoresAccess: true });
  assert.equal(client.writes.at(-1), 'create RoleBinding edit');
});

test('a deleted Role stays deleted if a binding that is newer than the backup refers to it', async (t) => {
  const roles = ['bound', 'unused'].map((name) => shopObject('rbac.authorization.k8s.io/v1/Role', name));
  const { client, restore } = await setUp(t, { objects: roles });
  const grant = { roleRef: { kind: 'Role', name: 'bound' }, subjects: [{ kind: 'User', name: 'eve' }] };
  client.add(namespace('shop'), shopObject('rbac.authorization.k8s.io/v1/RoleBinding', 'newer', grant));
  await restore();
  assert.deepEqual(client.writes, ['create Role unused']);
});

test('a Role is not withheld for a binding to its namesake in another namespace', async (t) => {
  const { client, restore } = await setUp(t, { objects: [shopObject('rbac.authorization.k8s.io/v1/Role', 'reader')] });
  const grant = { roleRef: { kind: 'Role', name: 'reader' }, subjects: [{ kind: 'User', name: 'eve' }] };
  const binding = shopObject('rbac.authorization.k8s.io/v1/RoleBinding', 'readers', grant);
  client.add(namespace('shop'), { ...binding, metadata: { ...binding.metadata, namespace: 'staging' } });
  await restore();
  assert.deepEqual(client.writes, ['create Role reader']);
});

test('a replicated claim is left out, but no namesake of it', async (t) => {
  const skipped = [reference('replica'), reference('db', 'staging')];
  const notes = skipped.map((one) => ({ kind: 'warning', message: '', volume: one, isReplicated: true }) as const);
  const { client, restore } = await setUp(t, {
    notes,
    objects: [claim('replica'), claim('db'), shopObject('v1/Service', 'replica')],
  });
  await restore();
  assert.deepEqual(client.writes, ['create Namespace shop', 'create PersistentVolumeClaim db', 'create Service replica']);
});

test("the backup's notes are shown, except those on other namespaces' volumes", async (t) => {
  const notes = [
    { kind: 'error', message: 'general' },
    { kind: 'missing', message: 'own', volume: reference('db') },
    { kind: 'missing', message: 'foreign', volume: reference('db', 'staging') },
  ] as const;
  const { restore, warnings } = await setUp(t, { notes });
  await restore();
  assert.deepEqual(warnings, ['the backup noted: general', 'the backup noted: own']);
});

test('the report says what became of each object and volume', async (t) => {
  const volumes = ['lost', 'kept', 'retained'].map((name) => localVolume(name, 'a'));
  const { client, restore, steps } = await setUp(t, {
    claims: { db: 'a', log: 'a' },
    objects: [claim('lost'), claim('kept'), ...volumes],
  });
  client.add(claim('kept'));
  await restore();
  assert.deepEqual(steps.slice(2, -2), [
    'Created: Namespace shop, PersistentVolumeClaim db, PersistentVolumeClaim log, PersistentVolumeClaim lost',
    'Left unchanged, because they exist: PersistentVolumeClaim kept',
    'Left out, because the backup lacks their data: PersistentVolume pv-lost',
    'Left out, because no restored claim uses them: PersistentVolume pv-retained',
  ]);
  assert.match(String(steps.at(-1)), /4 objects created, 1 existing/);
});

test('each volume returns to its node under a new name, beside a retained original', async (t) => {
  const { client, restore, pathOf } = await setUp(t, {
    claims: { db: 'a', log: 'b' },
    nodes: ['idle', 'b', 'a'].map((name) => node(name)),
  });
  client.add(localVolume('db', 'a'));
  client.routes['room'] = () => roomFor(diskBlockBytes);
  await restore();
  assert.deepEqual([pathOf('db'), pathOf('log')], ['/on/a', '/on/b']);
  assert.deepEqual(client.objects.get('PersistentVolume pv-db'), localVolume('db', 'a'));
  assert.ok(!client.kubeletRequests.some((request) => request.node === 'idle'), 'no other node can delay the restore');
});

test('the volumes of a node that is down go to a ready one', async (t) => {
  const { restore, pathOf } = await setUp(t, { claims: { db: 'a', log: 'b' }, nodes: [node('a', 'Unknown'), node('b')] });
  await restore();
  assert.deepEqual([pathOf('db'), pathOf('log')], ['/on/b', '/on/b']);
});

test('a node gets none of its volumes unless it has room for all', async (t) => {
  const { client, restore, uploads } = await setUp(t, { claims: { db: 'a', log: 'a' } });
  client.routes['room'] = () => roomFor(diskBlockBytes);
  await assert.rejects(restore(), /no room on a.*--node a=NODE/);
  assert.equal(uploads(), 0);
});

test('an existing claim keeps its data, unless it waits for a volume that does not exist', async (t) => {
  const existing = [
    claim('bound'),
    claim('lost', 'Lost'),
    claim('new', 'Pending', ''),
    claim('binding', 'Pending', 'pv-unrelated'),
  ];
  const { client, restore, steps, uploads, warnings } = await setUp(t, {
    claims: { bound: 'a', lost: 'a', new: 'a', binding: 'a' },
  });
  client.add(namespace('shop'), localVolume('another', 'a'), ...existing);
  await restore({ clusterFlag: ' --name other' });
  assert.deepEqual([client.writes, uploads()], [[], 0]);
  assert.equal(warnings.filter((text) => text.includes('exists and keeps its current data')).length, existing.length);
  assert.match(warnings.join(), /run "flotilla delete pvc bound -n shop --name other", and restore again/);
  assert.match(steps.at(-1) ?? '', /^No object of namespace shop was missing, so none was created/);
});

test('the deletion of an existing claim is not suggested if the backup has no data for it', async (t) => {
  const { client, restore, warnings } = await setUp(t, { objects: [claim('db')] });
  client.add(namespace('shop'), claim('db'));
  await restore();
  assert.deepEqual(warnings, ['claim db exists and keeps its current data; the backup has none for it']);
});

test('a claim whose volume fails waits, and the next run supplies the volume', async (t) => {
  const { client, restore, pathOf, steps, volumeNameOf } = await setUp(t, { claims: { db: 'a' } });
  await assert.rejects(restore({ nodePairs: ['a=typo'] }), /incomplete.*\n.*shop\/db: it has no ready node/);
  assert.doesNotMatch(steps.join(), /Restored/);
  assert.equal(pathOf('db'), undefined);

  client.add(claim('db', 'Pending', volumeNameOf('db')));
  await restore();
  assert.equal(pathOf('db'), '/on/a');
});

test('a claim gets data only if it was bound to that very volume', async (t) => {
  const objects = [claim('intruder', 'Pending', 'pv-db'), claim('unbound', 'Pending', '')];
  const { restore, uploads, warnings } = await setUp(t, { claims: { db: 'a' }, objects });
  await restore();
  assert.equal(uploads(), 1);
  assert.deepEqual(warnings, [
    'the backup has no data for claim intruder, which waits for volume pv-db: it does not exist; create it, or restore a backup that has its data',
  ]);
});

test("a claim that was created again during the backup does not get its predecessor's data", async (t) => {
  const { restore, uploads } = await setUp(t, { claims: { db: 'a' }, objects: [claim('db', 'Bound', 'pv-newer')] });
  await restore();
  assert.equal(uploads(), 0);
});

test("a repeated restore adopts only the claim's unused volume from the same archive", async (t) => {
  const { client, restore, uploads, volumeNameOf } = await setUp(t, { claims: { db: 'a' } });
  client.fault = (call) => call === 'create PersistentVolumeClaim db' && new StatusError(403, 'Forbidden', 'quota');
  await assert.rejects(restore(), /quota/);

  const own = client.all('PersistentVolume').at(-1) as Persisted<PersistentVolume>;
  const variant = (name: string, claimRef: object, annotations = own.metadata.annotations) =>
    ({ ...own, metadata: { name, annotations }, spec: { claimRef: { ...own.spec?.claimRef, ...claimRef } } }) as never;
  client.objects.delete(`PersistentVolume ${own.metadata.name}`);
  client.add(
    variant('used', { uid: 'deleted-claim' }),
    variant('other-claim', { name: 'log' }),
    variant('other-namespace', { namespace: 'staging' }),
    variant('other-source', {}, {}),
    own,
  );

  client.fault = () => undefined;
  await restore();
  assert.deepEqual([volumeNameOf('db'), uploads()], [own.metadata.name, 1]);
});

test("a backup from during or after the namespace's deletion is refused, with the advice to use an earlier one", async (t) => {
  const metadata = { namespace: undefined, deletionTimestamp: '2030-01-01T00:00:00Z' };
  const { client, restore, uploads } = await setUp(t, {
    claims: { db: 'a' },
    objects: [shopObject('v1/Namespace', 'shop', { metadata })],
  });
  await assert.rejects(restore(), /was being deleted.*an earlier backup/);
  await assert.rejects(restore({ namespace: 'gone' }), /no namespace.*an earlier backup/);
  assert.equal(uploads(), 0);

  client.add(namespace('shop'));
  await restore();
  assert.equal(uploads(), 1);
});

test('the report names what a failed run has not created', async (t) => {
  const { client, restore, steps } = await setUp(t, { claims: { db: 'a' }, objects: [shopObject('apps/v1/StatefulSet', 'db')] });
  client.fault = (call) => call === 'create PersistentVolumeClaim db' && new StatusError(403, 'Forbidden', 'quota');
  await assert.rejects(restore(), /quota/);
  assert.deepEqual(steps.slice(1, 3), [
    'Created: Namespace shop',
    'Not created, because of the errors below: PersistentVolumeClaim db, StatefulSet db',
  ]);
});

/** The volume `pv-db` after the deletion of its claim. */
function retained(spec: object = {}, metadata: object = {}): Persisted<PersistentVolume> {
  const saved = localVolume('db', 'a');
  return {
    ...saved,
    metadata: { ...saved.metadata, annotations: {}, ...metadata },
    spec: { ...saved.spec, persistentVolumeReclaimPolicy: 'Retain', ...spec },
  };
}

const claimRefOf = (client: FakeClient) => (client.objects.get('PersistentVolume pv-db') as PersistentVolume).spec?.claimRef;
const heldBy = (name: string, uid: string) => ({ claimRef: { namespace: 'shop', name, uid } });
const history = (uids: string) => ({ annotations: { 'backup.flotilla.local/claim-uids': uids } });

test('a claim without data in the backup gets its retained volume, also if an earlier restore has left it waiting', async (t) => {
  for (const existing of [
    [],
    [claim('db', 'Pending')].map((one) => ({ ...one, metadata: { ...one.metadata, uid: 'new-db' } })),
  ]) {
    const { client, restore, steps, warnings } = await setUp(t, { objects: [claim('db'), retained()] });
    client.add(retained(), ...existing);
    await restore();
    assert.deepEqual([claimRefOf(client)?.uid, warnings], ['new-db', []]);
    assert.match(steps.join('\n'), /Claim db gets its retained volume pv-db/);
  }
});

test('a volume that was not kept for this very claim is left alone, with the reason', async (t) => {
  const cases = [
    [retained(heldBy('other', 'other')), /another claim, shop\/other, has taken it/],
    [retained(heldBy('db', 'namesake')), /another claim, shop\/db, has taken it/],
    [retained(heldBy('db', 'namesake'), history('old-db,restored')), /another claim/],
    [retained({ persistentVolumeReclaimPolicy: 'Delete' }), /its reclaim policy is Delete/],
    [retained({}, { deletionTimestamp: '2030-01-01T00:00:00Z' }), /it is being deleted/],
  ] as const;
  for (const [live, reason] of cases) {
    const { client, restore, warnings } = await setUp(t, { objects: [claim('db')] });
    client.add(live);
    await restore();
    assert.equal(client.objects.get('PersistentVolume pv-db'), live);
    assert.match(warnings.join(), reason);
  }
});

test('a volume that another claim takes during the restore stays with it', async (t) => {
  const { client, restore } = await setUp(t, { objects: [claim('db')] });
  client.add(retained());
  client.fault = (call) => call === 'create PersistentVolumeClaim db' && client.add(retained(heldBy('other', 'other')));
  await assert.rejects(restore(), /PersistentVolume pv-db: its claim .* has changed/);
  assert.equal(claimRefOf(client)?.uid, 'other');
});

test("a claim gets the backup's data rather than its retained volume, which is named", async (t) => {
  const { client, restore, pathOf, warnings } = await setUp(t, { claims: { db: 'a' } });
  client.add(retained());
  await restore();
  assert.deepEqual([pathOf('db'), claimRefOf(client)?.uid], ['/on/a', 'old-db']);
  assert.match(warnings.join(), /retained volume pv-db may have newer data/);
});

const managedFields = [
  { manager: 'helm', operation: 'Apply', fieldsV1: { 'f:spec': { 'f:accessModes': {}, 'f:volumeName': {} } } },
];
const claimWithVolumeName = shopObject('v1/PersistentVolumeClaim', 'db', {
  metadata: { managedFields },
  spec: { volumeName: 'pv-db' },
});

test('a claim whose manifest names its volume keeps that name, so that the next apply is valid', async (t) => {
  for (const live of [[retained()], []]) {
    const { client, restore, uploads, volumeNameOf } = await setUp(t, {
      claims: { db: 'a' },
      objects: [claimWithVolumeName, retained()],
    });
    client.add(...live);
    await restore();
    assert.deepEqual([volumeNameOf('db'), uploads()], ['pv-db', 1 - live.length]);
    assert.ok(client.objects.has('PersistentVolume pv-db'));
    assert.ok(!client.kubeletRequests.some(({ path }) => path.includes('pv-db')), 'the directory is a new one');
  }
});

test("a StatefulSet's claim names no volume, although one manager has created and bound it", async (t) => {
  const metadata = { managedFields: [{ ...managedFields[0], manager: 'kube-controller-manager', operation: 'Update' }] };
  const ofSet = shopObject('v1/PersistentVolumeClaim', 'db', { metadata, spec: { volumeName: 'pv-db' } });
  const { client, restore, pathOf, warnings } = await setUp(t, { claims: { db: 'a' }, objects: [ofSet, retained()] });
  client.add(retained());
  await restore();
  assert.deepEqual([pathOf('db'), claimRefOf(client)?.uid], ['/on/a', 'old-db']);
  assert.doesNotMatch(warnings.join(), /volumeName/);
});

test("a claim that names its volume gets the backup's data if an earlier restore has left its retained volume incomplete", async (t) => {
  for (const mark of [backupAnnotations.restoreChanges, backupAnnotations.restorePending]) {
    const { client, restore, pathOf, volumeNameOf, warnings } = await setUp(t, {
      claims: { db: 'a' },
      objects: [claimWithVolumeName, retained()],
    });
    const incomplete = retained({}, { annotations: { [mark]: 'node a is not ready' } });
    client.add(incomplete);
    await restore();
    assert.deepEqual([pathOf('db'), client.objects.get('PersistentVolume pv-db')], ['/on/a', incomplete]);
    assert.match(warnings.join(), new RegExp(`change volumeName in its manifest from pv-db to ${volumeNameOf('db')}`));
  }
});

test('a claim that waits for an incomplete volume is not bound to it, and gets the data once it is deleted', async (t) => {
  const { client, restore, pathOf, warnings } = await setUp(t, {
    claims: { db: 'a' },
    objects: [claimWithVolumeName, retained()],
  });
  const waiting = claim('db', 'Pending');
  client.add(retained({}, { annotations: { [backupAnnotations.restoreChanges]: 'node a is not ready' } }));
  client.add({ ...waiting, metadata: { ...waiting.metadata, uid: 'new-db' } });
  await restore();
  assert.equal(claimRefOf(client)?.uid, 'old-db');
  assert.match(warnings.join(), /waits for volume pv-db, which is incomplete; .* delete the claim/);

  client.objects.delete('PersistentVolumeClaim db');
  await restore();
  assert.equal(pathOf('db'), '/on/a');
});

test('a claim without data in the backup gets its retained volume even if that is incomplete', async (t) => {
  const { client, restore } = await setUp(t, { objects: [claimWithVolumeName, retained()] });
  const waiting = claim('db', 'Pending');
  client.add(retained({}, { annotations: { [backupAnnotations.restoreChanges]: 'a file is missing' } }));
  client.add({ ...waiting, metadata: { ...waiting.metadata, uid: 'new-db' } });
  await restore();
  assert.equal(claimRefOf(client)?.uid, 'new-db');
});

test('a claim whose manifest names its volume keeps a retained volume that is only being moved', async (t) => {
  const { client, restore, volumeNameOf } = await setUp(t, { claims: { db: 'a' }, objects: [claimWithVolumeName, retained()] });
  client.add(retained({}, { annotations: { [backupAnnotations.restorePending]: '"flotilla retire a" is moving it.' } }));
  await restore();
  assert.equal(volumeNameOf('db'), 'pv-db');
});

test('if that name is taken, the restore says what to change in the manifest', async (t) => {
  const { client, restore, volumeNameOf, warnings } = await setUp(t, {
    claims: { db: 'a' },
    objects: [claimWithVolumeName, retained()],
  });
  client.add(retained(heldBy('other', 'other')));
  await restore();
  assert.deepEqual(warnings, [
    `claim db gets a new volume; change volumeName in its manifest from pv-db to ${volumeNameOf('db')}`,
  ]);
});

const createdAgain = (object: Persisted) => ({ ...object, metadata: { ...object.metadata, uid: 'new' } });

test("a restore fails if a new claim keeps a saved one's data out, and says what to delete", async (t) => {
  const set = shopObject('apps/v1/StatefulSet', 'pg', { spec: { volumeClaimTemplates: [{ metadata: { name: 'data' } }] } });
  const namesake = createdAgain(localVolume('data-pg-0', 'a'));
  for (const [phase, volumeName] of [
    ['Bound', 'pv-unrelated'],
    ['Pending', ''],
    ['Bound', 'pv-data-pg-0'],
  ]) {
    const { client, restore, steps } = await setUp(t, { claims: { 'data-pg-0': 'a' }, objects: [set] });
    client.add(namespace('shop'), set, namesake, createdAgain(claim('data-pg-0', phase, volumeName)));
    await assert.rejects(restore(), /a new claim has its name.*kubectl -n shop delete statefulset\/pg pvc\/data-pg-0$/);
    assert.doesNotMatch(steps.join(), /Restored namespace/);
  }
});

test('a repeated restore does not take its own claim for a new one', async (t) => {
  const { restore, uploads } = await setUp(t, { claims: { db: 'a' } });
  await restore();
  await restore();
  assert.equal(uploads(), 1);
});

const enforce = 'pod-security.kubernetes.io/enforce';
const labelled = (labels: object) => shopObject('v1/Namespace', 'shop', { metadata: { namespace: undefined, labels } });
const bindingFor = (subject: object) =>
  shopObject('rbac.authorization.k8s.io/v1/RoleBinding', 'edit', {
    roleRef: { kind: 'ClusterRole', name: 'edit' },
    subjects: [subject],
  });
const ann = { kind: 'ServiceAccount', namespace: 'flotilla-users', name: 'ann' };

test('access is withheld from a namespace that has lost its confinement, until that is back', async (t) => {
  for (const subject of [ann, { kind: 'Group', name: 'staff' }]) {
    const labels = { [enforce]: 'baseline', 'flotilla.local/confine-users': 'true' };
    const { client, restore } = await setUp(t, { objects: [labelled(labels), bindingFor(subject)] });
    client.add(labelled({ [enforce]: 'privileged' }));
    await assert.rejects(
      restore({ restoresAccess: true }),
      /edit is withheld.*namespace shop \S+enforce=baseline \S+confine-users=true$/,
    );
    assert.deepEqual(client.writes, []);

    client.add(labelled({ ...labels, [enforce]: 'restricted' }));
    await restore({ restoresAccess: true });
    assert.deepEqual(client.writes, ['create RoleBinding edit']);
  }
});

test("a user's binding follows the other objects and the user's confinement, and is withheld if that leaves a way out", async (t) => {
  const { client, restore } = await setUp(t, { objects: [bindingFor(ann), shopObject('apps/v1/StatefulSet', 'agent')] });
  let escapes = ['Move that workload.'];
  const confineUser = async (_: unknown, grant: object) => {
    client.writes.push(`confine ${Object.values(grant)}`);
    return escapes;
  };
  await assert.rejects(restore({ restoresAccess: true, confineUser }), /edit is withheld.*Move that workload\.$/);
  escapes = [];
  await restore({ restoresAccess: true, confineUser });
  const confine = 'confine ann,edit,shop';
  assert.deepEqual(client.writes, [
    'create Namespace shop',
    'create StatefulSet agent',
    confine,
    confine,
    'create RoleBinding edit',
  ]);
});
