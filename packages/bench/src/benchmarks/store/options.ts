import { parseArgs } from 'node:util';
import { etcdInstalled, type StoreProgram } from '@flotilla/e2e/harness/store-cluster.js';
import { type FaceName, faceNames } from './faces/face.js';

const scenarioNames = ['put', 'range', 'txn', 'fan-out', 'failover', 'memory'] as const;
export type ScenarioName = (typeof scenarioNames)[number];

export interface BenchOptions {
  readonly only: readonly ScenarioName[];
  /** Ours, and etcd where it is installed. */
  readonly programs: readonly StoreProgram[];
  readonly faces: readonly FaceName[];
  readonly clients: readonly number[];
  readonly connections: number;
  readonly valueBytes: readonly number[];
  readonly keys: number;
  readonly rounds: number;
  readonly seconds: number;
  readonly warmUpSeconds: number;
  /** And as many events. */
  readonly watchers: number;
  readonly memoryKeys: number;
  /** Wait for memory to settle before it is measured. */
  readonly settle: boolean;
  readonly tls: boolean;
  readonly json: boolean;
}

export const usage = `usage: pnpm bench store [options]
  --only put,range,…     scenarios: ${scenarioNames.join(', ')}
  --against etcd|none    also measure etcd, if installed (default), or only Flotilla's store
  --faces native,…       protocols: ${faceNames.join(', ')}
  --clients 1,64,512     concurrent closed-loop clients
  --conns 3              connections shared by the clients
  --values 256,1024      value sizes in bytes
  --seconds 3            duration of each measurement, after a 1 s warm-up
  --rounds 3             rounds; the median is reported
  --tls                  mutual TLS on all ports
  --quick                one short round of a few scenarios
  -o json                print JSON`;

/** @throws TypeError for an option that does not exist */
export function parseOptions(args: readonly string[]): BenchOptions {
  const text = { type: 'string' } as const;
  const flag = { type: 'boolean' } as const;
  const { values } = parseArgs({
    args: [...args],
    options: {
      ...{ only: text, against: text, faces: text, clients: text, conns: text, values: text, seconds: text, rounds: text },
      ...{ keys: text, tls: flag, quick: flag, output: { type: 'string', short: 'o' } },
    },
  });
  const quick = values.quick === true;
  const numbers = (given: string | undefined, otherwise: readonly number[]) => given?.split(',').map(Number) ?? otherwise;
  return {
    only: names(values.only, scenarioNames),
    programs: values.against !== 'none' && etcdInstalled() ? ['flotilla', 'etcd'] : ['flotilla'],
    faces: names(values.faces, faceNames),
    clients: numbers(values.clients, quick ? [1, 64] : [1, 64, 512]),
    connections: Number(values.conns ?? 3),
    valueBytes: numbers(values.values, quick ? [256] : [256, 1_024]),
    keys: Number(values.keys ?? 10_000),
    rounds: Number(values.rounds ?? (quick ? 1 : 3)),
    seconds: Number(values.seconds ?? (quick ? 0.5 : 3)),
    warmUpSeconds: quick ? 0.5 : 1,
    watchers: quick ? 50 : 1_000,
    memoryKeys: quick ? 1_000 : 100_000,
    settle: !quick,
    tls: values.tls === true,
    json: values.output === 'json',
  };
}

function names<T extends string>(given: string | undefined, known: readonly T[]): readonly T[] {
  if (given === undefined) return known;
  return given.split(',').map((name) => {
    const found = known.find((each) => each === name);
    if (found === undefined) throw new TypeError(`${name} is not one of ${known.join(', ')}`);
    return found;
  });
}
