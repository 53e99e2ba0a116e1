import { parseQuantity } from '@flotilla/api';
import { useMemo } from 'preact/hooks';
import { api, type KubeObject } from '../api/api.ts';
import { clusterNowMs } from '../api/cluster-clock.ts';
import { isDenied, useLoad } from '../api/use-poll.ts';
import { Chart, SpanChoice, type UsagePoint } from './usage-chart.tsx';
import { noMetricsText } from './usage-values.ts';

const everyMs = 15_000;
/** After a polling gap this long, as in a hidden tab, the history is requested again. */
const forgottenMs = 120_000;
const dayMs = 24 * 3_600_000;

interface Measured {
  readonly name: string;
  readonly usage: { readonly cpu: string; readonly memory: string };
  /** Past samples, with Unix time, CPU in cores and memory in bytes. Only Flotilla's metrics server returns them. */
  readonly history?: readonly (readonly [atSeconds: number, cpu: number, memory: number])[];
}

type Usage = ReadonlyMap<string, readonly UsagePoint[]>;

const noUsage: Usage = new Map();

/** Polls the metrics API for history and current usage, by node or container name. */
function useUsage(
  path: string,
  read: (answer: KubeObject) => readonly Measured[],
): { readonly usage: Usage; readonly isDown: boolean } {
  const known = useMemo(() => ({ atMs: 0, usage: noUsage }), [path]);
  const load = async (signal: AbortSignal) => {
    try {
      const asksPast = clusterNowMs() - known.atMs > forgottenMs;
      const measured = read(await api(asksPast ? `${path}?history=true` : path, { signal }));
      known.atMs = clusterNowMs();
      known.usage = new Map(measured.map((one) => [one.name, pointsOf(one, known.usage.get(one.name) ?? [], known.atMs)]));
      return { usage: known.usage, isDown: false };
    } catch (error) {
      // No charts are shown for what is not measured, or to a user who may not read it.
      return { usage: noUsage, isDown: !isDenied(error) };
    }
  };
  return useLoad(path, load, everyMs).value ?? { usage: noUsage, isDown: false };
}

function pointsOf({ usage, history }: Measured, before: readonly UsagePoint[], atMs: number): readonly UsagePoint[] {
  const past = history?.map(([atSeconds, cpu, memory]) => ({ atMs: atSeconds * 1_000, cpu, memory })) ?? before;
  return [...past.filter((point) => point.atMs > atMs - dayMs), { atMs, cpu: amount(usage.cpu), memory: amount(usage.memory) }];
}

/** Converts a CPU or memory quantity to a number of cores or bytes. */
function amount(quantity: string): number {
  return Number(parseQuantity(quantity).nano) / 1e9;
}

/** The maximum number of node charts on the overview. Each node's page also has its chart. */
const nodesShownMax = 6;

const nodeItems = ({ items }: KubeObject) =>
  (items as (KubeObject & Omit<Measured, 'name'>)[]).map((item) => ({ ...item, name: item.metadata.name }));

/**
 * CPU and memory charts for nodes.
 * @param name the node to show; by default, the nodes that use the most CPU are shown
 */
export function NodeUsage({ name }: { readonly name?: string }) {
  const { usage, isDown } = useUsage('/apis/metrics.k8s.io/v1beta1/nodes', nodeItems);
  const all = [...usage].filter(([one]) => (name ?? one) === one);
  const busiest = all.sort(([, a], [, b]) => (b.at(-1)?.cpu ?? 0) - (a.at(-1)?.cpu ?? 0)).slice(0, nodesShownMax);
  const title = all.length > nodesShownMax ? 'Resource usage of the busiest nodes' : 'Resource usage';
  return <UsageCharts isDown={isDown} title={title} usage={busiest.sort(([a], [b]) => a.localeCompare(b))} />;
}

const podContainers = ({ containers }: KubeObject) => containers as readonly Measured[];

export function PodUsage({ pod: { metadata, spec } }: { readonly pod: KubeObject }) {
  const { usage, isDown } = useUsage(
    `/apis/metrics.k8s.io/v1beta1/namespaces/${metadata.namespace}/pods/${metadata.name}`,
    podContainers,
  );
  const marksOf = (container: string, resource: string) => {
    const { requests, limits } =
      [...spec.containers, ...(spec.initContainers ?? [])].find(({ name }) => name === container)?.resources ?? {};
    return {
      ...(requests?.[resource] !== undefined && { request: amount(requests[resource]) }),
      ...(limits?.[resource] !== undefined && { limit: amount(limits[resource]) }),
    };
  };
  return <UsageCharts isDown={isDown} title="Resource usage" usage={[...usage]} marksOf={marksOf} />;
}

interface UsageChartsProps {
  readonly title: string;
  readonly isDown: boolean;
  readonly usage: readonly (readonly [name: string, points: readonly UsagePoint[]])[];
  readonly marksOf?: (name: string, resource: string) => Readonly<Record<string, number>>;
}

function UsageCharts({ title, isDown, usage, marksOf = () => ({}) }: UsageChartsProps) {
  if (isDown) return <p class="notice metrics">{noMetricsText}</p>;
  if (usage.length === 0) return null;
  return (
    <section>
      <header class="bar">
        <h2>{title}</h2>
        <SpanChoice />
      </header>
      <div class="usage">
        {usage.map(([name, points]) => (
          <div key={name}>
            <h3>{name}</h3>
            <Chart points={points} resource="cpu" marks={marksOf(name, 'cpu')} />
            <Chart points={points} resource="memory" marks={marksOf(name, 'memory')} />
          </div>
        ))}
      </div>
    </section>
  );
}
