import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { isReady, type Node } from '@flotilla/api';
import { errorMessage, sleep } from '@flotilla/base';
import { NodeImageStore } from '@flotilla/client';
import { backupFiles } from '@flotilla/cluster';
import type { ControlPlane } from '../access/control-plane.js';
import { type Contents, sections } from '../archive/format.js';
import { nodePollMs, uploadChunkBytes, uploadRetryMs } from '../limits.js';
import type { Reporter } from '../reporter.js';

/** Copies the loaded images of a prepared backup to the first node that takes them. The others get them from that one. */
export async function restoreImages(plane: ControlPlane, { manifest, index }: Contents, reporter: Reporter): Promise<void> {
  const { state, client, registry } = plane;
  const blobs = (manifest.blobs ?? [])
    .map((digest, position) => ({ digest, section: sections.blob(position) }))
    .filter(({ digest, section }) => digest === `sha256:${index[section]?.sha256}`);
  if (blobs.length === 0) return;
  for (;;) {
    const nodes = (await registry.list<Node>('minions')).filter(isReady);
    for (const store of nodes.map(({ metadata }) => new NodeImageStore(client, metadata.name))) {
      try {
        const present = await store.sizes(blobs.map(({ digest }) => digest));
        for (const { digest, section } of blobs.filter((blob) => present[blob.digest] === undefined))
          await store.send(
            digest,
            createReadStream(join(backupFiles(state).restore, section), { highWaterMark: uploadChunkBytes }),
          );
        await store.load([]); // starts the pods that wait
        return reporter.step(`Restored the loaded images to ${store.node}`);
      } catch (error) {
        reporter.warn(`the copy of the loaded images to ${store.node} failed and will be retried: ${errorMessage(error)}`);
      }
    }
    await sleep(client.clock, nodes.length === 0 ? nodePollMs : uploadRetryMs);
  }
}
