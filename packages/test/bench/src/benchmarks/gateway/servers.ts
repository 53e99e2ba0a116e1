import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { kinds } from '@flotilla/api';
import { FakeCluster } from '@flotilla/client/testing';
import { output } from '@flotilla/e2e/harness/command.js';
import type { TestPair } from '@flotilla/process/testing';
import { eventually } from '@flotilla/testing';
import { managed } from '../../support/cleanup.js';
import { Daemon } from '../../support/daemon.js';

const backend = { host: '127.200.0.1', port: 8_000 } as const;
const port = 8_443;
/** The host that the load requests. */
export const site = 'site-0.example.com';

export interface Peer {
  readonly host: string;
  readonly port: number;
  readonly pids: readonly number[];
}

export const hasNginx = spawnSync('nginx', ['-v']).status === 0;

/** The backend of both proxies: nginx with a page of 200 bytes and one of 64 KiB. */
export async function startBackend(folder: string): Promise<void> {
  writeFileSync(join(folder, 'small'), 'x'.repeat(200));
  writeFileSync(join(folder, 'large'), 'x'.repeat(65_536));
  const server = `server { listen ${backend.host}:${backend.port} reuseport; root ${folder}; }`;
  await startNginx(folder, 'backend', server, backend.host, backend.port);
}

export async function startProxy(folder: string, { certFile, keyFile }: TestPair): Promise<Peer> {
  const host = '127.200.0.3';
  const upstream = `upstream pods { server ${backend.host}:${backend.port}; keepalive 64; }`;
  const tls = `listen ${host}:${port} ssl; ssl_certificate ${certFile}; ssl_certificate_key ${keyFile};`;
  const forward = 'location / { proxy_pass http://pods; proxy_http_version 1.1; proxy_set_header Connection ""; }';
  return { host, port, pids: await startNginx(folder, 'proxy', `${upstream} server { ${tls} ${forward} }`, host, port) };
}

interface GatewayOptions {
  readonly bundle: string;
  readonly host: string;
  /** Each has its own hostname. */
  readonly ingresses: number;
}

/** Starts `flotilla gateway` against an in-process API server. */
export async function startGateway(
  folder: string,
  { certFile, keyFile }: TestPair,
  { bundle, host, ingresses }: GatewayOptions,
): Promise<Peer> {
  const cluster = await managed(FakeCluster.start(), (started) => started.stop());
  const { storage } = cluster;
  storage.create(kinds.ingressClasses, '', { metadata: { name: 'flotilla' }, spec: { controller: 'flotilla.local/gateway' } });
  storage.create(kinds.services, 'default', { metadata: { name: 'web' }, spec: { ports: [{ port: 80 }] } });
  storage.create(kinds.endpointSlices, 'default', {
    metadata: { name: 'web', labels: { 'kubernetes.io/service-name': 'web' } },
    addressType: 'IPv4',
    ports: [{ name: '', port: backend.port }],
    endpoints: [{ addresses: [backend.host] }],
  });
  const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name: 'web', port: { number: 80 } } } }];
  for (let i = 0; i < ingresses; i++) {
    const rules = [{ host: site.replace('0', `${i}`), http: { paths } }];
    storage.create(kinds.ingresses, 'default', { metadata: { name: `web-${i}` }, spec: { ingressClassName: 'flotilla', rules } });
  }
  const kubeconfig = cluster.writeKubeconfig(mkdtempSync(join(folder, 'gateway-')));
  const flags = [`--kubeconfig=${kubeconfig}`, `--bind-address=${host}`, '--http-port=8080', `--https-port=${port}`];
  const tls = [`--tls-cert-file=${certFile}`, `--tls-private-key-file=${keyFile}`];
  const { pid } = new Daemon(process.execPath, [bundle, 'gateway', ...flags, ...tls]);
  await listening(host, port);
  // Release 0.4, as a baseline, crashes unless its first HTTP/1.1 client sends a server name, which h2load does not.
  await output('curl', [
    '-sk',
    '--http1.1',
    '--noproxy',
    '*',
    '--resolve',
    `${site}:${port}:${host}`,
    `https://${site}:${port}/`,
  ]);
  return { host, port, pids: [pid] };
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
  const { pid } = new Daemon('nginx', ['-e', join(own, 'error'), '-c', join(own, 'nginx.conf')]);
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
