import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { shellWords } from '@flotilla/base';
import { type Pebble, startPebble } from '@flotilla/process/testing';
import { eventually, feature, findProgram, program, type Requirement } from '@flotilla/testing';
import { parse } from 'yaml';
import { checkout } from '../harness/checkout.ts';
import { output } from '../harness/command.ts';
import { docsBlock } from '../harness/readme.ts';
import { startS3 } from '../harness/s3-server.ts';
import { buildRelease, releasedClone } from './artifacts.ts';
import { addCloudVm } from './cloud-vm.ts';
import { Fleet, systemdHosts } from './fleet.ts';
import { bridge, type SystemdHost, slowMs } from './host.ts';

export const tutorialHosts: readonly Requirement[] = [
  ...systemdHosts,
  feature('PostgreSQL', () => existsSync('/usr/lib/postgresql')),
  program('busybox', 'curl', 'dpkg-scanpackages', 'pebble', 'weed'),
];

export const tutorialPage = 'packages/docs/setup/production.md';
const alertsPort = 9093;
export const alertsUrl: string = `http://${bridge.address}:${alertsPort}/api/v2/alerts`;

/** The tutorial's table of ports. The rules are on the bridge, because a VM cannot see its provider's firewall. */
const providerFirewall = `table bridge provider { chain between { type filter hook forward priority 0
  ether type arp accept; tcp flags & (syn | ack) != syn accept; ip daddr ${bridge.network}.14 tcp dport 8333 accept
  tcp dport { 80, 443, 2379, 2380, 6443 } accept; udp dport 51820 accept; udp sport 51820 accept; drop; }; }`;

export function pathOf(name: string): string {
  return findProgram(name) ?? assert.fail(`${name} is not installed`);
}

/** Repeats a command until its output matches. */
export function prints(command: () => Promise<string>, pattern: RegExp): Promise<void> {
  return eventually(`the output matches ${pattern}`, async () => assert.match(await command(), pattern), 300_000, 3_000);
}

interface OutsideServices {
  readonly pebble: Pebble;
  readonly s3: Awaited<ReturnType<typeof startS3>>;
  readonly s3Host: SystemdHost;
}

interface TutorialOptions {
  /** The commit of an earlier release to start from, instead of this checkout. */
  readonly release?: string | undefined;
  readonly dataDiskMebibytes?: number;
  /** The lifetime of the site's certificates. */
  readonly certificateSeconds?: number;
}

