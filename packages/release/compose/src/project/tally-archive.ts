/** Counts what a tar archive holds, and what has arrived in a claim. */

import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';

/** What the two ends of a copy must agree on. */
export interface Tally {
  /** Everything but directories. */
  files: number;
  /** Of regular files. One with several names counts once. */
  bytes: number;
}

const blockBytes = 512;
/** The start and end of a header's field. */
const sizeField = [124, 136] as const;
const typeOffset = 156;
const regularTypes = '\u{0}07';
/** Directories, and the headers that describe another entry. */
const uncountedTypes = '5xgLK';

/**
 * Passes an archive on, and adds its content to `tally`. Docker states a size of 8 GiB or more only in a PAX record.
 * @throws Error if the archive is cut short
 */
export async function* tallyArchive(archive: AsyncIterable<Buffer>, tally: Tally): AsyncGenerator<Buffer> {
  /** The header or the PAX records that are being collected, and how long they will be. */
  let pending = Buffer.alloc(0);
  let wanted = blockBytes;
  let isPax = false;
  let pax = new Map<string, string>();
  /** How much content passes before the next header. It is infinite after the archive's last entry. */
  let passing = 0;

  const readHeader = (header: Buffer) => {
    const type = String.fromCharCode(header[typeOffset] ?? 0);
    const size = Number(pax.get('size') ?? sizeOf(header));
    pax = new Map();

    const padded = Math.ceil(size / blockBytes) * blockBytes;
    isPax = type === 'x' && size > 0;
    [wanted, passing] = isPax ? [padded, 0] : [blockBytes, padded];
    if (!uncountedTypes.includes(type)) tally.files++;
    if (regularTypes.includes(type)) tally.bytes += size;
  };

  for await (const chunk of archive) {
    for (let rest = chunk; rest.length > 0;) {
      const piece = rest.subarray(0, passing > 0 ? Math.min(passing, rest.length) : wanted - pending.length);
      rest = rest.subarray(piece.length);
      if (passing > 0) {
        passing -= piece.length;
        continue;
      }

      pending = Buffer.concat([pending, piece]);
      if (pending.length < wanted) continue;
      if (isPax) [pax, isPax, wanted] = [parsePax(pending), false, blockBytes];
      else if (pending.every((byte) => byte === 0)) passing = Number.POSITIVE_INFINITY;
      else readHeader(pending);
      pending = Buffer.alloc(0);
    }
    yield chunk;
  }
  if (passing !== Number.POSITIVE_INFINITY) throw new Error('the archive ends too early');
}

/** Each record is `LENGTH KEY=VALUE` and a line feed. A value may have line feeds too. */
function parsePax(block: Buffer): Map<string, string> {
  const records = new Map<string, string>();
  for (let text = block.toString('latin1'); ;) {
    const [start, length = '', key = ''] = /^([1-9]\d*) ([^=]*)=/.exec(text) ?? [];
    if (start === undefined) return records;
    records.set(key, text.slice(start.length, Number(length) - 1));
    text = text.slice(Number(length));
  }
}

function sizeOf(header: Buffer): number {
  const [start, end] = sizeField;
  if (header[start] === 0x80) return Number(header.readBigUInt64BE(end - 8));
  return Number.parseInt(header.toString('latin1', start, end), 8) || 0;
}

/** `cat` reads the archive's padding, so that a failure at the end of its source is not missed. */
const extract = (flags: string) => `cd "$0"; tar -x -p --numeric-owner ${flags} -f - >&2; cat >/dev/null; sync -f "$1"`;

/** A shell script that unpacks its input in the directory `$0`, and lists the directory `$1` in it for `tallyListing`. */
export const unpackScript = `${extract('')}; find "$1" -xdev ! -type d -printf '%y %s %n %i\\n'`;
/** The same for a claim with data, whose directories keep their owners and modes. It lists nothing. */
export const overwriteScript = extract('--no-overwrite-dir --keep-directory-symlink');

export async function tallyListing(input: Readable): Promise<Tally> {
  const tally = { files: 0, bytes: 0 };
  const linked = new Set<string>();
  for await (const line of createInterface({ input })) {
    const [type, size, links, inode = ''] = line.split(' ');
    tally.files++;
    if (type === 'f' && !linked.has(inode)) tally.bytes += Number(size);
    if (links !== '1') linked.add(inode);
  }
  return tally;
}

export function tallyText({ files, bytes }: Tally): string {
  return `${files} ${files === 1 ? 'file' : 'files'} with ${bytes} bytes`;
}

/** @throws Error if they differ */
export function checkTally(sent: Tally, arrived: Tally): void {
  const [expected, found] = [sent, arrived].map(tallyText);
  if (found !== expected) throw new Error(`this machine has sent ${expected}, but the claim has ${found}`);
}
