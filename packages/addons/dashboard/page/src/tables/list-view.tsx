import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { isPods, type Resource, titleOf } from '../api/resources.ts';
import type { Moment } from '../history/history.ts';
import { selectedTime, TimePicker, withSelectedTime } from '../history/moment.tsx';
import { usePastTable } from '../history/past-table.ts';
import { NamespacePicker, selectedNamespace } from '../shell/namespace-picker.tsx';
import { useIsPhone } from '../shell/phone.ts';
import { currentUrl, navigate, objectPath, setQuery } from '../shell/routing.tsx';
import { useNowMs } from '../use-now.ts';
import { listColumns } from './list-columns.ts';
import { ListRow } from './list-row.tsx';
import { phoneLayout } from './phone-rows.ts';
import { memoryTotalText, useUsageColumns } from './pod-usage-columns.ts';
import { problemOf } from './problems.ts';
import { matching, parseFilter } from './row-filter.ts';
import { type Row, type ShownTable, sorted, widthOf } from './table-rows.ts';
import { durationMsOf } from './time-cells.ts';
import { useLiveTable } from './use-live-table.ts';

/** Must match the style sheet's row height: off-screen rows are replaced by a spacer. */
const desktopRowPixels = 30;
const spareRows = 12;
/** The rendered window moves by this many rows at a time, not on every scroll event. */
const rowsAtOnce = 10;
/** The gap between columns. */
const gapCharacters = 3;
const columnCharactersMax = 48;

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
  const { table, notice } = useUsageColumns(useLiveTable(resource, namespace), isPods(resource), namespace);
  return <List resource={resource} namespace={namespace} table={table} notice={notice} />;
}

function PastList({ resource, namespace, atMs }: ListProps & { readonly atMs: number }) {
  const table = usePastTable(resource, namespace, atMs);
  const moment = table.moment.value;
  return (
    <List resource={resource} namespace={namespace} atMs={moment?.isOldest ? moment.atMs : atMs} moment={moment} table={table} />
  );
}

interface ShownListProps extends ListProps {
  readonly table: ShownTable;
  /** The time shown. Absent for the live list. */
  readonly atMs?: number;
  readonly moment?: Moment | undefined;
  readonly notice?: string | undefined;
}

/** A virtualized list: only the visible rows are rendered, so that 10,000 objects stay fast. */
function List({ resource, namespace, table, atMs, moment, notice }: ShownListProps) {
  const nowMs = useNowMs();
  const query = currentUrl.value.searchParams;
  const text = query.get('q') ?? '';
  const wide = query.has('wide');
  const [order, setOrder] = useState<{ column: number; descending: boolean }>();

  const showsNamespace = resource.namespaced && namespace === '';
  const isPhone = useIsPhone();
  const columns = listColumns(table.columns, { wide, showsNamespace, isPhone });
  const nameColumn = columns.find(({ isLink }) => isLink)?.index ?? 0;
  const filter = useMemo(() => parseFilter(text), [text]);
  // Memoized, because scrolling re-renders without changing the rows or widths.
  const rows = useMemo(() => {
    const startsWithTime = table.columns[nameColumn]?.name === 'Last Seen';
    const byDefault = showsNamespace && !startsWithTime ? [-1, nameColumn] : [nameColumn];
    const by = order === undefined ? byDefault : [order.column, ...byDefault];
    const durationOf = (row: Row, column: number) => durationMsOf(table.columns, row, column, nowMs);
    return sorted(matching([...table.rows.values()], filter), by, order?.descending ?? false, durationOf);
  }, [table, table.version.value, table.loaded.value, filter, order, showsNamespace, nameColumn]);
  const { widths, spans, rowPixels } = useMemo(() => {
    if (isPhone) {
      // Each value but the name follows its title.
      const lengths = columns.map(({ index, name }) => widthOf(rows, index, '') + (name === 'Name' ? 0 : name.length + 1));
      return { widths: [], ...phoneLayout(lengths) };
    }
    const lengths = columns.map(({ index, name }) => Math.min(widthOf(rows, index, name), columnCharactersMax));
    return { widths: lengths.map((length) => `${length + gapCharacters}ch`), spans: [], rowPixels: desktopRowPixels };
  }, [rows, wide, showsNamespace, isPhone]);

  const open = ({ object: { metadata } }: Row) =>
    navigate(withSelectedTime(objectPath(resource, metadata.namespace, metadata.name)));
  const { scroller, window, chosen, measure, onKeyDown } = useScrolling(rows, rowPixels, open);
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

  const problem = table.error.value ?? filter.problem;
  return (
    <section class="list">
      <header class="bar">
        <h1>{titleOf(resource)}</h1>
        <span class="quiet" role="status">
          {statusText(table, rows.length)}
        </span>
        {resource.namespaced && <NamespacePicker withDeleted={atMs !== undefined} />}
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
        <TimePicker moment={moment} />
        {isPods(resource) && <span class="quiet">{memoryTotalText(rows)}</span>}
      </header>
      {problem !== undefined && <p class="problem">{problem}</p>}
      {notice !== undefined && <p class="notice">{notice}</p>}
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a table that is longer than the page is scrolled by keys */}
      {/* biome-ignore lint/a11y/noStaticElementInteractions: the same; each row has a link besides */}
      <div class="rows" ref={scroller} onScroll={measure} onKeyDown={onKeyDown} tabIndex={0}>
        <table
          aria-rowcount={rows.length + 1}
          style={{ width: `max(100%, ${['0px', ...widths].join(' + ')})`, '--row': `${rowPixels}px` }}
        >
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
            {shown.map((row) => (
              <ListRow
                // A link that has the focus, or is being pressed, must stay that of its object.
                key={row.object.metadata.uid}
                row={row}
                resource={resource}
                columns={columns}
                tableColumns={table.columns}
                spans={spans}
                nowMs={atMs ?? nowMs}
                problem={problemOf(resource.plural, table.columns, row)}
                isChosen={row.object.metadata.uid === chosen}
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

/** Tracks which rows are in view, and the UID of the one that the keyboard has chosen. */
function useScrolling(rows: readonly Row[], rowPixels: number, open: (row: Row) => void) {
  const [window, setWindow] = useState({ first: 0, count: 60 });
  const [chosen, setChosen] = useState<string>();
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
    const index = rows.findIndex(({ object }) => object.metadata.uid === chosen);
    const row = rows[index];
    if (event.key === 'Enter' && row !== undefined && event.target === scroller.current) open(row);
    if (step === undefined) return;

    event.preventDefault();
    const next = Math.min(rows.length - 1, Math.max(0, index + step));
    setChosen(rows[next]?.object.metadata.uid);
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
