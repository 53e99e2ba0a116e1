import { createHash } from 'node:crypto';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { ConfigError } from '@flotilla/base';
import { partBytes } from '../limits.js';
import type { Sink } from './archive-writer.js';
import { ByteReader } from './byte-reader.js';
import {
  blockBytes,
  type Contents,
  endOfArchive,
  formatVersion,
  type Index,
  type Manifest,
  paddingAfter,
  partHeader,
  type SectionSummary,
  sections,
  sizeInHeader,
} from './format.js';

interface Extraction {
  readonly directory: string;
  /** Chooses the sections to extract. It can throw to reject the backup early. */
  select(manifest: Manifest): readonly string[];
}

const damaged = (what: string) => new ConfigError(`the backup is damaged: ${what}; use another backup`);
const truncated = () => new ConfigError('the backup is incomplete: it was interrupted or truncated; use another backup');

/**
 * Reads a whole backup and verifies every byte. Extracted files are valid only if this resolves.
 * @throws ConfigError
 */
export async function readArchive(source: AsyncIterable<Buffer>, extraction?: Extraction): Promise<Contents> {
  const reader = new ByteReader(source, truncated);
  try {
    const first = await readText(reader, sections.manifest);
    const manifest = parseManifest(first.text);
    const selected = extraction?.select(manifest) ?? [];
    const index: Index = { [sections.manifest]: first.summary };
    for (const section of [sections.keys, sections.store, sections.objects, ...manifest.volumes.map((one) => one.section)]) {
      index[section] =
        extraction !== undefined && selected.includes(section)
          ? await extractSection(reader, section, extraction.directory)
          : await readSection(reader, section);
    }
    const last = await readText(reader, sections.index);
    if (last.text !== JSON.stringify(index)) {
      const [section = sections.index] = Object.entries(index).find(([, { sha256 }]) => !last.text.includes(sha256)) ?? [];
      throw damaged(`${section} has the wrong checksum`);
    }
    if (!(await reader.read(endOfArchive.length)).equals(endOfArchive) || !(await reader.isAtEnd()))
      throw damaged('it has data after its end');
    return { manifest, index, digest: last.summary.sha256 };
  } finally {
    await reader.close();
  }
}

/** Reads only the manifest, without verifying it. */
export async function readManifest(source: AsyncIterable<Buffer>): Promise<Manifest> {
  const reader = new ByteReader(source, truncated);
  const { text } = await readText(reader, sections.manifest).finally(() => reader.close());
  return parseManifest(text);
}

function parseManifest(text: string): Manifest {
  let manifest: Manifest;
  try {
    manifest = { ...JSON.parse(text) };
  } catch {
    throw damaged('its manifest is not JSON');
  }
  const { version, namespaces, nodes, volumes, warnings } = manifest;
  if (version !== formatVersion)
    throw new ConfigError(
      `the backup has format ${version}, but this release reads format ${formatVersion}; use the release that created it`,
    );
  // Accept only the expected section names, because they become file names on extraction.
  const hasLists = [namespaces, nodes, volumes, warnings].every(Array.isArray);
  if (!hasLists || volumes.some((volume, position) => volume?.section !== sections.volume(position)))
    throw damaged('its manifest is invalid');
  return manifest;
}

async function readText(reader: ByteReader, section: string): Promise<{ text: string; summary: SectionSummary }> {
  const chunks: Buffer[] = [];
  const summary = await readSection(reader, section, async (chunk) => void chunks.push(chunk));
  return { text: Buffer.concat(chunks).toString(), summary };
}

async function extractSection(reader: ByteReader, section: string, directory: string): Promise<SectionSummary> {
  const file = await open(join(directory, section), 'wx', 0o600);
  try {
    const summary = await readSection(reader, section, (chunk) => file.writeFile(chunk));
    await file.sync();
    return summary;
  } finally {
    await file.close();
  }
}

async function readSection(reader: ByteReader, section: string, sink?: Sink): Promise<SectionSummary> {
  const hash = createHash('sha256');
  for (let part = 0; ; part++) {
    const header = await reader.read(blockBytes);
    const bytes = sizeInHeader(header);
    if (!(bytes >= 0 && bytes <= partBytes && header.equals(partHeader(section, part, bytes)))) {
      if (section !== sections.manifest) throw damaged(`part ${part} of ${section} has an invalid header`);
      throw new ConfigError('this is not a Flotilla backup; for a store snapshot, use "flotilla restore"');
    }
    for await (const chunk of reader.stream(bytes)) {
      hash.update(chunk);
      await sink?.(chunk);
    }
    const padding = paddingAfter(bytes);
    if (!(await reader.read(padding.length)).equals(padding)) throw damaged(`${section} has invalid padding`);
    if (bytes < partBytes) return { bytes: part * partBytes + bytes, sha256: hash.digest('hex') };
  }
}
