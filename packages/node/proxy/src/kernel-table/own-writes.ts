/** Tells the kernel's reports of this process's own writes from those of a flush or a reload, which need a check of all rules. */
export class OwnWrites {
  /** The stamp of each table whose write the monitor has not reported yet. */
  readonly #awaited = new Map<string, string>();

  /** Call it before a whole table is written. */
  expect(table: string, stamp: string): void {
    this.#awaited.set(table, stamp);
  }

  /** Call it when the monitor may have missed a write. */
  forget(): void {
    this.#awaited.clear();
  }

  /**
   * Whether a line of `nft monitor` needs no reaction. The stamp is a write's last line, and whatever happened to the table before
   * that, the write has replaced it. A saved copy has the same stamp, but can only come later.
   */
  covers(line: string): boolean {
    const table = /^\w+ rule (\S+ \S+) canary /.exec(line)?.[1] ?? '';
    const stamp = this.#awaited.get(table);
    if (stamp === undefined) return false;
    if (line.includes(stamp)) this.#awaited.delete(table);
    return true;
  }
}
