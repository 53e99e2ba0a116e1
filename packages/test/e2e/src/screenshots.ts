import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { eventually } from '@flotilla/testing';
import { findBrowser, startBrowser } from './harness/browser.ts';
import { TestCluster } from './harness/cluster.ts';
import { output } from './harness/command.ts';
import { loadToolsImage, serveHttp, toolsImage } from './harness/tools-image.ts';

const folder = fileURLToPath(new URL('../../../docs/images/', import.meta.url));

/** `pnpm screenshots`: regenerates the README's screenshot, from a cluster with three applications, of which one has a problem. */
const executable = findBrowser();
if (executable === undefined) {
  console.error('Chromium is not installed; install it, and try again');
  process.exit(1);
}
mkdirSync(folder, { recursive: true });
const cluster = await TestCluster.start({ hosts: 'namespaces', nodes: 3, bare: true, dashboard: true });
const browser = await startBrowser(executable);

async function release(name: string, replicas: number): Promise<void> {
  const labels = { app: 'web' };
  const container = {
    name: 'web',
    image: toolsImage,
    command: ['sh', '-c', serveHttp],
    envFrom: [{ secretRef: { name: 'database' } }],
    readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 },
  };
  const template = { metadata: { labels }, spec: { terminationGracePeriodSeconds: 1, containers: [container] } };
  const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name: 'web', port: { number: 80 } } } }];
  const metadata = { name: 'web', namespace: name };
  const items = [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name } },
    { apiVersion: 'v1', kind: 'Secret', metadata: { ...metadata, name: 'database' }, stringData: { PASSWORD: 'example' } },
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: { replicas, selector: { matchLabels: labels }, template } },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: labels, ports: [{ port: 80, targetPort: 8080 }] } },
    {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'Ingress',
      metadata,
      spec: { rules: [{ host: `${name}.localhost`, http: { paths } }] },
    },
  ];
  const file = join(cluster.stateDir, `${name}.json`);
  writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  const { code, stdout, stderr } = await cluster.flotilla('deploy', '-f', file, '--app', name);
  if (code !== 0) throw new Error(`the release of ${name} failed: ${stdout}${stderr}`);
  await output('curl', ['-s', '--noproxy', '*', '-H', `host: ${name}.localhost`, 'http://127.0.0.1:30081/?[1-20]']);
}

try {
  await loadToolsImage(cluster);
  for (const [name, replicas] of Object.entries({ blog: 2, wiki: 1, shop: 2 })) await release(name, replicas);
  await cluster.kubectl(['delete', 'secret', 'database', '-n', 'shop']);
  await cluster.kubectl(['delete', 'pods', '--all', '-n', 'shop']);

  const page = await browser.newPage({ viewport: { width: 1360, height: 860 }, deviceScaleFactor: 1 });
  await page.goto(/^Dashboard +(\S+)$/m.exec(cluster.upOutput)?.[1] ?? '');
  const measured = page.getByRole('row', { name: /Healthy.*MiB.*%/ });
  await eventually('memory and requests are measured', async () => (await measured.count()) === 2, 120_000);
  await page.getByRole('heading', { name: /does not exist/ }).waitFor();
  await page.getByRole('button', { name: /Raft leader/ }).waitFor();
  await page.getByLabel('CPU requested').first().waitFor();
  await page.screenshot({ path: `${folder}overview.png` });
} finally {
  await browser.close();
  await cluster.wipe();
}
