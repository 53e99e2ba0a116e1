/** Splits text that arrives in pieces at its newlines. Unlike `node:readline`, it keeps carriage returns, and has no cost per line for events. */
export class LineSplitter {
  #rest = '';

  /** What has arrived since the last newline. */
  get rest(): string {
    return this.#rest;
  }

  /** @returns the lines that `text` completes, without their newlines */
  push(text: string): string[] {
    const lines = text.split('\n');
    lines[0] = this.#rest + lines[0];
    this.#rest = lines.pop() ?? '';
    return lines;
  }
}

/** Yields the lines of each piece together. The last line needs no newline. */
export async function* lineBatches(pieces: AsyncIterable<string>): AsyncGenerator<string[], void, undefined> {
  const splitter = new LineSplitter();
  for await (const piece of pieces) yield splitter.push(piece);
  if (splitter.rest !== '') yield [splitter.rest];
}
