import type { Row } from './report.js';
import { median } from './statistics.js';

/** The values measured in one repetition of a benchmark, keyed by a name that includes the unit. */
export type Figures = Readonly<Record<string, number>>;

/**
 * Benchmarks several systems (`subjects`) alternately, and prints a Markdown table of medians and ranges.
 * With two systems, the last column is the ratio of the first one's median to the second one's.
 */
export async function inTurns<Name extends string>(
  subjects: readonly Name[],
  rounds: number,
  measure: (subject: Name) => Promise<Figures>,
  output?: 'json',
): Promise<void> {
  const results = subjects.map((): Figures[] => []);
  for (let round = 0; round < rounds; round++)
    for (const [index, subject] of subjects.entries()) results[index]?.push(await measure(subject));
  console.log(output === 'json' ? JSON.stringify(jsonRows(subjects, results), undefined, 2) : `\n${table(subjects, results)}\n`);
}

/**
 * Builds the JSON report: one row of medians per benchmarked system and metric. Result names have the form
 * `<metric>, <unit>`.
 */
function jsonRows(subjects: readonly string[], results: readonly (readonly Figures[])[]): Row[] {
  return subjects.flatMap((subject, index) => {
    const rounds = results[index] ?? [];
    const measures = new Map<string, Figures>();
    for (const name of Object.keys(rounds[0] ?? {})) {
      const [, measure = name, unit = name] = /^(.*), (.*)$/.exec(name) ?? [];
      measures.set(measure, { ...measures.get(measure), [unit]: median(rounds.map((figures) => figures[name] ?? Number.NaN)) });
    }
    return [...measures].map(([measure, figures]) => ({ measure, subject, figures }));
  });
}

/**
 * Formats medians and ranges as a Markdown table.
 * @param results for each benchmarked system, the values of each repetition
 */
export function table(subjects: readonly string[], results: readonly (readonly Figures[])[]): string {
  const header = ['Measure', ...subjects, ...(subjects.length === 2 ? ['Ratio'] : [])];
  const names = new Set(results.flat().flatMap((figures) => Object.keys(figures)));
  const rows = [...names].map((name) => {
    const columns = results.map((rounds) => rounds.map((figures) => figures[name] ?? Number.NaN));
    const [first = 0, second = 0] = columns.map(median);
    const ratio = Number.isFinite(first / second) ? (first / second).toFixed(2) : '–';
    return [name, ...columns.map(cell), ...(subjects.length === 2 ? [ratio] : [])];
  });
  return [header, header.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

function cell(values: readonly number[]): string {
  if (values.some(Number.isNaN)) return 'not measured';
  const shown = (value: number) =>
    value.toLocaleString('en-US', value < 100 ? { maximumSignificantDigits: 3 } : { maximumFractionDigits: 0 });
  const least = shown(Math.min(...values));
  const most = shown(Math.max(...values));
  return least === most ? least : `${shown(median(values))} (${least}–${most})`;
}
