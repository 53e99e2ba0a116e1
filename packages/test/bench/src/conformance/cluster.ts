import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, openSync, readFileSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ConfigError } from '@flotilla/base';
import { serveEmptyDns, serveMirror } from './loopback-servers.js';
import { substitutedRegistry } from './pack-images.js';
import type { Plan } from './results.js';

const checkout = fileURLToPath(new URL('../../../../..', import.meta.url));
/**
 * The conformance run's home directory. It is in the sandbox's private `/var/lib`, which is on disk and is
 * deleted with the sandbox.
 */
const home = '/var/lib/conformance';
const state = join(home, 'state');

/** How a program reaches the cluster. */
export interface ClusterAccess {
  /** The arguments of nsenter for the network that connects the nodes. */
  readonly network: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

/** Starts a cluster with `flotilla up`. It runs until the sandboxed machine ends. */
export async function startCluster(plan: Plan, results: string): Promise<ClusterAccess> {
  usePrivateTmp([checkout, process.execPath, plan.suite, plan.images, results]);
  await serveEmptyDns(53);
  const { port } = (await serveMirror(plan.images)).address() as AddressInfo;
  const registries = join(home, 'registries.json');
  writeFileSync(registries, JSON.stringify({ [substitutedRegistry]: { mirrors: [`http://127.0.0.1:${port}`] } }));
  mkdirSync(state, { mode: 0o700 });
  mkdirSync(join(results, 'cluster'), { recursive: true });
  symlinkSync(join(results, 'cluster'), join(state, 'logs'));

  // Use a minimal environment, so that the caller's proxy variables and KUBECONFIG affect neither the cluster
  // nor the e2e suite.
  const env = { PATH: `${join(plan.suite, 'bin')}:${process.env['PATH']}`, HOME: home };
  const log = join(results, 'up.log');
  const flotilla = async (...args: string[]) => {
    const output = openSync(log, 'a');
    const child = spawn(join(checkout, 'scripts/flotilla'), args, {
      env: { ...env, FLOTILLA_STATE_DIR: state },
      stdio: ['ignore', output, output],
    });
    const [code] = await once(child, 'exit');
    if (code !== 0) throw new ConfigError(`"flotilla ${args.join(' ')}" failed:\n${readFileSync(log, 'utf8')}`);
  };
  await flotilla('image', 'load', plan.images);
  const size = [`--control-planes=${plan.controlPlanes}`, `--nodes=${plan.nodes}`];
  if (plan.isDualStack)
    size.push('--cluster-cidr=10.244.0.0/16,fd00:244::/56', '--service-cluster-ip-range=10.96.0.0/16,fd00:96::/112');
  await flotilla('up', ...size, '--hosts=namespaces', '--bare', '--no-dashboard', `--registries=${registries}`);

  const initPid = Number.parseInt(readFileSync(join(state, 'hosts/init'), 'utf8'), 10);
  const access = { network: [`--target=${initPid}`, '--net'], env: { ...env, KUBECONFIG: writeInnerKubeconfig() } };
  if (plan.snapshots !== undefined) {
    const output = openSync(join(results, 'cluster/snapshot-controller.log'), 'a');
    const { controller, crds } = plan.snapshots;
    execFileSync('nsenter', [...access.network, 'kubectl', 'create', '--validate=false', '-f', crds], { env: access.env });
    spawn('nsenter', [...access.network, controller, `--kubeconfig=${access.env.KUBECONFIG}`], {
      env,
      stdio: ['ignore', output, output],
    });
  }
  return access;
}

/**
 * Mounts a private directory over `/tmp`, because e2e specs write there through hostPath volumes. The paths
 * in `kept` stay visible.
 */
function usePrivateTmp(kept: readonly string[]): void {
  const tmp = join(home, 'tmp');
  execFileSync('install', ['-d', '-m', '1777', tmp]);
  const entries = kept.flatMap((path) => [path, realpathSync(path)]).flatMap((path) => /^\/tmp\/([^/]+)/.exec(path)?.[1] ?? []);
  for (const name of new Set(entries)) {
    mkdirSync(join(tmp, name));
    execFileSync('mount', ['--bind', join('/tmp', name), join(tmp, name)]);
  }
  execFileSync('mount', ['--rbind', tmp, '/tmp']);
}

/** The administrator's kubeconfig, with the load balancer's address in the cluster's network. */
function writeInnerKubeconfig(): string {
  const { cluster } = JSON.parse(readFileSync(join(state, 'cluster.json'), 'utf8')) as {
    cluster: { adminUrl: string; apiHost: string; apiPort: number };
  };
  const path = join(home, 'kubeconfig');
  const text = readFileSync(join(state, 'kubeconfig'), 'utf8');
  writeFileSync(path, text.replace(cluster.adminUrl, `https://${cluster.apiHost}:${cluster.apiPort}`), { mode: 0o600 });
  return path;
}
