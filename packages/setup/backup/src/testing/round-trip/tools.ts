import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { silentLogger } from '@flotilla/base';
import { ApiClient, type ConnectionConfig, loadKubeconfig } from '@flotilla/client';
import { systemClock, systemRandom } from '@flotilla/process';
import { flotillaBundle } from '@flotilla/testing';

/** The pods of other Jobs keep running. */
export const jobExitCodes: Readonly<Record<string, number>> = { helm: 0, 'client-side': 1 };

/** A `flotilla test-cluster`, and the real Helm and kubectl to deploy to it. */
export class Tools {
  readonly directory = mkdtempSync(join(tmpdir(), 'flotilla-round-trip-'));
  readonly #child = spawn(process.execPath, [flotillaBundle, 'test-cluster', '--stdin'], { stdio: ['pipe', 'pipe', 'inherit'] });
  readonly #exit = once(this.#child, 'exit');
  readonly #clients: ApiClient[] = [];
  #kubeconfig = '';
  #connection: ConnectionConfig | undefined;

  async start(): Promise<void> {
    const { value = '' } = await createInterface(this.#child.stdout)[Symbol.asyncIterator]().next();
    this.#kubeconfig = JSON.parse(value).kubeconfigPath;
    for (const [name, exitCode] of Object.entries(jobExitCodes)) {
      const params = [{ labels: { 'job-name': name } }, { exitCode }];
      this.#child.stdin.write(`${JSON.stringify({ method: 'setPodFate', params })}\n`);
    }
    this.#connection = await loadKubeconfig(this.#kubeconfig);
  }

  get kubeconfig(): string {
    return this.#kubeconfig;
  }

  async stop(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.close()));
    this.#child.stdin.end();
    await this.#exit;
    rmSync(this.directory, { recursive: true });
  }

  client(): ApiClient {
    const client = new ApiClient({ connection: this.#connection!, clock: systemClock, random: systemRandom, log: silentLogger });
    this.#clients.push(client);
    return client;
  }

  async run(program: 'helm' | 'kubectl', args: readonly string[], input = ''): Promise<void> {
    const env = { ...process.env, KUBECONFIG: this.#kubeconfig, HOME: this.directory };
    const running = promisify(execFile)(program, args, { env });
    running.child.stdin?.on('error', () => {}).end(input); // It may exit without reading.
    await running;
  }

  apply(items: readonly object[], ...flags: readonly string[]): Promise<void> {
    return this.run(
      'kubectl',
      ['apply', '--validate=false', ...flags, '-f', '-'],
      JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
    );
  }

  /** Installs or upgrades the release `helm`. */
  release(namespace: string, objects: readonly object[]): Promise<void> {
    const chart = join(this.directory, `chart-${namespace}`);
    mkdirSync(join(chart, 'templates'), { recursive: true });
    writeFileSync(join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: shop\nversion: 1.0.0\n');
    writeFileSync(join(chart, 'templates/all.yaml'), objects.map((object) => JSON.stringify(object, null, 1)).join('\n---\n'));
    return this.run('helm', ['upgrade', '--install', 'helm', chart, '-n', namespace, '--disable-openapi-validation']);
  }
}
