import assert from 'node:assert/strict';
import { test } from 'node:test';
import { diskWarnings, type Finding, type ObjectRef, type Report } from '@flotilla/why';
import { emptyLedger, markDelivered, observe } from './ledger.ts';
import { merge } from './merge.ts';
import { observationOf } from './problems.ts';
import { nextDelivery } from './receivers.ts';
import { parseSettings } from './settings.ts';
import { parseRecord } from './shared-record.ts';
import { crashing, failedBackup, findingOf, lostNode } from './testing/findings.ts';

class Sender {
  ledger = emptyLedger;
  format = 'ntfy';
  isReceiverDown = false;

  /** @returns the requests of five minutes in which `why` reports this */
  see(report: Partial<Report>): string {
    const settings = parseSettings({ webhook: 'https://a.test/topic', format: this.format });
    const observation = observationOf({ summary: '', findings: [], skipped: [], ...report }, 'vm1');
    const bodies: unknown[] = [];
    for (let round = 0; round < 30; round++) {
      const timeMs = this.ledger.timeMs + 10_000;
      this.ledger = observe({ ...this.ledger, timeMs }, observation, new Date(timeMs).toISOString());
      const delivery = nextDelivery(settings, this.ledger, timeMs, round === 0);
      if (delivery === undefined || this.isReceiverDown) continue;
      bodies.push(delivery.call.body);
      this.ledger = markDelivered(this.ledger, delivery.covered);
    }
    return bodies.join('\n');
  }
}

const disks = (...percents: number[]) => ({
  warnings: diskWarnings(
    new Map(percents.map((used, index) => [`node vm-${index}`, { capacityBytes: 100, availableBytes: 100 - used }])),
  ),
});

