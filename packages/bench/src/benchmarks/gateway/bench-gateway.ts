import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TestAuthority } from '@flotilla/process/testing';
import type { LoadResult } from '../measuring/load-result.js';
import { Report } from '../measuring/report.js';
import { runGenerator } from '../measuring/run-generator.js';
import { median } from '../measuring/statistics.js';
import { mebibyte } from '../measuring/units.js';
import type { GatewayLoad } from './generator.js';
import { hasNginx, startBackend, startGateway, startProxy } from './servers.js';

const generator = new URL('./generator.js', import.meta.url);
const rounds = 3;
const durationMs = 3_000;

/** `flotilla gateway` and nginx as a proxy, in turns, over HTTPS, before the same nginx. @param args `--json` for machines */
export async function benchGateway(args: readonly string[]): Promise<void> {
  if (!hasNginx) throw new Error('nginx is needed: it is the pod behind the gateway, and its peer');
  const report = new Report(args.includes('--json'));
  const folder = mkdtempSync(join(tmpdir(), 'flotilla-bench-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  chmodSync(folder, 0o755); // nginx's workers are somebody else
  const authority = new TestAuthority();
  const certificate = authority.issue({ commonName: 'gateway', hosts: ['127.200.0.2', '127.200.0.3'] });
  await startBackend(folder);
  const peers = [await startGateway(folder, certificate), await startProxy(folder, certificate)];
  for (const [measure, path, connections] of [
    ['200 bytes, 64 connections', '/small', 64],
    ['200 bytes, 1 connection', '/small', 1],
    ['64 KiB, 16 connections', '/large', 16],
  ] as const) {
    const results = new Map(peers.map(({ name }) => [name, [] as LoadResult[]]));
    for (let round = 0; round < rounds; round++)
      for (const { name, host, port, pids } of peers) {
        const load: GatewayLoad = { host, port, pids, path, connections, durationMs, ca: authority.pair.cert };
        results.get(name)?.push(await runGenerator<LoadResult>(generator, load));
      }
    for (const [subject, all] of results) {
      const middle = (figure: (result: LoadResult) => number) => median(all.map(figure));
      report.add({
        ...{ measure, subject },
        figures: {
          'requests/s': Math.round(middle(({ perSecond }) => perSecond)),
          'p50 ms': middle(({ p50Ms }) => p50Ms),
          'p99 ms': middle(({ p99Ms }) => p99Ms),
          failed: middle(({ failures }) => failures),
          'server µs/request': middle(({ serverCpuUs }) => serverCpuUs),
          'server MiB': Math.round(middle(({ rssBytes }) => rssBytes) / mebibyte),
        },
      });
    }
  }
  report.end();
  process.exit(0); // ends what was started
}
