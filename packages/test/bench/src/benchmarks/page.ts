import { loadavg } from 'node:os';
import { kinds } from '@flotilla/api';
import { findBrowser, startBrowser } from '@flotilla/e2e/harness/browser.js';
import { TestCluster } from '@flotilla/e2e/harness/cluster.js';
import { Command } from 'commander';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { median } from './measuring/statistics.js';

const podCount = 10_000;
const writers = 24;
const rounds = 5;
const frames = 200;
/** Simulates fast scrolling with a mouse wheel. */
const pixelsPerFrame = 300;

interface Round {
  readonly firstMs: number;
  readonly allMs: number;
  readonly firstCpuMs: number;
  readonly frameCpuMs: number;
}

export const benchPage: Command = new Command('page')
  .description('The dashboard in a browser without a cache: loading and scrolling a list of 10,000 pods')
  .action(benchList);

async function benchList(): Promise<void> {
  const executable = findBrowser();
  if (executable === undefined) throw new Error('Chromium is not installed');
  const cluster = await TestCluster.start({ hosts: 'namespaces', nodes: 1, controlPlanes: 1, bare: true, dashboard: true });
  let browser: Browser | undefined;
  try {
    await createPods(cluster);
    browser = await startBrowser(executable);
    const first = await browser.newContext();
    const page = await first.newPage();
    await page.goto(/^Page +(\S+)$/m.exec(cluster.upOutput)?.[1] ?? '');
    await page.getByRole('heading', { name: 'Overview' }).waitFor();
    const signedIn = await first.storageState();
    const { origin } = new URL(page.url());
    await first.close();
    const found: Round[] = [];
    for (let i = 0; i < rounds; i++) {
      const context = await browser.newContext({ storageState: signedIn, viewport: { width: 1280, height: 820 } });
      found.push(await measure(context, `${origin}/list/core/v1/pods`));
      await context.close();
    }
    const middle = (member: keyof Round) => median(found.map((round) => round[member])).toFixed(1);
    console.log(`medians of ${rounds} rounds, load average ${loadavg()[0]?.toFixed(0)}`);
    console.log(
      `first rows after ${middle('firstMs')} ms, ${middle('firstCpuMs')} ms of CPU in the page; all after ${middle('allMs')} ms`,
    );
    console.log(`scrolling takes ${middle('frameCpuMs')} ms of CPU a frame`);
  } finally {
    await browser?.close();
    await cluster.wipe();
  }
}

/** Creates pods that no scheduler handles, so they exist only as API objects. */
async function createPods(cluster: TestCluster): Promise<void> {
  const pods = (await cluster.client()).resource(kinds.pods);
  let next = 0;
  const write = async () => {
    while (next < podCount) {
      const name = `pod-${next++}`;
      const spec = { schedulerName: 'nobody', containers: [{ name: 'main', image: 'none' }] };
      await pods.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace: 'default' }, spec });
    }
  };
  await Promise.all(Array.from({ length: writers }, write));
}

async function measure(context: BrowserContext, url: string): Promise<Round> {
  const page = await context.newPage();
  const cpu = await cpuOf(context, page);
  const startMs = performance.now();
  await page.goto(url, { waitUntil: 'commit' });
  // Use a CSS selector, because a query by ARIA role would take as long as the rendering that is being measured.
  await page.locator('.rows td a').first().waitFor();
  const firstMs = performance.now() - startMs;
  const firstCpuMs = await cpu();
  await page.locator('.list .bar .quiet', { hasText: String(podCount) }).waitFor();
  const allMs = performance.now() - startMs;
  const beforeMs = await cpu();
  await page.evaluate(scroll);
  return { firstMs, allMs, firstCpuMs, frameCpuMs: ((await cpu()) - beforeMs) / frames };
}

/**
 * Returns a reader of the CPU time of the page's main thread, which excludes other load on the
 * machine.
 */
async function cpuOf(context: BrowserContext, page: Page): Promise<() => Promise<number>> {
  const session = await context.newCDPSession(page);
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  return async () => {
    const { metrics } = await session.send('Performance.getMetrics');
    return (metrics.find(({ name }) => name === 'TaskDuration')?.value ?? 0) * 1_000;
  };
}

/** A browser script that scrolls the list by one step per animation frame. */
const scroll = `new Promise((resolve) => {
  const box = document.querySelector('.rows');
  let left = ${frames};
  const step = () => {
    box.scrollTop += ${pixelsPerFrame};
    if (--left > 0) requestAnimationFrame(step);
    else resolve();
  };
  step();
})`;
