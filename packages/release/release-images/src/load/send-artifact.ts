/** Entries of the image catalog that no runtime unpacks. Nodes copy them from each other, and backups have them. */

import { type LoadedImage, withLoadedImages } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import { type ApiClient, NodeImageStore, updateImageCatalog } from '@flotilla/client';
import { printWarning } from '@flotilla/process';
import { planUploads } from './node-uploads.ts';

export interface Artifact {
  readonly entry: Omit<LoadedImage, 'loadedAt'>;
  /** The blobs that may be new to the cluster, by digest. */
  readonly contents: ReadonlyMap<string, () => AsyncIterable<Buffer> | Iterable<Buffer>>;
}

/** @throws StatusError `Forbidden`; Error if no node takes blobs */
async function storesOf(client: ApiClient): Promise<readonly NodeImageStore[]> {
  const { stores, problems, withCatalog } = await planUploads(client);
  const nodes = stores.flatMap((group) => group.find((node) => withCatalog.has(node)) ?? []);
  if (nodes.length === 0)
    throw new Error(problems.map(({ node, message }) => `${node}: ${message}`).join('; ') || 'no node is ready');
  return nodes.map((node) => new NodeImageStore(client, node));
}

/** @returns those of the blobs that a node has, or all if the user may not ask */
export async function findBlobs(
  client: ApiClient,
  digests: readonly string[],
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  const stores = await storesOf(client).catch(() => undefined);
  const answers = await Promise.allSettled((stores ?? []).map((store) => store.sizes(digests, signal)));
  const sizes = answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []));
  return new Set(sizes.length === 0 ? digests : sizes.flatMap((ofNode) => Object.keys(ofNode)));
}

/**
 * Sends each image store the blobs that it lacks, and adds the entry to the catalog.
 * @param onSent gets the share of the work that is done, from 0 to 1
 * @throws Error unless at least one store has them
 */
export async function sendArtifact(
  client: ApiClient,
  { entry, contents }: Artifact,
  onSent: (share: number) => void,
): Promise<void> {
  const stores = await storesOf(client);
  const total = stores.length * [...contents.keys()].reduce((sum, digest) => sum + (entry.blobs[digest] ?? 0), 0);
  let done = 0;
  async function* counted(chunks: AsyncIterable<Buffer> | Iterable<Buffer>): AsyncIterable<Buffer> {
    for await (const chunk of chunks) {
      yield chunk;
      done += chunk.length;
      onSent(done / total);
    }
  }

  const sendTo = async (store: NodeImageStore) => {
    const present = await store.sizes([...contents.keys()]);
    for (const [digest, open] of contents) if (present[digest] === undefined) await store.send(digest, counted(open()));
  };
  const results = await Promise.all(
    stores.map((store) =>
      sendTo(store).then(
        () => [],
        (error: unknown) => `${store.node}: ${errorMessage(error)}`,
      ),
    ),
  );
  const failures = results.flat();
  if (failures.length === stores.length) throw new Error(failures.join('; '));
  for (const failure of failures) printWarning(`a node will have to get ${entry.name} from another (${failure})`);

  const loadedAt = new Date(client.clock.wallMs()).toISOString();
  await updateImageCatalog(client, (catalog) => withLoadedImages(catalog, [{ ...entry, loadedAt }]));
}
