import { compareText } from '@flotilla/base';
import type { ReadonlySignal } from '@preact/signals';
import type { ObjectMeta } from '../api/api.js';

export interface Column {
  readonly name: string;
  readonly type: string;
  readonly description?: string;
  readonly priority: number;
}

export interface Row {
  readonly cells: readonly (string | number | bigint | boolean | null)[];
  /** Has a status only in a response to `includeObject=Object`. */
  readonly object: { readonly metadata: ObjectMeta; readonly status?: object };
}

export interface Table {
  readonly metadata?: { readonly resourceVersion?: string; readonly continue?: string; readonly remainingItemCount?: number };
  /** A watch sends the column definitions only in its first event. */
  readonly columnDefinitions?: readonly Column[] | null;
  readonly rows: readonly Row[];
}

/** The data of a list view, either live or from an earlier time. */
export interface ShownTable {
  /** Incremented when the table changes, so that views re-render. */
  readonly version: ReadonlySignal<number>;
  readonly error: ReadonlySignal<string | undefined>;
  readonly loaded: ReadonlySignal<boolean>;
  readonly columns: readonly Column[];
  readonly rows: ReadonlyMap<string, Row>;
}

export interface TableEvent {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK' | 'ERROR';
  readonly object: Table & { readonly code?: number; readonly message?: string };
}

/** The text of a cell; empty for a null or missing one. */
export function cellText(cell: Row['cells'][number] | undefined): string {
  return cell === null || cell === undefined ? '' : String(cell);
}

/** Caches each row's search text. Rows are immutable: an update replaces the row. */
const searchTexts = new WeakMap<Row, string>();

function searchTextOf(row: Row): string {
  let text = searchTexts.get(row);
  if (text === undefined) {
    const { metadata } = row.object;
    const labels = Object.entries(metadata.labels ?? {}).map(([key, value]) => `${key}=${value}`);
    text = [metadata.namespace ?? '', ...row.cells.map(cellText), ...labels].join(' ').toLowerCase();
    searchTexts.set(row, text);
  }
  return text;
}

/** The rows that contain every word in a cell, the namespace, or a `key=value` label. */
export function matching(rows: readonly Row[], text: string): readonly Row[] {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  return words.length === 0 ? rows : rows.filter((row) => words.every((word) => searchTextOf(row).includes(word)));
}

/** A key for natural sorting, `web-9` before `web-10`: each number is prefixed with its length. */
function orderKey(text: string): string {
  return text
    .toLowerCase()
    .replace(/0*(\d+)/g, (_, digits: string) => String.fromCharCode(48 + Math.min(digits.length, 9)) + digits);
}

const widthLimits = { min: 5, max: 48 } as const;

/**
 * A column's width in characters. It considers all rows, so that scrolling does not change it.
 * @param column a cell index, or -1 for the namespace
 */
export function widthOf(rows: readonly Row[], column: number, title: string): number {
  let width = Math.max(title.length, widthLimits.min);
  for (const { cells, object } of rows) {
    const { length } = column < 0 ? (object.metadata.namespace ?? '') : cellText(cells[column]);
    if (length > width) width = length;
  }
  return Math.min(width, widthLimits.max);
}

/**
 * Sorts rows in natural order.
 * @param columns the cell indexes to sort by, primary key first; -1 means the namespace
 */
export function sorted(rows: readonly Row[], columns: readonly number[], descending: boolean): readonly Row[] {
  const textOf = ({ cells, object }: Row, column: number) =>
    column < 0 ? (object.metadata.namespace ?? '') : cellText(cells[column]);
  const keyed = rows.map((row) => ({ row, key: columns.map((column) => orderKey(textOf(row, column))).join('\0') }));
  keyed.sort((a, b) => compareText(a.key, b.key));
  const order = keyed.map(({ row }) => row);
  return descending ? order.reverse() : order;
}
