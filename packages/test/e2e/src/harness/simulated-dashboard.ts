// The real dashboard in Chromium, on `flotilla test-cluster`: a real API server and controllers, and a node without containers.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { KubernetesObject } from '@flotilla/api';
import { silentLogger } from '@flotilla/base';
import { ApiClient, loadKubeconfig } from '@flotilla/client';
import { createAdminToken } from '@flotilla/client/sign-in-link';
import { testClock, testRandom } from '@flotilla/client/testing';
import { afterAllFiles, eventually, feature, flotillaBundle, freePort, type Requirement } from '@flotilla/testing';
import type { Browser, Page } from 'playwright-core';
import { findBrowser, startBrowser } from './browser.ts';
import { BrowserUser } from './browser-user.ts';
import { desktop } from './dashboard.ts';

export const chromium: Requirement = feature('Chromium', findBrowser() !== undefined);

const manifests = join(import.meta.dirname, '../../../../addons/dashboard/manifests');

interface SimulatedDashboard {
  readonly url: string;
  /** The administrator's. */
  readonly kubeconfig: string;
  readonly client: ApiClient;
  readonly browser: Browser;
  /** Calls `apply`, `setPodFate`, `failNode` or `recoverNode` of the test cluster. */
  readonly call: (method: string, ...params: readonly unknown[]) => Promise<void>;
}

let shared: Promise<SimulatedDashboard> | undefined;

/** The files of one process share it. */
export function useSimulatedDashboard(): Promise<SimulatedDashboard> {
  shared ??= start();
  return shared;
}

function startFlotilla(...args: readonly string[]) {
  const child = spawn(process.execPath, [flotillaBundle, ...args], { stdio: ['pipe', 'pipe', 'inherit'] });
  const exit = once(child, 'exit');
  afterAllFiles(async () => {
    child.kill();
    await exit;
  });
  return child;
}

async function start(): Promise<SimulatedDashboard> {
  const cluster = startFlotilla('test-cluster', '--stdin', `--filename=${manifests}`);
  const lines = createInterface({ input: cluster.stdout })[Symbol.asyncIterator]();
  const nextLine = async () => JSON.parse((await lines.next()).value ?? '{"error":"the test cluster has exited"}');
  const browser = await startBrowser(findBrowser() ?? '');
  afterAllFiles(() => browser.close());

  const { kubeconfigPath: kubeconfig } = await nextLine();
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  startFlotilla('dashboard', `--kubeconfig=${kubeconfig}`, `--port=${port}`).stdout.resume();
  const connection = await loadKubeconfig(kubeconfig);
  const client = new ApiClient({ connection, clock: testClock, random: testRandom, log: silentLogger });
  afterAllFiles(() => client.close());
  await eventually('the dashboard responds', async () => (await fetch(`${url}/healthz`)).ok);

  const call = async (method: string, ...params: readonly unknown[]) => {
    cluster.stdin.write(`${JSON.stringify({ method, params })}\n`);
    const { error } = await nextLine();
    if (error !== undefined) throw new Error(error);
  };
  return { url, kubeconfig, client, browser, call };
}

/** An administrator with a new namespace and a browser profile of their own. `page.clock` sets and skips the browser's time. */
export class SimulatedVisitor extends BrowserUser {
  readonly dashboard: SimulatedDashboard;
  readonly namespace: string;

  private constructor(page: Page, dashboard: SimulatedDashboard, namespace: string) {
    super(page);
    this.dashboard = dashboard;
    this.namespace = namespace;
  }

  /** No page is loaded yet, so that a test can prepare its faults. */
  static async signedIn(namespace: string): Promise<SimulatedVisitor> {
    const dashboard = await useSimulatedDashboard();
    await dashboard.call('apply', [{ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } }]);
    const localStorage = [{ name: 'flotilla-token', value: await createAdminToken(dashboard.client) }];
    const storageState = { cookies: [], origins: [{ origin: dashboard.url, localStorage }] };
    const context = await dashboard.browser.newContext({ viewport: desktop, locale: 'en-GB', storageState });
    await context.clock.install();
    return new SimulatedVisitor(await context.newPage(), dashboard, namespace);
  }

  async open(path: string): Promise<void> {
    await this.page.goto(`${this.dashboard.url}${path}`);
  }

  /** Applies namespaced objects in the visitor's namespace, as another client would. */
  apply(...objects: readonly (KubernetesObject & Readonly<Record<string, unknown>>)[]): Promise<void> {
    const { namespace } = this;
    return this.dashboard.call(
      'apply',
      objects.map((object) => ({ ...object, metadata: { namespace, ...object.metadata } })),
    );
  }
}
