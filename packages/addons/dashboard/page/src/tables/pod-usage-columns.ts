import { parseQuantity } from '@flotilla/api';
import { mebibytesQuantity } from '@flotilla/base';
import { useMemo } from 'preact/hooks';
import { fetchFromServer, type ObjectMeta } from '../api/api.ts';
import { isDenied, useLoad } from '../api/use-poll.ts';
import { bytesText, noMetricsText } from '../usage/usage-values.ts';
import type { Column, Row, ShownTable } from './table-rows.ts';

const everyMs = 15_000;

interface PodMetrics {
  readonly metadata: Pick<ObjectMeta, 'name' | 'namespace' | 'labels'>;
  readonly containers: readonly { readonly usage: { readonly cpu: string; readonly memory: string } }[];
}

const usageColumns: readonly Column[] = [
  { name: 'CPU', type: 'string', priority: 0, description: 'The CPU that its containers use, in thousandths of a core.' },
  { name: 'Memory', type: 'string', priority: 0, description: 'The working set of its containers.' },
];

const keyOf = ({ namespace, name }: PodMetrics['metadata']) => `${namespace}/${name}`;

/** In cores or bytes. */
export function totalOf(pods: readonly PodMetrics[], resource: 'cpu' | 'memory'): number {
  const containers = pods.flatMap((pod) => pod.containers);
  return containers.reduce((sum, { usage }) => sum + Number(parseQuantity(usage[resource]).nano) / 1e9, 0);
}

/** The cells of `kubectl top pods`. Each has one unit, so that they sort. */
export function usageCells(pod: PodMetrics): readonly string[] {
  return [`${Math.ceil(totalOf([pod], 'cpu') * 1_000)}m`, mebibytesQuantity(totalOf([pod], 'memory'))];
}

/** @param namespace '' for all; undefined requests nothing */
export function usePodMetrics(namespace: string | undefined): {
  readonly items?: readonly PodMetrics[];
  readonly failure?: unknown;
} {
  const scope = namespace && `/namespaces/${encodeURIComponent(namespace)}`;
  const path = scope === undefined ? undefined : `/k8s/apis/metrics.k8s.io/v1beta1${scope}/pods`;
  // A failure counts as a result, because the columns then give way to a notice, and no old value stays.
  const load = (signal: AbortSignal) =>
    fetchFromServer<{ readonly items: readonly PodMetrics[] }>(path ?? '', { signal }).catch((failure: unknown) => ({ failure }));
  return useLoad(path, load, everyMs).value ?? {};
}

/** The memory of each row that `useUsageColumns` has extended. */
const rowBytes = new WeakMap<Row, number>();

/** Such as `120 MiB of memory in total`; empty unless these are measured pods. */
export function memoryTotalText(rows: readonly Row[]): string {
  const bytes = rows.reduce((sum, row) => sum + (rowBytes.get(row) ?? 0), 0);
  return bytes === 0 ? '' : `${bytesText(bytes)} of memory in total`;
}

/** Adds CPU and memory to a table of pods, if the user may read their metrics. */
export function useUsageColumns(
  table: ShownTable,
  isOfPods: boolean,
  namespace: string,
): { readonly table: ShownTable; readonly notice: string | undefined } {
  const { items, failure } = usePodMetrics(isOfPods ? namespace : undefined);
  const measured = useMemo(
    // Rows are immutable, so only those that changed are extended again.
    () => items && { pods: new Map(items.map((item) => [keyOf(item.metadata), item])), rows: new WeakMap<Row, Row>() },
    [items],
  );
  const shown = useMemo(() => {
    if (measured === undefined || table.columns.length === 0) return table;
    const extended = (row: Row): Row => {
      const pod = measured.pods.get(keyOf(row.object.metadata));
      const known = measured.rows.get(row);
      if (known !== undefined || pod === undefined) return known ?? row;

      const made = { ...row, cells: [...row.cells, ...usageCells(pod)] };
      measured.rows.set(row, made);
      rowBytes.set(made, totalOf([pod], 'memory'));
      return made;
    };
    const { version, error, loaded } = table;
    const rows = new Map([...table.rows].map(([key, row]) => [key, extended(row)]));
    return { version, error, loaded, columns: [...table.columns, ...usageColumns], rows };
  }, [table, table.version.value, measured]);
  return { table: shown, notice: failure === undefined || isDenied(failure) ? undefined : noMetricsText };
}
