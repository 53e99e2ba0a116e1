import { parseArgs } from 'node:util';
import { TestServer } from '@flotilla/apiserver/internal/testing/api-servers.js';
import { askPeer } from '@flotilla/apiserver/internal/testing/ask.js';
import { seededRandom } from '@flotilla/base';
import type { Comparison } from './comparison.js';
import { definitions } from './definitions/compare-definitions.js';
import { edits } from './edits/compare-random-edits.js';
import { objects } from './objects/compare-objects.js';
import { rules } from './rules/compare-rules.js';

/** `pnpm compare NAME --against URL`. This is the list to add a comparison to. */
const comparisons: Readonly<Record<string, Comparison>> = { objects, edits, definitions, rules };

const print = (line: string) => process.stdout.write(`${line}\n`);
const [name = '', ...args] = process.argv.slice(2);
const comparison = comparisons[name];
if (comparison === undefined || !args.some((arg) => arg.startsWith('--against'))) {
  print(usage());
  process.exit(1);
}

const text = { type: 'string' } as const;
const own = Object.keys(comparison.flags).map((flag) => [flag, text] as const);
const { values } = parseArgs({
  args,
  options: { against: text, token: text, ca: text, seed: text, cases: text, ...Object.fromEntries(own) },
});
const server = await TestServer.start();
const differences = await comparison.compare({
  servers: {
    ours: (path, request) => server.call(path, request),
    theirs: askPeer({ url: values.against ?? '', token: values.token, ca: values.ca }),
  },
  flags: values,
  random: seededRandom(Number(values.seed ?? 1)),
  name: `c${Date.now().toString(36)}`,
  cases: Number(values.cases ?? comparison.cases),
  print,
});
print(`\n${differences} differences`);
await server.close();
process.exitCode = differences === 0 ? 0 : 1;

function usage(): string {
  const line = (flag: string, says: string) => `  ${flag.padEnd(16)} ${says}`;
  const kinds = Object.entries(comparisons).map(([known, { what, flags, cases }]) =>
    [
      `\n${known}: ${what}`,
      ...Object.entries(flags).map(([flag, says]) => line(`--${flag}`, says)),
      line('--cases', `number of cases (default: ${cases})`),
    ].join('\n'),
  );
  return `usage: pnpm compare ${Object.keys(comparisons).join('|')} --against URL [options]

Sends the same random requests to Flotilla's API server and to kube-apiserver, and prints how the responses differ:
each kind of difference once, with the smallest request that reproduces it.

${line('--against URL', 'a kube-apiserver with disposable data and the ServiceAccount admission plugin disabled')}
${line('--token TOKEN', 'bearer token of an administrator of that server')}
${line('--ca FILE', 'CA certificate of that server; without it, the server is not verified')}
${line('--seed 1', 'the same seed generates the same requests')}
${kinds.join('\n')}`;
}
