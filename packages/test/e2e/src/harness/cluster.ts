import assert from 'node:assert/strict';
import { readFileSync, rmSync } from 'node:fs';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { kinds, resourceTypes } from '@flotilla/api';
import { type Clock, type Random, silentLogger } from '@flotilla/base';
import { ApiClient, loadKubeconfig } from '@flotilla/client';
import { eventually, printOnFailure } from '@flotilla/testing';
import { checkout } from './checkout.ts';
import { type CommandOptions, type CommandResult, output, run } from './command.ts';
import { writeCurlCredentials } from './curl-credentials.ts';
import { kubectlBinaries } from './kubectl.ts';
import { logTails } from './log-tails.ts';
import type { OrdinaryUser } from './ordinary-user.ts';
import { assertNoUnknownNames, unknownNames } from './state-names.ts';

/** The executable under test, as users run it. */
export const flotilla = fileURLToPath(new URL('../../../../../scripts/flotilla', import.meta.url));
export { checkout };

/** A line of `flotilla status -o json`. */
export interface ProcessStatus {
  readonly name: string;
  readonly component: string;
  readonly role: string;
  readonly pid: number;
  readonly healthy: boolean;
  readonly restarts: number;
  readonly rssBytes: number;
  readonly address: string;
}

export interface ClusterOptions {
  readonly nodes?: number;
  readonly controlPlanes?: number;
  readonly bare?: boolean;
  /** Starts the dashboard, an extra process that few tests need. */
  readonly dashboard?: boolean;
  /** Extra component flags, each as `component:flag`, such as `controller-manager:--node-monitor-grace-period=6s`. */
  readonly componentArgs?: readonly string[];
  /** Additional flags for `up`. */
  readonly upArgs?: readonly string[];
  /**
   * `namespaces` gives each host a Linux network namespace, and pods run container images. If omitted, hosts
   * are loopback addresses.
   */
  readonly hosts?: 'namespaces';
  /** The user who runs the cluster; defaults to the test's user. */
  readonly user?: OrdinaryUser;
}

const namespaceDeletionMs = 60_000;
const namespacePollMs = 200;

const clock: Clock = {
  monotonicMs: () => performance.now(),
  wallMs: () => Date.now(),
  after(delayMs, fn) {
    const timer = setTimeout(fn, delayMs);
    return () => clearTimeout(timer);
  },
};
const random: Random = { next: () => Math.random() };

/** Test-specific addresses and ports, to avoid conflicts with another cluster on this machine. */
interface Ranges {
  readonly octet: number;
  readonly apiPort: number;
}

/** A cluster of real processes, with its own state directory and loopback addresses. */
export class TestCluster {
  readonly stateDir: string;
  readonly kubeconfig: string;
  readonly apiUrl: string;
  /** What `up` printed. */
  readonly upOutput: string;
  readonly #ranges: Ranges;
  readonly #options: ClusterOptions;
  readonly #clients: ApiClient[] = [];
  #credentials: Promise<readonly string[]> | undefined;

  /** The Kubernetes namespace that this handle uses, if it came from `createNamespace` on a shared cluster. */
  readonly namespace: string | undefined;
  #stopPrinting = (): void => {};

  private constructor(stateDir: string, ranges: Ranges, options: ClusterOptions, upOutput: string, namespace?: string) {
    this.stateDir = stateDir;
    this.kubeconfig = join(stateDir, namespace === undefined ? 'kubeconfig' : `kubeconfig-${namespace}`);
    this.namespace = namespace;
    this.apiUrl = `https://127.0.0.1:${ranges.apiPort}`;
    this.upOutput = upOutput;
    this.#ranges = ranges;
    this.#options = options;
  }

  static async start(options: ClusterOptions = {}): Promise<TestCluster> {
    const stateDir = await mkdtemp(join(tmpdir(), 'flotilla-e2e-'));
    if (options.user !== undefined) await options.user.own(stateDir);
    const octet = 100 + Math.floor(Math.random() * 30) * 4; // the octet is even, so that it can start a /15 CIDR
    const ranges = { octet, apiPort: 16_000 + octet };
    const { code, stdout, stderr } = await runFlotilla(options.user, upArgs(stateDir, ranges, options));
    const cluster = new TestCluster(stateDir, ranges, options, stdout);
    if (code !== 0) {
      const logs = await cluster.#eventsAndLogs();
      const cleanup = await cluster.wipe().catch(String);
      throw new Error(`up exited with ${code}\n${stdout}${stderr}\n${logs}\n${cleanup ?? ''}`);
    }
    cluster.#stopPrinting = printOnFailure(() => cluster.#eventsAndLogs());
    return cluster;
  }

