import { signal } from '@preact/signals';
import { useState } from 'preact/hooks';
import { axisTop, bytesText, coresText, linePath } from './usage-values.ts';

/** Usage at one time, in cores and bytes. */
export interface UsagePoint {
  readonly atMs: number;
  readonly cpu: number;
  readonly memory: number;
}

const spans = { 'Last hour': 3_600_000, 'Last day': 24 * 3_600_000 } as const;
/** The time range of all charts. */
const span = signal<keyof typeof spans>('Last hour');
/** The plot area; labels are drawn around it. */
const size = { width: 260, height: 80 } as const;
const margin = { left: 58, top: 8, right: 8, bottom: 20 } as const;
/** A request or limit beyond this multiple of the peak is only named, because its line would flatten the curve. */
const markFactorMax = 4;

export function SpanChoice() {
  return (
    <select
      aria-label="Time range"
      value={span.value}
      onChange={(event) => {
        span.value = event.currentTarget.value === 'Last day' ? 'Last day' : 'Last hour';
      }}
    >
      {Object.keys(spans).map((name) => (
        <option key={name}>{name}</option>
      ))}
    </select>
  );
}

interface ChartProps {
  readonly points: readonly UsagePoint[];
  readonly resource: 'cpu' | 'memory';
  /** Horizontal lines, by label: `request`, `limit`. */
  readonly marks?: Readonly<Record<string, number>>;
}

export function Chart({ points, resource, marks = {} }: ChartProps) {
  const [hoverMs, setHoverMs] = useState<number>();
  const [label, text] = resource === 'cpu' ? ['CPU', coresText] : ['Memory', bytesText];
  const last = points.at(-1);
  if (last === undefined) return null;

  const shown = points.filter(({ atMs }) => atMs >= last.atMs - spans[span.value]);
  const fromMs = Math.min(shown[0]?.atMs ?? last.atMs, last.atMs - 120_000);
  const peak = Math.max(...shown.map((point) => point[resource]));
  const top = axisTop(Math.max(peak, ...Object.values(marks).filter((value) => value <= markFactorMax * peak)), resource);
  const drawn = Object.entries(marks).filter(([, value]) => value <= top);
  const x = (atMs: number) => (size.width * (atMs - fromMs)) / (last.atMs - fromMs);
  const y = (value: number) => size.height * (1 - value / top);

  const distance = ({ atMs }: UsagePoint) => Math.abs(atMs - (hoverMs ?? last.atMs));
  const current = shown.reduce((best, point) => (distance(point) < distance(best) ? point : best), last);
  const fullWidth = margin.left + size.width + margin.right;
  const hover = (event: PointerEvent) => {
    const box = (event.currentTarget as Element).getBoundingClientRect(); // The cast is safe: the target is the `<svg>`.
    const offset = ((event.clientX - box.left) / box.width) * fullWidth - margin.left;
    setHoverMs(fromMs + (offset / size.width) * (last.atMs - fromMs));
  };

  return (
    <figure class="chart">
      <figcaption>
        {label} <b>{text(current[resource])}</b>
        {hoverMs !== undefined && ` at ${new Date(current.atMs).toLocaleTimeString()}`}
        {Object.entries(marks).map(([name, value]) => (
          <span key={name} class={name}>{`${name} ${text(value)}`}</span>
        ))}
      </figcaption>
      <svg
        viewBox={`${-margin.left} ${-margin.top} ${fullWidth} ${margin.top + size.height + margin.bottom}`}
        role="img"
        aria-label={`${label}, ${span.value.toLowerCase()}: peak ${text(peak)}`}
        onPointerMove={hover}
        onPointerLeave={() => setHoverMs(undefined)}
      >
        {[0, top / 2, top].map((value) => (
          <g key={value}>
            <line class="grid" x2={size.width} y1={y(value)} y2={y(value)} />
            <text x={-6} y={y(value) + 4} text-anchor="end">
              {text(value)}
            </text>
          </g>
        ))}
        {(['start', 'middle', 'end'] as const).map((anchor, index) => (
          <text key={anchor} x={(size.width * index) / 2} y={size.height + 16} text-anchor={anchor}>
            {new Date(fromMs + ((last.atMs - fromMs) * index) / 2).toLocaleTimeString([], { hour: '2-digit', minute: '2-digit' })}
          </text>
        ))}
        {drawn.map(([name, value]) => (
          <line key={name} class={name} x2={size.width} y1={y(value)} y2={y(value)} />
        ))}
        <path
          d={linePath(
            shown.map((point) => [point.atMs, x(point.atMs), y(point[resource])]),
            spans[span.value] / 24,
          )}
        />
        <circle cx={x(current.atMs)} cy={y(current[resource])} r={3} />
      </svg>
    </figure>
  );
}
