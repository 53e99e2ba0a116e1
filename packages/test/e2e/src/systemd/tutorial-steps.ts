import assert from 'node:assert/strict';
import { shellWords } from '@flotilla/base';
import { buildPostgresImage, postgresServer } from '../harness/postgres-image.ts';
import { docsBlock, docsSpan } from '../harness/readme.ts';
import { bridge, type SystemdHost } from './host.ts';
import { alertsUrl, pathOf, prints, type TutorialCluster, tutorialPage } from './tutorial-cluster.ts';

/** Stores the number in the query, and acknowledges it. A repeated request stores it once. */
const storeRow = `#!/bin/sh
said=$(echo "insert into visits values (:'row') on conflict do nothing" | psql "$DATABASE_URL" -v ON_ERROR_STOP=1 -v "row=$QUERY_STRING" 2>&1) && said=stored
printf 'Content-Type: text/plain\\r\\nConnection: close\\r\\n\\r\\n%s' "$said"`;

/**
 * Substitutes that read the same variables as the public images. The application is healthy once it has reached the
 * database, and finishes its open requests on SIGTERM.
 */
const images = {
  'postgres:17': postgresServer,
  'miniflux/miniflux:2.2.19': `until psql "$DATABASE_URL" -c 'create table if not exists visits (number int primary key)'; do sleep 2; done
    echo OK >/tmp/healthcheck; mkdir /tmp/cgi-bin; printf %s ${shellWords(storeRow)} >/tmp/cgi-bin/visit; chmod +x /tmp/cgi-bin/visit
    trap 'while pidof visit; do sleep 1; done; exit' TERM; httpd -f -p 8080 -h /tmp & wait`,
};

/** Follows the tutorial's "Use kubectl" on a VM. */
export async function installKubectl(vm: SystemdHost): Promise<void> {
  vm.copy(pathOf('kubectl'), '/usr/local/bin/kubectl');
  await vm.output(`echo ${shellWords(docsSpan(tutorialPage, 'export KUBECONFIG'))} >>.bashrc`);
}

/** The numbered steps of the production tutorial, each with the check of its result. */
export class TutorialSteps {
  readonly usedBlocks: Set<string> = new Set();
  /** Each command line that the reader has entered, including repeated ones, logins and printed advice. */
  readonly entered: string[] = [];
  readonly #cluster: TutorialCluster;

  constructor(cluster: TutorialCluster) {
    this.#cluster = cluster;
  }

  /** Returns a block of the tutorial with the test's addresses, and counts its commands. A here-document or a continued line is part of its command. */
  step(text: string): string {
    const block = docsBlock(tutorialPage, text);
    this.usedBlocks.add(block);
    const commands = block.replace(/<<'?EOF.*^EOF$/ms, '').replaceAll('\\\n', '');
    this.entered.push(...commands.trim().split('\n'));
    return block.replaceAll('203.0.113', bridge.network);
  }

  async followAll(): Promise<void> {
    await this.createCluster();
    await this.startSite();
    await this.turnOnBackupsAndAlerts();
  }

  async createCluster(): Promise<void> {
    const cluster = this.#cluster;
    for (const vm of cluster.vms)
      assert.equal(await vm.output('command -v node flotilla runc conntrack restic wg wireguard-go || true'), '');
    this.step('pnpm dist');
    await cluster.onWorkstation(this.step('cat >cluster.yaml'));

    const refusal = await cluster.onWorkstation(`! ${this.step('create cluster').trim()} 2>&1`);
    assert.doesNotMatch(refusal, /^vm3 +\[ERROR/m);
    for (const name of ['vm1', 'vm2']) assert.ok(refusal.includes(`Run this on ${name}:`), refusal);
    this.entered.push(...(await cluster.followFirewallAdvice(refusal)));

    assert.match(await cluster.onWorkstation(this.step('create cluster')), /^The cluster site is up\.$/m);
  }

  async startSite(): Promise<void> {
    const cluster = this.#cluster;
    // This stands in for the public registry.
    const archive = await buildPostgresImage(cluster.clone, images);
    await cluster.onWorkstation(`ssh root@${cluster.vm(0).address} flotilla image load - <${archive}`);

    this.step('ssh root@');
    const acme = JSON.stringify(cluster.services.pebble.settings);
    await cluster.inRootShell(this.step('cat >site.yaml').replace('{ acceptTerms: "true" }', acme));
    await cluster.inRootShell(this.step('deploy -f site.yaml'));

    assert.match(await cluster.onWorkstation(this.step('curl --fail')), /^OK$/m);
    for (const vm of cluster.vms) await cluster.isServedAt(vm.address);
    assert.match(await cluster.onWorkstation('curl -sI http://site.example.com/'), /^HTTP\S+ 308/);
  }

  /** Also creates the table `kept`, so that the backup has something to keep. */
  async turnOnBackupsAndAlerts(): Promise<void> {
    const cluster = this.#cluster;
    for (const vm of cluster.vms) await installKubectl(vm);
    await cluster.sql('create table kept as select 42');

    // The reader has not set up kubectl yet.
    const enter = (script: string) => cluster.inRootShell(`unset KUBECONFIG\n${script}`);
    await enter(cluster.withS3(this.step('backup schedule')));
    await enter(`FLOTILLA_ALERT_WEBHOOK=${alertsUrl} ${this.step('alerts set')}`);
    assert.notEqual(cluster.alerts.length, 0);

    const status = `${this.step('flotilla status').trim()} 2>&1`;
    await prints(() => enter(status), /Last backup: \S+, complete/);
  }
}