test('a second filling disk is announced, and a changed figure is not', () => {
  const sender = new Sender();
  assert.match(sender.see(disks(81, 10)), /vm-0 \(81 %/);
  assert.equal(sender.see(disks(85, 10)), '');
  assert.match(sender.see(disks(85, 90)), /^Warning: .*vm-1 \(90 %/);
});

test('Alertmanager gets current figures, and new labels for a second disk', () => {
  const sender = new Sender();
  sender.format = 'alertmanager';
  const labelSets = (bodies: string) => new Set(bodies.match(/"labels":\{.*?\}/g)).size;
  assert.equal(labelSets(sender.see(disks(81, 10))), 1);
  assert.match(sender.see(disks(85, 10)), /vm-0 \(85 %/);
  assert.equal(labelSets(sender.see(disks(85, 90))), 2);
});

test('Alertmanager gets new labels when a problem spreads', () => {
  const sender = new Sender();
  sender.format = 'alertmanager';
  assert.doesNotMatch(sender.see({ findings: [crashing('web')] }), /"update"/);
  const affected = ['web', 'api'].flatMap((name) => crashing(name).affected);
  assert.match(sender.see({ findings: [{ ...crashing('web'), affected }] }), /"update":"1"/);
});

test('of two warnings with one reason, the one that has ended is resolved', () => {
  const sender = new Sender();
  const warnings = ['vm1', 'vm2'].map((host) => ({ reason: 'BackupHostNotReady', cause: `${host} is not ready`, fix: '' }));
  sender.see({ warnings });
  assert.match(sender.see({ warnings: warnings.slice(1) }), /^Resolved: vm1 is not ready\n.*$/);
});

test('a second workload with the same cause is announced, and a replaced pod is not', () => {
  const sender = new Sender();
  const affecting = (pod: string, ...names: string[]) => {
    const deployments = names.map((name) => ({ apiVersion: 'apps/v1', kind: 'Deployment', namespace: 'site', name }));
    return { findings: [{ ...crashing('web'), affected: [...deployments, ...crashing(pod).affected] }] };
  };
  sender.see(affecting('web-1', 'web'));
  assert.equal(sender.see(affecting('web-2', 'web')), '');
  assert.match(sender.see(affecting('web-2', 'web', 'api')), /Affected: Deployment site\/api, Deployment site\/web/);
});

const inSite = (kind: string, name: string) => ({ apiVersion: 'v1', kind, namespace: 'site', name });
const resolvers = findingOf('UpstreamDnsDown', 'The resolvers fail', { kind: 'Node', name: 'n1' });
const reaching = (finding: Finding, ...others: ObjectRef[]) => ({ ...finding, affected: [...finding.affected, ...others] });

test('a fault of a node or an add-on is announced again for a second node, but not for a passing Job', () => {
  const sender = new Sender();
  const dns = findingOf('NoEndpoints', 'DNS is down', { kind: 'Service', namespace: 'kube-system', name: 'kube-dns' });
  sender.see({ findings: [resolvers, dns] });
  assert.equal(sender.see({ findings: [resolvers, dns].map((one) => reaching(one, inSite('CronJob', 'mail'))) }), '');
  assert.match(sender.see({ findings: [reaching(resolvers, ...lostNode('n2').affected), dns] }), /Node n1, Node n2/);
});

test('a Service that is down gets the fix of a shared fault only if it has no cause of its own', () => {
  const service = inSite('Service', 'web');
  const fixOf = (...causes: Finding[]) => {
    const findings = causes.map((one) => ({ ...reaching(one, service), fix: { text: one.reason } }));
    const { problems } = observationOf({ summary: '', skipped: [], findings, downServices: [service] }, 'vm1');
    return problems.find(({ reason }) => reason === 'ServiceDown')?.fix;
  };
  assert.equal(fixOf(resolvers, crashing('web')), 'ContainerFails');
  assert.equal(fixOf(resolvers), 'UpstreamDnsDown');
  assert.equal(fixOf(resolvers, lostNode('n2'), crashing('web')), 'NodeUnreachable');
});

test('a lost host stands for the missing replicas of every kind of workload', () => {
  const missing = ['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet'].map((kind) =>
    findingOf('MissingReplicas', `${kind} lacks replicas`, { kind, namespace: 'site', name: kind }),
  );
  assert.deepEqual(new Sender().see({ findings: [lostNode('n1'), ...missing] }).match(/^Problem: .*/gm), [
    'Problem: Node n1 is unreachable',
  ]);
});

test('an alert in a record of release 0.6 continues under its key', () => {
  const { reason, cause, fix } = disks(81).warnings[0] ?? assert.fail('no warning');
  const problem = { reason, cause, fix, key: 'DiskFilling cluster 1', severity: 'warning', kind: 'usual', evidence: [] };
  const alerts = [{ problem, state: 'firing', since: '1970-01-01T00:00:00.000Z', startMs: 0, announcedMs: 60_000 }];
  const record = { version: 1, holder: 'vm1', renewals: 9, hosts: [], progress: { ledger: { timeMs: 90_000, alerts } } };
  const sender = new Sender();
  sender.ledger = parseRecord(JSON.stringify(record))?.progress.ledger ?? assert.fail('the record does not open');
  assert.equal(sender.see(disks(81)), '');
  assert.match(sender.see({}), /^Resolved: Disk space/);
});

test('if two senders have said the opposite, the last message after their merge is true', () => {
  const [firing, resolved] = [new Sender(), new Sender()];
  for (const sender of [firing, resolved]) sender.see({ findings: [failedBackup] });
  resolved.see({});
  for (const merged of [merge(firing.ledger, resolved.ledger, 0), merge(resolved.ledger, firing.ledger, 0)]) {
    const sender = new Sender();
    sender.ledger = merged;
    assert.match(sender.see({ findings: [failedBackup] }), /^Problem: /);
    sender.ledger = merged;
    assert.match(sender.see({}), /Resolved: .*\nNamespace: .*\nFrom .*$/);
  }
});

test('each of twelve filling disks is named', () => {
  const named = new Sender().see(disks(...Array(12).fill(90))).match(/vm-\d+/g);
  assert.equal(new Set(named).size, 12);
});

test('a disk that is freed while another fills is resolved', () => {
  const sender = new Sender();
  sender.see(disks(90, 10));
  assert.match(sender.see(disks(10, 90)), /^Resolved: .*vm-0.*\nWarning: .*vm-1/s);
});

test('a warning that has ended while the receiver was down is not replaced by the next with its reason', () => {
  const sender = new Sender();
  sender.isReceiverDown = true;
  for (const cause of ['first', 'second']) {
    sender.see({ warnings: [{ reason: 'UnfinishedOperation', cause, fix: '' }] });
    sender.see({});
  }
  sender.isReceiverDown = false;
  assert.deepEqual(sender.see({}).match(/^Warning: .*/gm), ['Warning: first', 'Warning: second']);
});

test('very many warnings of one kind leave room for a lost host', () => {
  const sender = new Sender();
  const full = disks(...Array(200).fill(90));
  sender.see(full);
  assert.match(sender.see({ ...full, findings: [lostNode('n1')] }), /^Problem: Node n1/);
});
