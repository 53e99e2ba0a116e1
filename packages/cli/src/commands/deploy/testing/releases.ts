import type { KubernetesObject } from '@flotilla/api';
import { type Clock, silentLogger } from '@flotilla/base';
import { ApiClient, loadKubeconfig } from '@flotilla/client';
import { release, restart, rollBack, type SessionOptions } from '@flotilla/deploy';
import { systemClock, systemRandom } from '@flotilla/process';
import type { TestCluster } from '@flotilla/test-cluster';

export interface RunOptions extends Partial<Pick<SessionOptions, 'isDryRun' | 'timeoutMs' | 'signal'>> {
  readonly env?: Readonly<Record<string, string>>;
  /** The ServiceAccount to act as. */
  readonly account?: string;
  readonly clock?: Clock;
  onLine?(line: string): void;
  /** Called before each request. */
  onRequest?(method: string): void;
}

/** Releases into one namespace of a test cluster. The output of a release begins with `ok`, `failed` or `threw`. */
export class Releases {
  readonly #cluster: TestCluster;
  readonly namespace: string;

  constructor(cluster: TestCluster, namespace: string) {
    this.#cluster = cluster;
    this.namespace = namespace;
  }

  deploy(objects: readonly KubernetesObject[], options: RunOptions = {}): Promise<string> {
    const manifests = objects.map((object) => ({ object, source: 'app.yaml' }));
    const envSecrets =
      options.env === undefined ? [] : [{ name: 'app', source: '.env', values: new Map(Object.entries(options.env)) }];
    const images = { lines: [], unchecked: [], pin: (object: KubernetesObject) => object, load: async () => {}, dispose() {} };
    return this.#run(options, (session) => release({ ...session, manifests, envSecrets, planImages: async () => images }));
  }

  /** Runs the `--rollback` or `--restart` that an output suggests. */
  follow(output: string, options: RunOptions = {}): Promise<string> {
    const [, flag, list = ''] = /--(rollback|restart)=(\S+)/.exec(output) ?? [];
    return this.#run(options, (session) => (flag === 'restart' ? restart : rollBack)(session, list));
  }

  /** @param path such as `deployments/web` */
  request<T = KubernetesObject>(method: 'GET' | 'PATCH' | 'POST', path: string, body?: object): Promise<T> {
    const groups: Readonly<Record<string, string>> = {
      deployments: 'apps',
      statefulsets: 'apps',
      jobs: 'batch',
      leases: 'coordination.k8s.io',
    };
    const group = groups[path.replace(/[/?].*/, '')];
    return this.#cluster.request<T>(method, `${group ? `/apis/${group}` : '/api'}/v1/namespaces/${this.namespace}/${path}`, body);
  }

  async list(path: string): Promise<readonly KubernetesObject[]> {
    return (await this.request<{ items: KubernetesObject[] }>('GET', path)).items;
  }

  /** The UIDs of an application's pods that are not being deleted. */
  async pods(app: string): Promise<readonly (string | undefined)[]> {
    const pods = await this.list(`pods?labelSelector=app=${app}`);
    return pods.filter(({ metadata }) => metadata.deletionTimestamp === undefined).map(({ metadata }) => metadata.uid);
  }

  async #run(options: RunOptions, work: (session: SessionOptions) => Promise<boolean>): Promise<string> {
    const {
      isDryRun = false,
      timeoutMs = 120_000,
      signal = new AbortController().signal,
      clock = systemClock,
      account,
    } = options;
    const connection = await loadKubeconfig(this.#cluster.kubeconfigPath);
    const moreHeaders = (method: string) => {
      options.onRequest?.(method);
      return account === undefined ? {} : { 'impersonate-user': `system:serviceaccount:${this.namespace}:${account}` };
    };
    const client = new ApiClient({ connection, clock, random: systemRandom, log: silentLogger, moreHeaders });

    const lines: string[] = [];
    const print = (line: string) => {
      lines.push(line);
      options.onLine?.(line);
    };
    const command = (...words: readonly string[]) => `flotilla ${words.join(' ')}`;
    try {
      const { namespace } = this;
      const isOk = await work({ client, signal, timeoutMs, isDryRun, namespace, print, printError: print, command });
      return [isOk ? 'ok' : 'failed', ...lines].join('\n');
    } catch (error) {
      return ['threw', ...lines, String(error)].join('\n');
    } finally {
      await client.close();
    }
  }
}

export function manifest(apiVersion: string, kind: string, name: string, fields: object = {}): KubernetesObject {
  return { apiVersion, kind, metadata: { name }, ...fields };
}

export interface WorkloadOptions {
  /** The image's tag, and a label. */
  readonly version?: string;
  readonly spec?: object;
  readonly container?: object;
}

export function workload(
  kind: string,
  name: string,
  { version = 'v1', spec = {}, container = {} }: WorkloadOptions = {},
): KubernetesObject {
  const metadata = { labels: { app: name, version } };
  const containers = [{ name: 'main', image: `app:${version}`, readinessProbe: { tcpSocket: { port: 80 } }, ...container }];
  if (kind === 'Job') {
    const template = { metadata, spec: { restartPolicy: 'Never', containers } };
    return manifest('batch/v1', kind, name, { spec: { backoffLimit: 0, template, ...spec } });
  }
  const template = { metadata, spec: { terminationGracePeriodSeconds: 0, containers } };
  return manifest('apps/v1', kind, name, { spec: { selector: { matchLabels: { app: name } }, template, ...spec } });
}

export const secret = (stringData: object): KubernetesObject => manifest('v1', 'Secret', 'app', { stringData });
export const readsSecret = { envFrom: [{ secretRef: { name: 'app' } }] };
