import { parseQuantity } from '@flotilla/api';
import { mebibytesQuantity } from '@flotilla/base';
import { useMemo } from 'preact/hooks';
import { fetchFromServer, type ObjectMeta } from '../api/api.ts';
import { isDenied, useLoad } from '../api/use-poll.ts';
import { noMetricsText } from '../usage/usage-values.ts';
import type { Column, Row, ShownTable } from './table-rows.ts';

const everyMs = 15_000;

interface PodMetrics {
  readonly metadata: Pick<ObjectMeta, 'name' | 'namespace'>;
  readonly containers: readonly { readonly usage: { readonly cpu: string; readonly memory: string } }[];
}

const usageColumns: readonly Column[] = [
  { name: 'CPU', type: 'string', priority: 0, description: 'The CPU that its containers use, in thousandths of a core.' },
  { name: 'Memory', type: 'string', priority: 0, description: 'The working set of its containers.' },
];

const keyOf = ({ namespace, name }: PodMetrics['metadata']) => `${namespace}/${name}`;

/** The cells of `kubectl top pods`. Each has one unit, so that they sort. */
export function usageCells({ containers }: PodMetrics): readonly string[] {
  const total = (resource: 'cpu' | 'memory') =>
    containers.reduce((sum, { usage }) => sum + Number(parseQuantity(usage[resource]).nano) / 1e9, 0);
  return [`${Math.ceil(total('cpu') * 1_000)}m`, mebibytesQuantity(total('memory'))];
}

/** Adds CPU and memory to a table of pods, if the user may read their metrics. */
export function useUsageColumns(
  table: ShownTable,
  isOfPods: boolean,
  namespace: string,
): { readonly table: ShownTable; readonly notice: string | undefined } {
  const scope = namespace === '' ? '' : `/namespaces/${encodeURIComponent(namespace)}`;
  const path = isOfPods ? `/k8s/apis/metrics.k8s.io/v1beta1${scope}/pods` : undefined;
  // A failure counts as a result, because the columns then give way to a notice, and no old value stays.
  const load = (signal: AbortSignal): Promise<{ readonly items?: readonly PodMetrics[]; readonly failure?: unknown }> =>
    fetchFromServer<{ readonly items: readonly PodMetrics[] }>(path ?? '', { signal }).catch((failure: unknown) => ({ failure }));
  const { items, failure } = useLoad(path, load, everyMs).value ?? {};
  const measured = useMemo(
    // Rows are immutable, so only those that changed are extended again.
    () =>
      items && { cells: new Map(items.map((item) => [keyOf(item.metadata), usageCells(item)])), rows: new WeakMap<Row, Row>() },
    [items],
  );
  const shown = useMemo(() => {
    if (measured === undefined || table.columns.length === 0) return table;
    const extended = (row: Row): Row => {
      const cells = measured.cells.get(keyOf(row.object.metadata)) ?? [];
      const made = measured.rows.get(row) ?? { ...row, cells: [...row.cells, ...cells] };
      measured.rows.set(row, made);
      return made;
    };
    const { version, error, loaded } = table;
    const rows = new Map([...table.rows].map(([key, row]) => [key, extended(row)]));
    return { version, error, loaded, columns: [...table.columns, ...usageColumns], rows };
  }, [table, table.version.value, measured]);
  return { table: shown, notice: failure === undefined || isDenied(failure) ? undefined : noMetricsText };
}
