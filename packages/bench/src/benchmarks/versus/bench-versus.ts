import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { checkout } from '@flotilla/e2e/harness/cluster.js';
import type { Subject } from '../../servers/programs.js';
import { type Figures, inTurns } from '../measuring/rounds.js';
import { measureCheckPerf } from './check-perf.js';
import { measureDeployment, measureIdle } from './control-plane.js';
import { measureFlood } from './flood.js';
import { measureRequests, measureScale } from './requests.js';
import { measureUp } from './up.js';

const scenarios = ['up', 'requests', 'deployment', 'check-perf', 'idle', 'scale', 'flood'] as const;

const usage = `usage: pnpm bench versus [options]
  --only NAME,…         of ${scenarios.join(', ')}
  --rounds 3            of which the median and the range are shown
  --baseline DIRECTORY  a built checkout of another version, to compare "up" with
  --no-stock            measure only Flotilla

Needs h2load, kubectl, etcd, etcdctl, kube-apiserver, kube-controller-manager and kube-scheduler on PATH, and an idle machine.`;

/** Flotilla and stock Kubernetes in turns, on fresh processes, with the same clients. */
export async function benchVersus(args: readonly string[]): Promise<void> {
  const [text, flag] = [{ type: 'string' }, { type: 'boolean' }] as const;
  const options = { only: text, rounds: text, baseline: text, 'no-stock': flag, help: flag };
  const { values } = parseArgs({ args: [...args], options });
  if (values.help === true) return console.log(usage);
  const names = values.only?.split(',') ?? scenarios;
  const rounds = Number(values.rounds ?? 3);
  const unknown = names.find((name) => !scenarios.some((known) => known === name));
  if (unknown !== undefined) throw new TypeError(`unknown scenario "${unknown}"\n${usage}`);
  if (!Number.isInteger(rounds) || rounds < 1) throw new TypeError('--rounds must be a positive integer');
  const subjects: readonly Subject[] = values['no-stock'] === true ? ['flotilla'] : ['flotilla', 'stock'];
  const both = (measure: (subject: Subject) => Promise<Figures>) => () => inTurns(subjects, rounds, measure);
  const { baseline } = values;
  const run: Record<(typeof scenarios)[number], () => Promise<void>> = {
    up: () =>
      inTurns(baseline === undefined ? ['flotilla'] : ['flotilla', 'baseline'], rounds, (name) =>
        measureUp(name === 'flotilla' ? checkout : resolve(baseline!)),
      ),
    requests: both(measureRequests),
    deployment: both(measureDeployment),
    'check-perf': both(measureCheckPerf),
    idle: both(measureIdle),
    scale: () => inTurns(['flotilla'], rounds, measureScale),
    flood: () => inTurns(['flotilla'], rounds, measureFlood),
  };
  for (const name of scenarios.filter((one) => names.includes(one))) {
    console.log(`## ${name}`);
    await run[name]();
  }
}
