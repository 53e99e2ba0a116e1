import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { ageOf } from '../age.js';
import { isPods, type Resource, titleOf } from '../api/resources.js';
import { selectedTime, TimePicker, withSelectedTime } from '../history/moment.js';
import { usePastTable } from '../history/past-table.js';
import { NamespacePicker, selectedNamespace } from '../shell/namespace-picker.js';
import { useIsPhone } from '../shell/phone.js';
import { currentUrl, Link, navigate, objectPath, setQuery } from '../shell/routing.js';
import { type ListColumn, listColumns } from './list-columns.js';
import { useUsageColumns } from './pod-usage-columns.js';
import { problemOf } from './problems.js';
import { cellText, matching, type Row, type ShownTable, sorted, widthOf } from './table-rows.js';
import { useLiveTable } from './use-live-table.js';

/** Must match the style sheet's row height: off-screen rows are replaced by a spacer. */
const rowPixels = 30;
const spareRows = 12;
/** The rendered window moves by this many rows at a time, not on every scroll event. */
const rowsAtOnce = 10;
/** The gap between columns. */
const gapCharacters = 3;
/** Must match the style sheet's padding of `main`, on both sides together. */
const pagePaddingPixels = 32;

interface ListProps {
  readonly resource: Resource;
  readonly namespace: string;
}

/** All objects of a kind as a server-side Table, now or at an earlier time. */
export function ListView({ resource }: { readonly resource: Resource }) {
  const namespace = resource.namespaced ? selectedNamespace() : '';
  const atMs = selectedTime();
  return atMs === undefined ? (
    <PresentList resource={resource} namespace={namespace} />
  ) : (
    <PastList resource={resource} namespace={namespace} atMs={atMs} />
  );
}

function PresentList({ resource, namespace }: ListProps) {
  const table = useUsageColumns(useLiveTable(resource, namespace), isPods(resource), namespace);
  return <List resource={resource} namespace={namespace} table={table} />;
}

function PastList({ resource, namespace, atMs }: ListProps & { readonly atMs: number }) {
  return <List resource={resource} namespace={namespace} atMs={atMs} table={usePastTable(resource, namespace, atMs)} />;
}

interface ShownListProps extends ListProps {
  readonly table: ShownTable;
  /** The time shown. Absent for the live list. */
  readonly atMs?: number;
}

/** A virtualized list: only the visible rows are rendered, so that 10,000 objects stay fast. */
function List({ resource, namespace, table, atMs }: ShownListProps) {
  const query = currentUrl.value.searchParams;
  const text = query.get('q') ?? '';
  const wide = query.has('wide');
  const [order, setOrder] = useState<{ column: number; descending: boolean }>();

  const showsNamespace = resource.namespaced && namespace === '';
  const isPhone = useIsPhone();
  const columns = listColumns(table.columns, { wide, showsNamespace, isPhone });
  const nameColumn = columns.find(({ isLink }) => isLink)?.index ?? 0;
  // Memoized, because scrolling re-renders without changing the rows or widths.
  const rows = useMemo(() => {
    const byDefault = showsNamespace ? [-1, nameColumn] : [nameColumn];
    const by = order === undefined ? byDefault : [order.column, ...byDefault];
    return sorted(matching([...table.rows.values()], text), by, order?.descending ?? false);
  }, [table, table.version.value, text, order, showsNamespace, nameColumn]);
  const widths = useMemo(() => {
    const all = columns.map(({ index, name }) => `${widthOf(rows, index, name) + gapCharacters}ch`);
    // On a phone, the name leaves room for the next column, and wraps instead.
    return isPhone && all.length > 1 ? all.with(0, `max(16ch, min(${all[0]}, 100vw - ${pagePaddingPixels}px - ${all[1]}))`) : all;
  }, [rows, wide, showsNamespace, isPhone]);

  const open = ({ object: { metadata } }: Row) =>
    navigate(withSelectedTime(objectPath(resource, metadata.namespace, metadata.name)));
  const { scroller, window, chosen, measure, onKeyDown } = useScrolling(rows, open);
  const shown = rows.slice(window.first, window.first + window.count);

  const sortBy = (column: number) =>
    setOrder(order?.column === column ? { column, descending: !order.descending } : { column, descending: false });
  const direction = order?.descending ? 'descending' : 'ascending';
  const heading = (name: string, column: number, title?: string) => (
    <th scope="col" title={title} aria-sort={order?.column === column ? direction : 'none'}>
      <button type="button" onClick={() => sortBy(column)}>
        {name}
      </button>
    </th>
  );

  return (
    <section class="list">
      <header class="bar">
        <h1>{titleOf(resource)}</h1>
        <span class="quiet" role="status">
          {statusText(table, rows.length)}
        </span>
        {resource.namespaced && <NamespacePicker />}
        <input
          type="search"
          placeholder="Filter: words, app=web"
          aria-label="Filter"
          value={text}
          onInput={(event) => setQuery({ q: event.currentTarget.value })}
        />
        <label>
          <input type="checkbox" checked={wide} onChange={() => setQuery({ wide: wide ? '' : '1' })} /> All columns
        </label>
        <TimePicker />
      </header>
      {table.error.value !== undefined && <p class="problem">{table.error.value}</p>}
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a table that is longer than the page is scrolled by keys */}
      {/* biome-ignore lint/a11y/noStaticElementInteractions: the same; each row has a link besides */}
      <div class="rows" ref={scroller} onScroll={measure} onKeyDown={onKeyDown} tabIndex={0}>
        <table aria-rowcount={rows.length + 1} style={{ width: `max(100%, ${['0px', ...widths].join(' + ')})` }}>
          <colgroup>
            {widths.map((width, index) => (
              // The index is the key, because columns have no ID.
              <col key={index} style={{ width }} />
            ))}
          </colgroup>
          <thead>
            <tr>{columns.map(({ name, index, description }) => heading(name, index, description))}</tr>
          </thead>
          <tbody>
            <tr style={{ height: `${window.first * rowPixels}px` }} />
            {shown.map((row, offset) => (
              <ListRow
                // Recycles DOM rows: one that scrolls out at one end is reused at the other.
                key={(window.first + offset) % window.count}
                row={row}
                resource={resource}
                columns={columns}
                atMs={atMs}
                problem={problemOf(resource.plural, table.columns, row)}
                isChosen={window.first + offset === chosen}
              />
            ))}
            <tr style={{ height: `${Math.max(0, rows.length - window.first - window.count) * rowPixels}px` }} />
          </tbody>
        </table>
        {table.loaded.value && rows.length === 0 && <p class="quiet empty">{emptyText(resource, namespace, text)}</p>}
      </div>
    </section>
  );
}

