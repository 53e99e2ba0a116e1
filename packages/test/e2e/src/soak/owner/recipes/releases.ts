import assert from 'node:assert/strict';
import { eventually } from '@flotilla/testing';
import { line, span } from '../../../systemd/recipes/owner.ts';
import { fromClone, listReleases, releasing, stateOf } from '../applications.ts';
import { type Fault, faults, prepareShop, prepareSite } from '../builds.ts';
import { type Change, earlierRelease, type Page, positionOf } from '../releases.ts';
import { recoveryMs, type Site, type Turn } from '../site.ts';
import { perform, performFailing, undisturbed } from '../terminal.ts';

const deployCommand = () => fromClone(line('setup/production', 'deploy -f site.yaml'));

function nextPage({ site, number }: Turn): Page {
  return { ...stateOf(site.applications.site).page, version: number, THEME: `theme-${number}` };
}

function needsThisRelease({ site }: Turn): void {
  assert.ok(!site.isOnRelease, 'this step checks the behavior of this release; put "upgrade" before this step');
}

/** The version of each migration that has run. */
async function migrations({ cluster }: Turn): Promise<readonly number[]> {
  const table = await eventually('the migrations are read', () => cluster.sql('table migrations'), recoveryMs, 3_000);
  return (table.match(/\d+/g) ?? []).map(Number);
}

async function withoutMigration(turn: Turn, action: () => Promise<unknown>): Promise<void> {
  const before = await migrations(turn);
  await action();
  assert.deepEqual(await migrations(turn), before, 'a migration has run');
}

/** Runs a command that must fail, name its cause, and leave nothing for the owner to put back. */
async function failWith(turn: Turn, command: string, fault: Fault): Promise<void> {
  const printed = await performFailing(turn, command, 'workstation');
  assert.match(printed, /^Putting back what it changed\.$/m);
  assert.doesNotMatch(printed, /^To go back/m);
  // A machine that has just returned can be another cause.
  if (turn.disturbedMs === undefined) assert.match(printed, new RegExp(`^Error: .*${faults[fault].source}`, 'ms'));

  const stopJob = /To stop it: (.*)/.exec(printed)?.[1];
  if (stopJob !== undefined) await perform(turn, stopJob, 'workstation');
}

/** Replaces the tutorial's application with the owner's first build. */
export async function firstRelease(site: Pick<Site, 'cluster'>): Promise<Change> {
  const page = { version: 0, THEME: 'theme-0' };
  const fromMs = Date.now();
  await prepareSite(site.cluster, page);
  await site.cluster.onWorkstation(deployCommand());

  const listed = await listReleases(site, 'site');
  const records = listed.map((record) => (record === listed.at(-1) ? { ...record, page } : record));
  return { page, records, fromMs, toMs: Date.now() };
}

/** Releases a new build with its migration. The owner agrees if it asks whether the files may undo `--set`. */
export async function deploy(turn: Turn): Promise<void> {
  const page = nextPage(turn);
  await prepareSite(turn.cluster, page);
  const command = () => perform(turn, deployCommand(), 'workstation');
  await releasing(turn, turn.site.applications.site, { page, result: 'good' }, command);
  assert.ok((await migrations(turn)).includes(page.version), 'the migration has not run');
}

export async function deployBroken(turn: Turn, fault: Fault): Promise<void> {
  needsThisRelease(turn);
  const page = nextPage(turn);
  await prepareSite(turn.cluster, page, fault);
  await releasing(turn, turn.site.applications.site, { page, result: 'undone' }, () => failWith(turn, deployCommand(), fault));
}

export function breakRelease(turn: Turn): Promise<void> {
  const choices = ['crashing build', 'wrong Secret', 'failing migration'] as const;
  return deployBroken(turn, choices[turn.variant] ?? choices[0]);
}

/** Sets a variable that the files lack, one that they have, or a value with which the site crashes. */
export async function setVariable(turn: Turn): Promise<void> {
  needsThisRelease(turn);
  const { site } = turn.site.applications;
  const key = ['NOTICE', 'THEME', 'LICENSE'][turn.variant] ?? 'NOTICE';
  const value = `value-${turn.number}`;
  const set = line('applications/deploy', 'LOG_LEVEL').replace('myapp:LOG_LEVEL=debug', `web:${key}=${value} -n site`);
  const { page } = stateOf(site);

  await withoutMigration(turn, () =>
    key === 'LICENSE'
      ? releasing(turn, site, { page, result: 'undone' }, () => failWith(turn, fromClone(set), 'wrong Secret'))
      : releasing(turn, site, { page: { ...page, [key]: value }, result: 'good' }, () =>
          perform(turn, fromClone(set), 'workstation'),
        ),
  );
}

/** Goes back with the earlier variables, with the current ones, or by the release's number. */
export async function rollBack(turn: Turn): Promise<void> {
  needsThisRelease(turn);
  const { site } = turn.site.applications;
  if (earlierRelease(stateOf(site).records)?.page === undefined) await undisturbed(turn, () => deploy(turn));
  const before = stateOf(site);
  const earlier = earlierRelease(before.records);
  assert.ok(earlier?.page !== undefined, 'the release before the new one has no good record');

  const goBack = (args: string) =>
    perform(turn, fromClone(`${line('applications/deploy', '--rollback')} ${args}`), 'workstation');
  const hasFailed = before.records.at(-1)?.result !== 'good';
  if (hasFailed) await undisturbed(turn, async () => assert.match(await goBack('-n site'), /To go further back/));

  const keepsValues = turn.variant === 1;
  const page = keepsValues ? { ...earlier.page, ...before.page, version: earlier.page.version } : earlier.page;
  const target = hasFailed || turn.variant === 2 ? earlier.number : '';
  const secrets = span('applications/deploy', keepsValues ? '--secrets=keep' : '--secrets=restore');
  await withoutMigration(turn, () =>
    releasing(turn, site, { page, result: 'good' }, () => goBack(`${target} -n site ${secrets}`)),
  );

  const later = stateOf(site).records.filter((record) => record.result === 'good' && positionOf(record) > positionOf(earlier));
  assert.deepEqual(later, [], 'the rollback has not withdrawn these releases');
}

/** Releases a second application from its Compose file. With variant 2, a build that crashes follows. */
export async function deployCompose(turn: Turn): Promise<void> {
  needsThisRelease(turn);
  const { shop } = turn.site.applications;
  // The gateways get access to the certificate of a new site.
  if (shop.changes.length === 0) turn.changes.push(/^bindings\.shop\/flotilla:node-gateway$/);

  const page = { version: turn.number, THEME: `theme-${turn.number}` };
  const first = fromClone(line('applications/compose', '--site web=shop').replace('compose.yaml', 'shop/compose.yaml'));
  // The cluster remembers the site.
  const later = first.replace(/ --site \S+/, '');
  const release = (command: string) => {
    prepareShop(turn.cluster, page, false);
    return releasing(turn, shop, { page, result: 'good' }, () => perform(turn, command, 'workstation'));
  };

  if (turn.variant !== 2) {
    await release(shop.changes.length === 0 ? first : later);
    return;
  }

  if (shop.changes.length === 0) await undisturbed(turn, () => release(first));
  prepareShop(turn.cluster, page, true);
  await releasing(turn, shop, { page, result: 'undone' }, () => failWith(turn, later, 'crashing build'));
}