/** What the reader of the production tutorial has: a workstation, which is this machine, three VMs, and outside services. */
export class TutorialCluster {
  readonly fleet: Fleet;
  /** The reader's clone on the workstation. */
  readonly clone: string = mkdtempSync(join(tmpdir(), 'workstation-'));
  /** The path and body of each request to the receiver of alerts. */
  readonly alerts: string[] = [];
  /** The same requests with their times. Unlike `alerts`, tests do not clear it. */
  readonly alertLog: { readonly request: string; readonly atMs: number }[] = [];
  /** The cluster's machines, in the order of the cluster file. The owner works on the first. */
  vms: readonly SystemdHost[] = [];
  /** Whether the site's data has moved to the replicated database. */
  isReplicated = false;
  #services: OutsideServices | undefined;
  #vmCount = 0;
  readonly #options: TutorialOptions;
  readonly #alertReceiver = createServer(async (request, response) => {
    const text = `${request.url} ${await readText(request).catch(String)}`;
    this.alerts.push(text);
    this.alertLog.push({ request: text, atMs: Date.now() });
    response.end();
  });

  constructor(options: TutorialOptions = {}) {
    this.#options = options;
    this.fleet = new Fleet(options.dataDiskMebibytes);
  }

  /** Boots empty VMs, one with firewalld and one with ufw. `TutorialSteps` makes a cluster of them. */
  async start(): Promise<void> {
    await this.fleet.start();
    await output('nft', [providerFirewall]);
    this.vms = [await this.addVm('rhel'), await this.addVm('ubuntu'), await this.addVm('debian')];
    await this.#startServices();
    await this.#prepareWorkstation();
  }

  async end(): Promise<void> {
    this.#services?.pebble.stop();
    this.#alertReceiver.close().closeAllConnections();
    await this.fleet.end();
    rmSync(this.clone, { recursive: true, force: true });
  }

  get services(): OutsideServices {
    return this.#services ?? assert.fail('the outside services have not started');
  }

  vm(index: number): SystemdHost {
    return this.vms.at(index) ?? assert.fail(`the cluster has only ${this.vms.length} machines`);
  }

  /** Boots an empty VM with the next free name. */
  addVm(distribution: Parameters<typeof addCloudVm>[2]): Promise<SystemdHost> {
    return addCloudVm(this.fleet, `vm${++this.#vmCount}`, distribution);
  }

  /** Writes an executable file in the clone. */
  write(name: string, text: string): void {
    writeFileSync(join(this.clone, name), text, { mode: 0o755 });
  }

  /** Puts a release in the clone, as `git pull` and `scripts/pnpm dist` do. The default is this checkout. */
  async pullRelease(release?: string): Promise<void> {
    const source = release === undefined ? checkout : await releasedClone(release);
    for (const name of ['scripts', 'packages', 'dist']) rmSync(join(this.clone, name), { recursive: true, force: true });
    for (const name of ['scripts', 'packages']) symlinkSync(join(source, name), join(this.clone, name));

    // The release gets this machine's Node.js, because the test cannot download the official one.
    if (release === undefined) await buildRelease(dirname(dirname(process.execPath)), join(this.clone, 'dist'));
    else cpSync(join(source, 'dist'), join(this.clone, 'dist'), { recursive: true });
  }

  get workstationEnvironment(): Readonly<Record<string, string>> {
    return { PATH: `${this.clone}/bin:${process.env['PATH']}`, CURL_HOME: this.clone };
  }

  onWorkstation(script: string, stdin = ''): Promise<string> {
    return output('bash', ['-ec', script], { cwd: this.clone, env: this.workstationEnvironment, stdin, timeoutMs: slowMs });
  }

  /** Runs `create cluster`, opens the firewalls as it advises, and repeats it if they have stopped it. */
  async create(command: string): Promise<void> {
    const create = () => this.onWorkstation(`${command.trim()} 2>&1`).catch(String);
    const printed = await create();
    const entered = await this.followFirewallAdvice(printed);

    const success = /^The cluster site is up\.$/m;
    const wasBlocked = entered.length > 0 && !success.test(printed);
    assert.match(wasBlocked ? await create() : printed, success);
  }

  /** Runs commands in the root shell that the tutorial opens. The braces keep a command from reading the later ones as its input. */
  inRootShell(script: string, vm: SystemdHost = this.vm(0)): Promise<string> {
    const login = docsBlock(tutorialPage, 'ssh root@').replace('203.0.113.11', vm.address).trim();
    // With a command, the output lacks the message of the day.
    return this.onWorkstation(`${login} bash --login`, `set -e; {\n${script}\n}`);
  }

  /** Fills in a command's placeholders for the backup repository and its credentials. */
  withS3(script: string): string {
    const { environment, repository } = this.services.s3;
    return script.replace(/AWS_ACCESS.*…/, environment.join(' ')).replace(/s3:\S+/g, repository);
  }

  /** Runs a statement in the site's database. */
  sql(statement: string): Promise<string> {
    const pod = this.isReplicated ? 'pg-dump-0' : 'db-0';
    return this.inRootShell(`kubectl -n site exec ${pod} -- ${shellWords('psql', '-Atc', statement)}`);
  }

  /** Waits until a visitor gets the site over HTTPS at an address. */
  isServedAt(address: string, host = 'site.example.com'): Promise<void> {
    return prints(() => this.onWorkstation(`curl -sS -m 10 --connect-to '::${address}:' https://${host}/healthcheck`), /^OK$/m);
  }

  /**
   * Pastes the commands that open the hosts' firewalls.
   * @returns the lines that the owner has entered
   */
  async followFirewallAdvice(printed: string): Promise<readonly string[]> {
    const { hosts } = parse(readFileSync(join(this.clone, 'cluster.yaml'), 'utf8')).spec;
    const [{ user }] = hosts;
    const entered = [];
    for (const vm of this.vms) {
      const advice = new RegExp(`Run this on ${vm.name}:\\s+(.*)`).exec(printed)?.[1];
      if (advice === undefined) continue;
      entered.push(`ssh ${user}@${vm.address}`, advice);
      await vm.output(advice, user);
    }
    return entered;
  }

  async #startServices(): Promise<void> {
    await once(this.#alertReceiver.listen(alertsPort, bridge.address), 'listening');

    const s3Host = await this.addVm('debian');
    s3Host.copy(pathOf('weed'), '/usr/local/bin/weed');
    const s3 = await startS3(
      { address: () => s3Host.address, output: (_, ...command) => s3Host.output(shellWords(...command)) },
      s3Host.name,
    );
    const createBucket = `printf 's3.bucket.create -name backups\\ns3.bucket.list\\n' | weed shell -master ${s3Host.address}:9333`;
    await prints(() => s3Host.output(createBucket), /backups\s+size/);

    const pebble = await startPebble(bridge.address, this.#options.certificateSeconds ?? 86_400);
    this.#services = { pebble, s3, s3Host };
    await pebble.resolve('site.example.com', this.vm(1).address);
  }

  async #prepareWorkstation(): Promise<void> {
    const { clone, fleet } = this;
    await this.pullRelease(this.#options.release);

    // OpenSSH ignores $HOME, so wrappers give it the reader's key. Its default key exchange takes much more CPU time.
    const flags = `-F none -oKexAlgorithms=curve25519-sha256 -i ${fleet.sshKey} -oUserKnownHostsFile=${clone}/known_hosts -oStrictHostKeyChecking=accept-new`;
    mkdirSync(join(clone, 'bin'));
    for (const name of ['ssh', 'scp']) this.write(`bin/${name}`, `#!/bin/sh\nexec ${pathOf(name)} ${flags} "$@"`);

    const { address } = this.vm(0);
    this.write('root.crt', this.services.pebble.root);
    this.write('.curlrc', `cacert root.crt\nresolve site.example.com:443:${address}\nresolve site.example.com:80:${address}\n`);
  }
}
