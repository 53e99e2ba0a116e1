import { afterAllFiles, feature, type Requirement } from '@flotilla/testing';
import type { Browser, Page } from 'playwright-core';
import { findBrowser, startBrowser } from './browser.ts';
import { BrowserUser } from './browser-user.ts';
import { TestCluster } from './cluster.ts';
import { recentKubectl } from './requirements.ts';
import { sharedCluster } from './shared-cluster.ts';
import { loadToolsImage, toolsImage } from './tools-image.ts';

export const desktop = { width: 1280, height: 820 };
export const phone = { width: 375, height: 720 };
export const dashboardRequirements: readonly Requirement[] = [
  sharedCluster,
  recentKubectl,
  feature('Chromium', findBrowser() !== undefined),
];

let shared: Promise<{ readonly cluster: TestCluster; readonly browser: Browser }> | undefined;

/** The one-node cluster and the browser of the test files with `process=dashboard`. */
export function useDashboardCluster(): NonNullable<typeof shared> {
  shared ??= (async () => {
    const cluster = await TestCluster.start({ hosts: 'namespaces', controlPlanes: 1, nodes: 1, bare: true, dashboard: true });
    afterAllFiles(() => cluster.wipe());
    await loadToolsImage(cluster);
    const browser = await startBrowser(findBrowser() ?? '');
    afterAllFiles(() => browser.close());
    return { cluster, browser };
  })();
  return shared;
}

/** A person at the dashboard, with a browser profile of their own. */
export class Visitor extends BrowserUser {
  /** Its kubeconfig selects the visitor's namespace. */
  readonly cluster: TestCluster;

  private constructor(cluster: TestCluster, page: Page) {
    super(page);
    this.cluster = cluster;
  }

  /** The administrator, with a new namespace. */
  static async signedIn(namespace: string): Promise<Visitor> {
    const { cluster } = await useDashboardCluster();
    const visitor = await Visitor.stranger(await cluster.createNamespace(namespace));
    await visitor.page.goto(await visitor.newLink());
    await visitor.button('Sign out').waitFor();
    return visitor;
  }

  /** Someone who is not signed in. Their time zone is not UTC. */
  static async stranger(cluster: TestCluster): Promise<Visitor> {
    const { browser } = await useDashboardCluster();
    const context = await browser.newContext({ viewport: desktop, timezoneId: 'Asia/Kolkata', locale: 'en-GB' });
    return new Visitor(cluster, await context.newPage());
  }

  async newLink(): Promise<string> {
    return /http\S+/.exec((await this.cluster.flotilla('sign-in')).stdout)?.[0] ?? '';
  }

  async open(path: string): Promise<void> {
    await this.page.goto(new URL(path, /^Dashboard +(\S+)$/m.exec(this.cluster.upOutput)?.[1]).href);
  }

  /** Starts a pod with one container for each shell script. */
  runPod(name: string, scripts: Readonly<Record<string, string>>, metadata: object = {}): Promise<string> {
    const containers = Object.entries(scripts).map(([name, script]) => ({
      name,
      image: toolsImage,
      command: ['sh', '-c', script],
    }));
    const pod = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, ...metadata },
      spec: { terminationGracePeriodSeconds: 0, containers },
    };
    return this.cluster.kubectl(['create', '-f', '-'], { stdin: JSON.stringify(pod) });
  }
}