/** Tracks which rows are in view, and which one the keyboard has chosen. */
function useScrolling(rows: readonly Row[], open: (row: Row) => void) {
  const [window, setWindow] = useState({ first: 0, count: 60 });
  const [chosen, setChosen] = useState(-1);
  const scroller = useRef<HTMLDivElement>(null);

  const measure = () => {
    const element = scroller.current;
    if (element === null) return;
    const top = Math.floor(element.scrollTop / rowPixels / rowsAtOnce) * rowsAtOnce;
    const first = Math.max(0, top - spareRows);
    const count = Math.ceil(element.clientHeight / rowPixels) + rowsAtOnce + 2 * spareRows;
    if (first !== window.first || count !== window.count) setWindow({ first, count });
  };
  useEffect(measure);

  const onKeyDown = (event: KeyboardEvent) => {
    const step = { ArrowDown: 1, j: 1, ArrowUp: -1, k: -1 }[event.key];
    const row = rows[chosen];
    if (event.key === 'Enter' && row !== undefined && event.target === scroller.current) open(row);
    if (step === undefined) return;

    event.preventDefault();
    const next = Math.min(rows.length - 1, Math.max(0, chosen + step));
    setChosen(next);
    const top = next * rowPixels;
    const element = scroller.current;
    if (element !== null && (top < element.scrollTop || top > element.scrollTop + element.clientHeight - 3 * rowPixels))
      element.scrollTop = top - element.clientHeight / 2;
  };

  return { scroller, window, chosen, measure, onKeyDown };
}

function statusText({ loaded, error, rows }: ShownTable, matches: number): string | undefined {
  if (!loaded.value) return error.value === undefined ? 'Loading…' : undefined;
  return matches === rows.size ? String(matches) : `${matches} of ${rows.size}`;
}

function emptyText(resource: Resource, namespace: string, filter: string): string {
  const filtered = filter === '' ? '' : ' match the filter';
  const place = namespace === '' ? '' : ` in namespace ${namespace}`;
  return `No ${titleOf(resource)}${filtered}${place}.`;
}

interface ListRowProps {
  readonly row: Row;
  readonly resource: Resource;
  readonly columns: readonly ListColumn[];
  readonly problem: string | undefined;
  readonly isChosen: boolean;
  readonly atMs: number | undefined;
}

function ListRow({ row, resource, columns, problem, isChosen, atMs }: ListRowProps) {
  const { metadata } = row.object;
  return (
    <tr class={`${problem === undefined ? '' : 'wrong'} ${isChosen ? 'chosen' : ''}`} aria-selected={isChosen}>
      {columns.map(({ name, index, isLink }) => {
        const cell = index < 0 ? metadata.namespace : row.cells[index];
        const text = name === 'Age' ? ageOf(metadata.creationTimestamp, atMs ?? Date.now()) : cellText(cell);
        return (
          <td key={index} title={text}>
            {isLink ? <Link to={withSelectedTime(objectPath(resource, metadata.namespace, metadata.name))}>{text}</Link> : text}
          </td>
        );
      })}
    </tr>
  );
}
