import { chmodSync } from 'node:fs';
import { TestAuthority } from '@flotilla/process/testing';
import type { Command } from 'commander';
import { roundsOption } from '../../options.ts';
import { temporaryDirectory } from '../../support/cleanup.ts';
import { benchmark } from '../harness/benchmark.ts';
import { baselineOption, bundlesOf } from '../harness/builds.ts';
import { successfulLoad } from '../harness/h2load.ts';
import { processUsage } from '../harness/process-usage.ts';
import type { Report } from '../harness/report.ts';
import { type Figures, inTurns } from '../harness/rounds.ts';
import { mebibyte } from '../harness/units.ts';
import { loadPage, publishPage } from './page-load.ts';
import { type Peer, site, startBackend, startBareProxy, startGateway, startNginxProxy, startTraefik } from './servers.ts';

const loads = [
  ['200 bytes over HTTP/1.1', '/small', { connections: 64 }],
  ['200 bytes over HTTP/2', '/small', { connections: 8, streams: 8 }],
  ['64 KiB over HTTP/2', '/medium', { connections: 4, streams: 4 }],
  ['8 MiB over HTTP/2', '/large', { connections: 2, streams: 1 }],
] as const;

export const benchGateway: Command = benchmark('gateway', compare)
  .description(
    '"flotilla gateway" beside Traefik, nginx and a bare proxy on Node.js, as HTTPS proxies in front of the same nginx',
  )
  .option('--targets-only', 'measure only what has a target, and omit the table for 1,000 Ingresses')
  .addOption(baselineOption())
  .addOption(roundsOption());

interface Flags {
  readonly targetsOnly?: boolean;
  readonly baseline?: string;
  readonly rounds: number;
}

/** V8 keeps optimizing for some tens of thousands of requests. */
const warmUpRounds = 2;

async function compare({ targetsOnly, baseline, rounds }: Flags, report: Report): Promise<void> {
  const folder = temporaryDirectory();
  chmodSync(folder, 0o755); // nginx's workers run as another user
  const authority = new TestAuthority();
  const certificate = authority.issue({ commonName: 'gateway', hosts: [site] });
  await startBackend(folder);
  const gateways = async (ingresses: number, subnet: string): Promise<Record<string, Peer>> => {
    const peers: Record<string, Peer> = {};
    for (const [index, [name, bundle]] of Object.entries(bundlesOf(baseline)).entries())
      peers[name] = await startGateway(folder, certificate, { bundle, ingresses, host: `${subnet}.${index + 1}` });
    return peers;
  };
  const addTable = async (
    title: string,
    peers: Readonly<Record<string, Peer>>,
    measure: (peer: Peer) => Promise<Figures>,
    times = 1,
  ) => {
    report.startSection(title);
    await inTurns(Object.values(peers), times * warmUpRounds, measure);
    await report.addTable(peers, times * rounds, measure);
  };
  const page = publishPage(folder);
  const own = await gateways(1, '127.200.1');
  const Traefik = await startTraefik(folder, certificate);
  const bare = await startBareProxy(certificate);

  // Separate tables keep the pauses short. In a long one, a gateway shrinks its heap, and has to warm up again.
  await addTable('A page of 1.5 MB at 10 Mbit/s', { ...own, Traefik }, (peer) => loadPage(peer, page));
  // These rounds are short, and the difference is small, so there are more of them.
  await addTable('Beside a bare proxy', { ...own, bare }, (peer) => applyLoads(peer, loads.slice(0, 1)), 3);
  await addTable('One Ingress', { ...own, Traefik }, applyLoads);
  if (targetsOnly === true) return;

  const many = await gateways(1_000, '127.200.2');
  await addTable('1,000 Ingresses', { ...many, nginx: await startNginxProxy(folder, certificate) }, applyLoads);
}

async function applyLoads({ host, port, pids }: Peer, chosen: readonly (typeof loads)[number][] = loads): Promise<Figures> {
  const figures: Record<string, number> = {};
  for (const [name, path, concurrency] of chosen) {
    const load = { urls: [`https://${host}:${port}${path}`], headers: { ':authority': site }, ...concurrency, pids };
    const { perSecond, cpuUs } = await successfulLoad({ ...load, until: { seconds: 2 } });
    figures[`${name}, requests/s`] = perSecond;
    figures[`${name}, CPU µs`] = cpuUs;
  }
  return { ...figures, 'RSS, MiB': Math.max(...pids.map((pid) => processUsage(pid).rssBytes)) / mebibyte };
}
