import { listPieceBytes } from '../limits.js';
import type { ListAnswer } from '../requests/registry.js';

const comma = Buffer.from(',');
const end = Buffer.from(']}\n');

/**
 * Builds a list response from its items' already encoded JSON.
 * @param texts the same JSON in larger blocks, if available
 */
export function encodedList(
  list: Pick<ListAnswer, 'apiVersion' | 'kind' | 'metadata' | 'items'>,
  texts?: readonly Uint8Array[],
): ListAnswer {
  const { apiVersion, kind, metadata, items } = list;
  return {
    ...list,
    chunks() {
      const head = JSON.stringify({ kind, apiVersion, metadata });
      return inPieces(Buffer.from(`${head.slice(0, -1)},"items":[`), texts ?? items.map(({ bytes }) => bytes));
    },
  };
}

/** Concatenates small buffers into chunks, and yields a large one without copying it. */
function* inPieces(head: Uint8Array, texts: readonly Uint8Array[]): Generator<Uint8Array, undefined> {
  let piece = [head];
  let bytes = head.length;
  let first = true;
  for (const text of texts) {
    if (!first) {
      piece.push(comma);
      bytes += comma.length;
    }
    first = false;
    if (bytes + text.length > listPieceBytes) {
      yield Buffer.concat(piece);
      [piece, bytes] = [[], 0];
    }
    if (text.length > listPieceBytes) yield text;
    else {
      piece.push(text);
      bytes += text.length;
    }
  }
  yield Buffer.concat([...piece, end]);
  return undefined;
}
