import { parseArgs } from 'node:util';

export interface BenchOptions {
  /** The program; ours is measured alone where it is not installed. */
  readonly coredns: string;
  readonly services: number;
  readonly rounds: number;
  readonly seconds: number;
  readonly json: boolean;
}

export const usage = `usage: pnpm bench dns [options]
  --coredns coredns   CoreDNS binary to compare with, if installed
  --services 1000     Services, queried round-robin
  --seconds 3         duration of each measurement, after a 1 s warm-up
  --rounds 3          rounds; the median is reported
  --quick             a short run of every scenario
  -o json             print JSON`;

/** @throws TypeError for an option that does not exist */
export function parseOptions(args: readonly string[]): BenchOptions {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({
    args: [...args],
    options: {
      ...{ coredns: text, services: text, seconds: text, rounds: text },
      ...{ quick: { type: 'boolean' }, output: { type: 'string', short: 'o' } },
    },
  });
  const quick = values.quick === true;
  return {
    coredns: values.coredns ?? 'coredns',
    services: Number(values.services ?? (quick ? 50 : 1_000)),
    seconds: Number(values.seconds ?? (quick ? 0.5 : 3)),
    rounds: Number(values.rounds ?? (quick ? 1 : 3)),
    json: values.output === 'json',
  };
}
