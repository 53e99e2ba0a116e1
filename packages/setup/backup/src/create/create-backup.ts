import type { Node, PersistentVolume } from '@flotilla/api';
import { type ControlPlane, encryptionConfigOf } from '../access/control-plane.js';
import { readKeys } from '../access/keys.js';
import { taintsOf } from '../access/nodes.js';
import { decodeEntry, type Registry, type SavedEntry } from '../access/registry.js';
import { ArchiveWriter } from '../archive/archive-writer.js';
import { type Contents, formatVersion, type Manifest, sections } from '../archive/format.js';
import { jsonLine } from '../archive/json-lines.js';
import type { Destination } from '../locations/files.js';
import { type Reporter, reportBytes, sizeText } from '../reporter.js';
import { downloadVolumes } from './download-volumes.js';
import { exportObjects } from './export-objects.js';
import { planVolumes } from './plan-volumes.js';

/** Backs up the cluster's CA and signing keys, the store at one revision, and the volumes that existed at that revision. */
export async function createBackup(plane: ControlPlane, destination: Destination, reporter: Reporter): Promise<Contents> {
  const { state, saved, client, registry } = plane;
  const encryptionConfig = encryptionConfigOf(saved);
  const keys = readKeys(state.pki, encryptionConfig);
  await client.request({ method: 'GET', path: '/version' }); // fails quickly if the cluster is down
  const { revision } = await registry.status();
  const namespaces = await registry.list('namespaces', revision);
  const nodes = await registry.list<Node>('minions', revision);
  const { groups, warnings } = await planVolumes(
    client,
    nodes,
    await registry.list<PersistentVolume>('persistentvolumes', revision),
  );
  for (const warning of warnings) reporter.warn(warning);
  const manifest: Manifest = {
    version: formatVersion,
    createdAt: new Date(client.clock.wallMs()).toISOString(),
    clusterId: namespaces.find(({ metadata }) => metadata.name === 'kube-system')?.metadata.uid ?? '',
    serviceCidr: saved.cluster.serviceCidr,
    encryptedAtRest: encryptionConfig !== undefined,
    namespaces: namespaces.map(({ metadata }) => metadata.name),
    nodes: nodes.map((node) => ({ name: node.metadata.name, taints: taintsOf(node) })),
    volumes: groups.flatMap(({ volumes }) => volumes),
    warnings,
  };
  return destination.save(async (sink) => {
    const archive = new ArchiveWriter(sink);
    await archive.addJson(sections.manifest, manifest);
    await archive.addJson(sections.keys, keys);
    const store = await archive.add(sections.store, reportBytes(exportStore(registry, revision), 'Copying the store', reporter));
    await archive.add(sections.objects, reportBytes(exportObjects(client, reporter), 'Copying objects', reporter));
    reporter.step(`Copied the keys, and the store at revision ${revision} (${sizeText(store.bytes)})`);
    for (const group of groups) await downloadVolumes(client, group, archive, reporter);
    return { manifest, ...(await archive.finish()) };
  }, manifest.clusterId);
}

async function* exportStore(registry: Registry, revision: number): AsyncGenerator<Buffer> {
  for await (const entry of registry.entries('', revision)) {
    // A restore must decode pods, so fail the backup now if one is encrypted at rest.
    if (entry.key.startsWith('pods/')) decodeEntry(entry);
    yield jsonLine({ key: entry.key, base64: entry.value.toString('base64') } satisfies SavedEntry);
  }
}
