import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { quantityText } from '@flotilla/api';

/** The bytes that the kernel has set aside as huge pages, by resource name, such as `hugepages-2Mi`. */
export function readHugePages(dir = '/sys/kernel/mm/hugepages'): Readonly<Record<string, number>> {
  const pools = (existsSync(dir) ? readdirSync(dir) : []).map((name) => {
    const pageBytes = 1_024 * Number(/\d+/.exec(name)?.[0]); // The name is like `hugepages-2048kB`.
    return [`hugepages-${bytesText(pageBytes)}`, pageBytes * Number(readFileSync(join(dir, name, 'nr_hugepages'), 'utf8'))];
  });
  return Object.fromEntries(pools);
}

/** A quantity in the canonical form that the API server stores. */
export function bytesText(bytes: number): string {
  return quantityText({ nano: BigInt(bytes) * 1_000_000_000n, format: 'BinarySI' });
}
