import type { Readable } from 'node:stream';
import type { TerminalSize } from '@flotilla/runtimes';

/** The most input to buffer for one incomplete terminal size message before discarding it. Valid messages are far shorter. */
const pendingBytesMax = 4_096;

/** Parses a stream of terminal sizes such as `{"Width":80,"Height":24}`. Skips invalid ones. */
export function terminalSizes(stream: Readable, onSize: (size: TerminalSize) => void): void {
  let pending = '';
  stream.setEncoding('utf8');
  stream.on('error', () => {});
  stream.on('data', (text: string) => {
    pending += text;
    for (let end = pending.indexOf('}'); end >= 0; end = pending.indexOf('}')) {
      const size = parseSize(pending.slice(0, end + 1));
      pending = pending.slice(end + 1);
      if (size !== undefined) onSize(size);
    }
    if (pending.length > pendingBytesMax) pending = '';
  });
}

function parseSize(text: string): TerminalSize | undefined {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return undefined;
  }
  const { Width: width, Height: height } = Object(value);
  return isCells(width) && isCells(height) ? { width, height } : undefined;
}

/** A terminal dimension is a non-zero uint16. */
function isCells(value: unknown): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value > 0 && value <= 0xffff;
}
