import { parseArgs } from 'node:util';
import type { Subject } from '../../servers/programs.js';
import { ServerUnderTest } from '../../servers/server-under-test.js';
import { processUsage } from '../measuring/process-usage.js';
import { type Figures, inTurns } from '../measuring/rounds.js';
import { mebibyte } from '../measuring/units.js';
import { fanOutMs } from './fan-out.js';
import { PodLoad } from './pod-load.js';

const usage = `usage: pnpm bench apiserver [--pods 5000] [--watchers 500,5000] [--seconds 3] [--rounds 3] [--stock]

One API server on three store members: requests, watch fan-out and restart. --stock also measures kube-apiserver on etcd.`;

export async function benchApiserver(args: readonly string[]): Promise<void> {
  const text = (value: string) => ({ type: 'string', default: value }) as const;
  const flag = { type: 'boolean' } as const;
  const options = {
    pods: text('5000'),
    watchers: text('500,5000'),
    seconds: text('3'),
    rounds: text('3'),
    stock: flag,
    help: flag,
  };
  const { values } = parseArgs({ args: [...args], options });
  if (values.help === true) return console.log(usage);
  const subjects: readonly Subject[] = values.stock === true ? ['flotilla', 'stock'] : ['flotilla'];
  await inTurns(subjects, Number(values.rounds), async (subject) => {
    const server = await ServerUnderTest.start({ subject });
    const watchers = values.watchers.split(',').map(Number);
    return measure(server, Number(values.pods), watchers, Number(values.seconds)).finally(() => server.wipe());
  });
}

async function measure(server: ServerUnderTest, pods: number, watchers: readonly number[], seconds: number): Promise<Figures> {
  const load = await PodLoad.prepare(server);
  const figures: Record<string, number> = { 'create, requests/s': (await load.create(pods)).perSecond };
  const names = await load.names();
  figures['patch, requests/s'] = (await load.patch(names)).perSecond;
  figures['GET, requests/s'] = (await load.get(names, seconds)).perSecond;
  figures['LIST, requests/s'] = (await load.list(seconds)).perSecond;
  for (const count of watchers) figures[`one event to ${count} watchers, ms`] = await fanOutMs(server, names[0]!, count);
  figures['RSS of the API server, MiB'] = processUsage(server.target.pids[0]!).rssBytes / mebibyte;
  await server.stop();
  figures['restart until ready, ms'] = await server.start();
  figures['delete after the restart, requests/s'] = (await load.delete(names)).perSecond;
  return figures;
}
