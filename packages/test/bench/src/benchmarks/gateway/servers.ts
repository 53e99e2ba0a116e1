import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { kinds } from '@flotilla/api';
import { FakeCluster } from '@flotilla/client/testing';
import { output } from '@flotilla/e2e/harness/command.ts';
import type { TestPair } from '@flotilla/process/testing';
import { mallocSettings, nodeFlags } from '@flotilla/supervisor';
import { eventually } from '@flotilla/testing';
import { requiredProgram } from '../../servers/programs.ts';
import { managed } from '../../support/cleanup.ts';
import { Daemon } from '../../support/daemon.ts';
import { mebibyte } from '../harness/units.ts';

export interface Pod {
  readonly host: string;
  readonly port: number;
  readonly isHttp2?: boolean;
}

const backend: Pod = { host: '127.200.0.1', port: 8_000 };
const port = 8_443;
/** The host that the load requests. */
export const site = 'site-0.example.com';

export interface Peer {
  readonly host: string;
  readonly port: number;
  readonly pids: readonly number[];
}

/** The backend of all proxies: nginx with files of 200 bytes, 64 KiB and 8 MiB. */
export async function startBackend(folder: string): Promise<void> {
  writeFileSync(join(folder, 'small'), 'x'.repeat(200));
  writeFileSync(join(folder, 'medium'), 'x'.repeat(65_536));
  writeFileSync(join(folder, 'large'), 'x'.repeat(8 * mebibyte));
  const types = 'types { text/javascript js; text/css css; }';
  const server = `server { listen ${backend.host}:${backend.port} reuseport; sendfile on; root ${folder}; ${types} }`;
  await startNginx(folder, 'backend', server, backend.host, backend.port);
}

export async function startNginxProxy(
  folder: string,
  { certFile, keyFile }: TestPair,
  host = '127.200.0.3',
  pod: Pod = backend,
): Promise<Peer> {
  const upstream = `upstream pods { server ${pod.host}:${pod.port}; keepalive 64; }`;
  const tls = `listen ${host}:${port} ssl http2; ssl_certificate ${certFile}; ssl_certificate_key ${keyFile};`;
  const http1 = 'proxy_pass http://pods; proxy_http_version 1.1; proxy_set_header Connection "";';
  const forward = `location / { client_max_body_size 0; ${pod.isHttp2 ? 'grpc_pass grpc://pods;' : http1} }`;
  return { host, port, pids: await startNginx(folder, 'proxy', `${upstream} server { ${tls} ${forward} }`, host, port) };
}

export async function startTraefik(folder: string, { certFile, keyFile }: TestPair): Promise<Peer> {
  const host = '127.200.0.4';
  const routes = join(folder, 'traefik-routes.yaml');
  const http = {
    routers: { site: { rule: `Host(\`${site}\`)`, service: 'pods', tls: {} } },
    services: { pods: { loadBalancer: { servers: [{ url: `http://${backend.host}:${backend.port}` }] } } },
  };
  writeFileSync(routes, JSON.stringify({ http, tls: { stores: { default: { defaultCertificate: { certFile, keyFile } } } } }));
  const { pid } = new Daemon(requiredProgram('traefik'), [
    '--global.checkNewVersion=false',
    `--entryPoints.https.address=${host}:${port}`,
    `--providers.file.filename=${routes}`,
  ]);
  await servingSite(host);
  return { host, port, pids: [pid] };
}

/** Starts `bare-proxy.ts`, with the gateway's flags and allocator settings. */
export async function startBareProxy({ certFile, keyFile }: TestPair): Promise<Peer> {
  const host = '127.200.0.5';
  const program = [join(import.meta.dirname, 'bare-proxy.ts'), host, `${port}`, certFile, keyFile];
  const args = [...nodeFlags('gateway'), ...program, `http://${backend.host}:${backend.port}`];
  const { pid } = new Daemon(process.execPath, args, { env: mallocSettings });
  await servingSite(host);
  return { host, port, pids: [pid] };
}

