import { chmodSync } from 'node:fs';
import { TestAuthority } from '@flotilla/process/testing';
import type { Command } from 'commander';
import { roundsOption } from '../../options.js';
import { temporaryDirectory } from '../../support/cleanup.js';
import { benchmark } from '../harness/benchmark.js';
import { baselineOption, bundlesOf } from '../harness/builds.js';
import { successfulLoad } from '../harness/h2load.js';
import { processUsage } from '../harness/process-usage.js';
import type { Report } from '../harness/report.js';
import { mebibyte } from '../harness/units.js';
import { hasNginx, type Peer, site, startBackend, startGateway, startProxy } from './servers.js';

const loads = [
  ['200 bytes, 64 connections', '/small', 64],
  ['200 bytes, 1 connection', '/small', 1],
  ['64 KiB, 16 connections', '/large', 16],
] as const;

export const benchGateway: Command = benchmark('gateway', compare)
  .description('"flotilla gateway" with 1 and 1,000 Ingresses, and nginx, as HTTPS proxies, in turns, in front of the same nginx')
  .addOption(baselineOption())
  .addOption(roundsOption());

async function compare(
  { baseline, rounds }: { readonly baseline?: string; readonly rounds: number },
  report: Report,
): Promise<void> {
  if (!hasNginx) throw new Error('nginx is not installed; it is both the backend and the peer');
  const folder = temporaryDirectory();
  chmodSync(folder, 0o755); // nginx's workers run as another user
  const authority = new TestAuthority();
  const certificate = authority.issue({ commonName: 'gateway', hosts: [site] });
  await startBackend(folder);
  const peers = new Map<string, Peer>();
  for (const [name, bundle] of Object.entries(bundlesOf(baseline))) {
    for (const [suffix, ingresses] of [
      ['', 1],
      [', 1,000 Ingresses', 1_000],
    ] as const)
      peers.set(
        `${name}${suffix}`,
        await startGateway(folder, certificate, { bundle, ingresses, host: `127.200.1.${peers.size + 1}` }),
      );
  }
  peers.set('nginx', await startProxy(folder, certificate));
  await report.addTable(Object.fromEntries(peers), rounds, async ({ host, port, pids }) => {
    const figures: Record<string, number> = {};
    for (const [measure, path, connections] of loads) {
      const load = { urls: [`https://${host}:${port}${path}`], headers: { ':authority': site }, connections, pids };
      await successfulLoad({ ...load, until: { seconds: 1 } }); // warm-up
      const { perSecond, cpuUs } = await successfulLoad({ ...load, until: { seconds: 2 } });
      Object.assign(figures, { [`${measure}, requests/s`]: perSecond, [`${measure}, CPU µs`]: cpuUs });
    }
    return { ...figures, 'RSS, MiB': Math.max(...pids.map((pid) => processUsage(pid).rssBytes)) / mebibyte };
  });
}
