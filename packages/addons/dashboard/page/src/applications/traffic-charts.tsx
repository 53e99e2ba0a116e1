import type { Minute, Release, TrafficSummary } from '../../../src/applications/report-types.ts';
import { spread, timeRange } from './chart-layout.ts';

const minuteMs = 60_000;
/** The plot area; labels are drawn around it. */
const size = { width: 260, height: 80 } as const;
const margin = { left: 50, top: 24, right: 16, bottom: 20 } as const;
const labelCharacterWidth = 7;
/** The last bound that gateways measure. */
const slowestSeconds = 10;

const secondsText = (seconds: number) => (seconds < 1 ? `${Number((seconds * 1_000).toFixed(1))} ms` : `${seconds} s`);
const boundText = (seconds: number | null) =>
  seconds === null ? `over ${secondsText(slowestSeconds)}` : `within ${secondsText(seconds)}`;
const countText = (count: number) => count.toLocaleString();
const clockText = (atMs: number) => new Date(atMs).toLocaleTimeString([], { hour: '2-digit', minute: '2-digit' });

interface Timeline {
  readonly releases: readonly Release[];
  readonly nowMs: number;
}

export function TrafficCharts({ traffic: { total, minutes }, ...timeline }: Timeline & { readonly traffic: TrafficSummary }) {
  const percent = (100 * total.errors) / total.requests;
  const share = percent < 0.1 ? 'under 0.1' : Number(percent.toFixed(1));
  return (
    <div class="usage">
      <Bars
        title="Requests"
        summary={countText(total.requests)}
        unit="Bars: per minute"
        minutes={minutes}
        {...timeline}
        valueOf={({ requests }) => requests}
        textOf={countText}
      />
      <Bars
        title="Server errors"
        summary={total.errors === 0 ? '0' : `${countText(total.errors)} (${share} %)`}
        unit="Bars: per minute"
        minutes={minutes}
        {...timeline}
        valueOf={({ errors }) => errors}
        textOf={countText}
        isWrong
      />
      <Bars
        title="Latency"
        summary={`half ${boundText(total.medianSeconds)}, 95 % ${boundText(total.p95Seconds)}`}
        unit="Bars: 95th percentile, rounded up"
        minutes={minutes}
        {...timeline}
        valueOf={({ p95Seconds }) => p95Seconds ?? 2 * slowestSeconds}
        textOf={(seconds) => (seconds > slowestSeconds ? `> ${slowestSeconds} s` : secondsText(seconds))}
      />
    </div>
  );
}

interface BarsProps extends Timeline {
  readonly title: string;
  readonly summary: string;
  readonly unit: string;
  readonly minutes: readonly Minute[];
  readonly valueOf: (minute: Minute) => number;
  readonly textOf: (value: number) => string;
  readonly isWrong?: boolean;
}

/** One bar for each minute since the first request of the last hour, and a line for each release. */
function Bars({ title, summary, unit, minutes, releases, nowMs, valueOf: read, textOf, isWrong }: BarsProps) {
  const { fromMs, toMs } = timeRange(minutes[0]?.atMs ?? nowMs, nowMs);
  const x = (atMs: number) => (size.width * (atMs - fromMs)) / (toMs - fromMs);
  const peak = Math.max(0, ...minutes.map(read));
  const heightOf = (minute: Minute) => (read(minute) === 0 ? 0 : Math.max(1, (size.height * read(minute)) / peak));

  const marks = releases
    .map(({ number, time }) => ({ number, at: Math.min(size.width, x(Date.parse(time))) }))
    .filter(({ at }) => at >= 0)
    .sort((a, b) => a.at - b.at || a.number - b.number);
  const labelWidth = labelCharacterWidth * `#${releases[0]?.number}`.length + 4;
  const labelXs = spread(
    marks.map(({ at }) => at),
    Math.min(labelWidth, (size.width + margin.left) / marks.length),
    size.width,
  );
  const box = [-margin.left, -margin.top, margin.left + size.width + margin.right, margin.top + size.height + margin.bottom];
  return (
    <figure class="chart">
      <figcaption>
        {title} <b>{summary}</b>
        <div class="quiet">{unit}</div>
      </figcaption>
      <svg viewBox={box.join(' ')} role="img" aria-label={`${title}. ${unit}. Peak: ${textOf(peak)}`}>
        {(peak === 0 ? [0] : [0, peak]).map((value) => (
          <g key={value} transform={`translate(0 ${value === 0 ? size.height : 0})`}>
            <line class="grid" x2={size.width} />
            <text x={-6} y={4} text-anchor="end">
              {value === 0 ? 0 : textOf(value)}
            </text>
          </g>
        ))}
        {(['start', 'middle', 'end'] as const).map((anchor, index) => (
          <text key={anchor} x={(size.width * index) / 2} y={size.height + 16} text-anchor={anchor}>
            {clockText(fromMs + ((toMs - fromMs) * index) / 2)}
          </text>
        ))}
        {minutes.map((minute) => (
          <rect
            key={minute.atMs}
            class={isWrong ? 'wrong' : ''}
            x={x(minute.atMs)}
            y={size.height - heightOf(minute)}
            width={x(fromMs + minuteMs) - 1}
            height={heightOf(minute)}
          >
            <title>{`${clockText(minute.atMs)}: ${textOf(read(minute))}`}</title>
          </rect>
        ))}
        {marks.map(({ number, at }, index) => (
          <g key={number}>
            <polyline class="released" points={`${labelXs[index]},-10 ${at},0 ${at},${size.height}`} />
            <text x={labelXs[index]} y={-13} text-anchor="middle">{`#${number}`}</text>
          </g>
        ))}
      </svg>
    </figure>
  );
}