interface GatewayOptions {
  readonly bundle: string;
  readonly host: string;
  /** Each has its own hostname. */
  readonly ingresses: number;
  readonly pod?: Pod;
}

/** Starts `flotilla gateway` as the supervisor does, against an in-process API server. */
export async function startGateway(
  folder: string,
  { certFile, keyFile }: TestPair,
  { bundle, host, ingresses, pod = backend }: GatewayOptions,
): Promise<Peer> {
  const cluster = await managed(FakeCluster.start(), (started) => started.stop());
  const { storage } = cluster;
  storage.create(kinds.ingressClasses, '', { metadata: { name: 'flotilla' }, spec: { controller: 'flotilla.local/gateway' } });
  const protocol = pod.isHttp2 && { appProtocol: 'kubernetes.io/h2c' };
  storage.create(kinds.services, 'default', { metadata: { name: 'web' }, spec: { ports: [{ port: 80, ...protocol }] } });
  storage.create(kinds.endpointSlices, 'default', {
    metadata: { name: 'web', labels: { 'kubernetes.io/service-name': 'web' } },
    addressType: 'IPv4',
    ports: [{ name: '', port: pod.port, ...protocol }],
    endpoints: [{ addresses: [pod.host], nodeName: 'node' }], // with a node, the gateway monitors it as it does a pod
  });
  const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name: 'web', port: { number: 80 } } } }];
  for (let i = 0; i < ingresses; i++) {
    const rules = [{ host: site.replace('0', `${i}`), http: { paths } }];
    storage.create(kinds.ingresses, 'default', { metadata: { name: `web-${i}` }, spec: { ingressClassName: 'flotilla', rules } });
  }
  const kubeconfig = cluster.writeKubeconfig(mkdtempSync(join(folder, 'gateway-')));
  const flags = [`--kubeconfig=${kubeconfig}`, `--bind-address=${host}`, '--http-port=8080', `--https-port=${port}`];
  const tls = [`--tls-cert-file=${certFile}`, `--tls-private-key-file=${keyFile}`];
  const args = [...nodeFlags('gateway'), bundle, 'gateway', '--log-level=warn', ...flags, ...tls];
  const { pid } = new Daemon(process.execPath, args, { env: mallocSettings });
  await servingSite(host);
  return { host, port, pids: [pid] };
}

async function servingSite(host: string): Promise<void> {
  const args = ['-skf', '--http1.1', '--noproxy', '*', '--resolve', `${site}:${port}:${host}`, `https://${site}:${port}/small`];
  await listening(host, port);
  await eventually(`${host} serves the site`, () => output('curl', args));
}

/** @returns the PIDs of the nginx workers */
async function startNginx(folder: string, name: string, http: string, host: string, at: number): Promise<readonly number[]> {
  const own = join(folder, name);
  mkdirSync(own);
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${own}/${kind};`).join(' ');
  const events = 'events { worker_connections 1024; }';
  const quiet = `access_log off; keepalive_requests 1000000000; ${paths}`;
  writeFileSync(
    join(own, 'nginx.conf'),
    `daemon off; worker_processes 2; pid ${own}/pid; error_log ${own}/error; ${events} http { ${quiet} ${http} }`,
  );
  const { pid } = new Daemon(requiredProgram('nginx'), ['-e', join(own, 'error'), '-c', join(own, 'nginx.conf')]);
  await listening(host, at);
  const workers = () => readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim().split(' ').map(Number);
  await eventually('nginx has started its workers', () => workers().length === 2);
  return workers();
}

function listening(host: string, at: number): Promise<void> {
  return eventually(
    `${host}:${at} accepts`,
    () =>
      new Promise((resolve, reject) => {
        const socket = connect(at, host, () => {
          socket.destroy();
          resolve();
        });
        socket.once('error', reject);
      }),
  );
}
