import { createHash } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { readAll, readJson, writeJson } from './json-files.js';

/** What one node says of the images that its containers run on. */
interface NodeRecord {
  readonly node: string;
  /** Layers by the image's id. They stay even if the image itself is removed: containers have them mounted. */
  readonly inUse: Readonly<Record<string, readonly string[]>>;
  /** When the last container of an image ended, by the image's id. */
  readonly lastUsedMs: Readonly<Record<string, number>>;
}

/** Who uses which images, told by the nodes themselves: one file for each. */
export class InUse {
  readonly #dir: string;

  constructor(root: string) {
    this.#dir = join(root, 'in-use');
  }

  async open(): Promise<void> {
    await mkdir(this.#dir, { recursive: true, mode: 0o755 });
  }

  all(): Promise<NodeRecord[]> {
    return readAll<NodeRecord>(this.#dir);
  }

  async of(node: string): Promise<NodeRecord> {
    return (await readJson<NodeRecord>(this.#file(node))) ?? { node, inUse: {}, lastUsedMs: {} };
  }

  async write(record: NodeRecord): Promise<void> {
    await writeJson(this.#file(record.node), record);
  }

  #file(node: string): string {
    return join(this.#dir, `${createHash('sha256').update(node).digest('hex').slice(0, 32)}.json`);
  }
}
