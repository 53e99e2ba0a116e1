/** The owner's Docker, and the files of the two applications. */

import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { parseAllDocuments, stringify } from 'yaml';
import type { DockerEngine } from '../../harness/docker-engine.ts';
import { bridge } from '../../systemd/host.ts';
import type { TutorialCluster } from '../../systemd/tutorial-cluster.ts';
import { startEngine } from '../../systemd/workstation-docker.ts';
import type { Page } from './releases.ts';
import { shortTokenFile, shortTokenSeconds } from './time.ts';

/** How a release can be broken, and what the failure must then quote. */
export const faults = {
  'crashing build': /this build is broken/,
  'wrong Secret': /the key is wrong/,
  'failing migration': /relation "typo" does not exist/,
  'registry down': /\/site-web:\d+/,
} as const;
export type Fault = keyof typeof faults;

const licenseKey = 'license-1234';
const crash = 'echo "Error: this build is broken" >&2; exit 1';

/** Gives the workstation the engine, with the image of the tutorial's application as the base of all builds. */
export async function installDocker(cluster: TutorialCluster, engine: DockerEngine): Promise<void> {
  await startEngine(cluster, engine);
  await cluster.onWorkstation(`docker load -i image.tar; docker tag miniflux/miniflux:2.2.19 base:1
    docker rmi miniflux/miniflux:2.2.19 postgres:17`);
  for (const name of ['web', 'shop']) mkdirSync(join(cluster.clone, name));
}

function writePage({ version }: Page): string {
  return `echo "version=${version} THEME=$THEME NOTICE=$NOTICE" >/tmp/index.html`;
}

/** The build adds a page, a check of its key and a migration to the tutorial's application. */
async function buildSite(cluster: TutorialCluster, page: Page, fault: Fault | undefined): Promise<void> {
  const checkKey = `[ "$LICENSE" = ${licenseKey} ] || { echo "Error: the key is wrong" >&2; exit 1; }`;
  cluster.write('web/start', fault === 'crashing build' ? crash : `${checkKey}\n${writePage(page)}\nexec "$@"`);

  const table = fault === 'failing migration' ? 'typo' : 'migrations';
  const statements = `create table if not exists migrations (version int); insert into ${table} values (${page.version})`;
  cluster.write('web/migrate', `until pg_isready -d "$DATABASE_URL"; do sleep 1; done\npsql "$DATABASE_URL" -c '${statements}'`);

  const command = await cluster.onWorkstation("docker image inspect --format '{{json .Config.Cmd}}' base:1");
  cluster.write('web/Dockerfile', `FROM base:1\nCOPY start migrate /\nENTRYPOINT ["sh", "-e", "/start"]\nCMD ${command}`);
  await cluster.onWorkstation(`docker build --tag site-web:${page.version} web`);
}

/** Builds a version of the site, and edits the workstation's `site.yaml` for it. */
export async function prepareSite(cluster: TutorialCluster, page: Page, fault?: Fault): Promise<void> {
  if (fault !== 'registry down') await buildSite(cluster, page, fault);
  const image = `${fault === 'registry down' ? `${bridge.address}:5000/` : ''}site-web:${page.version}`;

  const objects = parseAllDocuments(readFileSync(join(cluster.clone, 'site.yaml'), 'utf8'))
    .map((document) => document.toJS())
    .filter(({ kind, metadata }) => !['Secret/web', 'Job/migrate'].includes(`${kind}/${metadata.name}`));
  const deployment = objects.find(({ kind }) => kind === 'Deployment') ?? assert.fail('site.yaml has no Deployment');
  const pod = deployment.spec.template.spec;
  const [web] = pod.containers;

  const envFrom = ['database', 'admin', 'web'].map((name) => ({ secretRef: { name } }));
  Object.assign(web, { image, envFrom, volumeMounts: [{ name: 'short', mountPath: dirname(shortTokenFile) }] });
  const token = { path: basename(shortTokenFile), expirationSeconds: shortTokenSeconds };
  pod.volumes = [{ name: 'short', projected: { sources: [{ serviceAccountToken: token }] } }];

  const stringData = { THEME: page.THEME, LICENSE: fault === 'wrong Secret' ? 'license-0000' : licenseKey };
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'web', namespace: 'site' }, stringData };
  const migrate = { name: 'migrate', image, command: ['sh', '-e', '/migrate'], envFrom, env: web.env };
  const spec = { template: { spec: { restartPolicy: 'Never', containers: [migrate] } } };
  const job = { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'migrate', namespace: 'site' }, spec };

  const all = objects.toSpliced(objects.indexOf(deployment), 0, secret, job);
  cluster.write('site.yaml', all.map((object) => stringify(object)).join('---\n'));
}

/** Writes a version of the Compose project `shop`, which `deploy` builds. */
export function prepareShop(cluster: TutorialCluster, page: Page, crashes: boolean): void {
  cluster.write('shop/start', crashes ? crash : `${writePage(page)}\ntrap exit TERM; httpd -f -p 8080 -h /tmp & wait`);
  cluster.write('shop/Dockerfile', 'FROM base:1\nCOPY start /\nCMD ["sh", "-e", "/start"]\n');
  const web = { build: '.', ports: ['8080:8080'], environment: { THEME: page.THEME } };
  cluster.write('shop/compose.yaml', stringify({ services: { web } }));
}