  /**
   * Creates a Kubernetes namespace.
   * @returns a handle to the same cluster whose kubeconfig selects that namespace, and whose `wipe` deletes
   * only that namespace
   */
  async createNamespace(name: string): Promise<TestCluster> {
    const view = new TestCluster(this.stateDir, this.#ranges, this.#options, this.upOutput, name);
    const config = readFileSync(this.kubeconfig, 'utf8').replace(/^( +)user: \S+$/m, `$&\n$1namespace: ${name}`);
    await writeFile(view.kubeconfig, config, { mode: 0o600 });
    const client = await view.client();
    await view.namespacesGone(`metadata.name=${name}`);
    await client.resource(kinds.namespaces).create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name }, spec: {} });
    await eventually(`namespace ${name} has its service account`, () =>
      client.resource(kinds.serviceAccounts).get('default', { namespace: name }),
    );
    return view;
  }

  /** Reruns `up` with the same state directory and flags, as after a crash or a reboot. */
  up(extra: readonly string[] = []): Promise<CommandResult> {
    return runFlotilla(this.#options.user, [...upArgs(this.stateDir, this.#ranges, this.#options), ...extra]);
  }

  /** The address of node n (from 1). */
  nodeAddress(n: number): string {
    return `127.${this.#ranges.octet}.${n}.1`;
  }

  flotilla(verb: string, ...args: readonly string[]): Promise<CommandResult> {
    return runFlotilla(this.#options.user, [...verb.split(' '), '--state-dir', this.stateDir, ...args]);
  }

  async processes(): Promise<readonly ProcessStatus[]> {
    const { stdout, stderr } = await this.flotilla('status', '-o', 'json');
    if (stdout === '') throw new Error(stderr);
    return (JSON.parse(stdout) as { processes: ProcessStatus[] }).processes;
  }

  async process(match: (process: ProcessStatus) => boolean): Promise<ProcessStatus> {
    const found = (await this.processes()).find(match);
    if (found === undefined) throw new Error('no process matches');
    return found;
  }

  /** The component's current leader; waits until there is one. */
  leader(component: string): Promise<ProcessStatus> {
    return eventually(`${component} has a leader`, () => this.process((p) => p.component === component && p.role === 'leader'));
  }

  allHealthy(): Promise<void> {
    return eventually(
      'every process is healthy',
      async () => {
        const sick = (await this.processes()).filter(({ healthy }) => !healthy);
        if (sick.length > 0) throw new Error(sick.map(({ name }) => name).join(', '));
      },
      90_000,
    ); // The timeout is long, because a process that has exited restarts after a backoff.
  }

  /**
   * Runs kubectl, which must succeed.
   * @returns standard output
   */
  kubectl(args: readonly string[], options: CommandOptions & { readonly binary?: string } = {}): Promise<string> {
    const binary = options.binary ?? kubectlBinaries().at(-1)!.path;
    return output(binary, args, { ...options, env: { KUBECONFIG: this.kubeconfig, ...options.env } });
  }

  /** The environment that `eval "$(flotilla env)"` sets. */
  async environment(): Promise<Record<string, string>> {
    const { stdout } = await this.flotilla('env');
    return Object.fromEntries([...stdout.matchAll(/^export (\w+)=(.*)$/gm)].map(([, name, value]) => [name!, value!]));
  }

  /** An admin API client that connects through the load balancer; closed with the cluster. */
  async client(): Promise<ApiClient> {
    const client = new ApiClient({ connection: await loadKubeconfig(this.kubeconfig), clock, random, log: silentLogger });
    this.#clients.push(client);
    return client;
  }

  /**
   * `curl` with the administrator's certificate.
   * @returns code and body
   */
  async curl(path: string, ...args: readonly string[]): Promise<{ readonly code: number; readonly body: string }> {
    const pki = await this.curlCredentials();
    const text = await output('curl', ['-sS', ...pki, '-w', '\n%{http_code}', ...args, `${this.apiUrl}${path}`]);
    const cut = text.lastIndexOf('\n');
    return { code: Number(text.slice(cut + 1)), body: text.slice(0, cut) };
  }

  /**
   * The curl flags for the cluster's CA and the admin client certificate. Their files are written only once,
   * because a running curl may be reading them.
   */
  curlCredentials(): Promise<readonly string[]> {
    this.#credentials ??= writeCurlCredentials(this.kubeconfig, join(this.stateDir, 'curl'));
    return this.#credentials;
  }

  /** The tails of all log files, for failure messages. */
  logTails(lines = 5): string {
    return logTails(join(this.stateDir, 'logs'), lines);
  }

  async #eventsAndLogs(): Promise<string> {
    const args = ['get', 'events', '-A', '--sort-by=.lastTimestamp', `--kubeconfig=${this.kubeconfig}`];
    const events = await run('kubectl', args, { timeoutMs: 10_000 }).then(
      ({ stdout, stderr }) => stdout + stderr,
      (error: unknown) => `failed to list events: ${error}`,
    );
    return [...events.split('\n').slice(-30), this.logTails()].join('\n');
  }

  /**
   * Deletes a namespace and waits until its contents cannot affect other tests. The empty namespace remains for several
   * seconds more; `namespacesGone` waits for that.
   */
  async deleteNamespace(namespace: string): Promise<void> {
    const client = await this.client();
    const namespaces = client.resource(resourceTypes.namespaces);
    await namespaces.delete(namespace);
    const isEmptied = async (): Promise<boolean> => {
      const { items } = await namespaces.list({ fieldSelector: `metadata.name=${namespace}` });
      // The namespace controller adds conditions after it has requested the deletion of every object.
      if (items.some(({ status }) => status?.conditions === undefined)) return false;
      return (await client.resource(kinds.pods).list({ namespace })).items.length === 0;
    };
    await eventually(`namespace ${namespace} is emptied`, isEmptied, namespaceDeletionMs, namespacePollMs);
  }

  /** Waits until no namespace matches. */
  async namespacesGone(fieldSelector: string): Promise<void> {
    const namespaces = (await this.client()).resource(kinds.namespaces);
    const areGone = async (): Promise<void> => assert.deepEqual((await namespaces.list({ fieldSelector })).items, []);
    await eventually(`no namespace has ${fieldSelector}`, areGone, namespaceDeletionMs, namespacePollMs);
  }

  /** Stops the cluster and deletes its directory. On a handle from `createNamespace`, deletes only that namespace. */
  async wipe(): Promise<void> {
    const closeClients = () => Promise.all(this.#clients.map((client) => client.close()));
    if (this.namespace !== undefined) return this.deleteNamespace(this.namespace).finally(closeClients);
    this.#stopPrinting();
    await closeClients();
    // Tests keep their own files at the top of the directory, and in the kubelets' directories.
    const unknown = unknownNames(this.stateDir).filter((name) => name.includes('/') && !name.startsWith('data/kubelet'));
    const { code, stderr } = await this.flotilla('down', '--wipe', '--force');
    if (code !== 0) {
      rmSync(this.stateDir, { recursive: true, force: true });
      throw new Error(`down exited with ${code}: ${stderr}`);
    }
    assertNoUnknownNames(unknown);
  }
}

function runFlotilla(user: OrdinaryUser | undefined, args: readonly string[]): Promise<CommandResult> {
  const [program = '', ...leading] = user === undefined ? [flotilla] : user.command(flotilla);
  return run(program, [...leading, ...args], { timeoutMs: 150_000 });
}

function upArgs(stateDir: string, { octet, apiPort }: Ranges, options: ClusterOptions): string[] {
  return [
    'up',
    `--state-dir=${stateDir}`,
    `--nodes=${options.nodes ?? 3}`,
    `--control-planes=${options.controlPlanes ?? 3}`,
    `--api-port=${apiPort}`,
    `--stats-port=${apiPort + 1_000}`,
    options.dashboard === true ? `--dashboard-port=${apiPort + 2_000}` : '--no-dashboard',
    ...(options.hosts === 'namespaces'
      ? ['--hosts=namespaces', `--outside-cidr=127.${octet}.0.0/15`]
      : [
          `--cluster-cidr=127.${octet}.0.0/16`,
          `--control-plane-cidr=127.${octet + 1}.0.0/16`,
          `--service-cluster-ip-range=127.${octet + 2}.0.0/16`,
        ]),
    ...(options.bare === true ? ['--bare'] : []),
    ...(options.upArgs ?? []),
    ...(options.componentArgs ?? []).map((arg) => `--component-arg=${arg}`),
  ];
}
