import assert from 'node:assert/strict';
import { test } from 'node:test';
import { networkMembers } from '@flotilla/api';
import { translated } from '../testing/translated.ts';
import type { Peer } from './facts.ts';

const project = { networks: { default: { name: 'shop_default' }, outer: { name: 'shared', external: true } } };
const web = { networks: { outer: null } };
const peer = (name: string, names: readonly string[], isChosen = true): Peer => ({
  network: 'shared',
  project: `${name}/${name}`,
  names,
  isChosen,
});

test("other projects get a service's names in that network, under the network's name in Docker", () => {
  const db = { container_name: 'Main_DB', networks: { outer: { aliases: ['sql'] }, default: { aliases: ['inner'] } } };
  const task = { ...web, 'x-flotilla': { job: true } };
  const { objects } = translated({ db, web: { links: ['db:linked'] }, task }, { project });
  const namesIn = (network: string) =>
    networkMembers(objects, network)
      .get('shop')
      ?.map(({ label, names }) => `${label}: ${names}`);
  assert.deepEqual(namesIn('shared')?.toSorted(), ['db: db,main_db,sql', 'task: ']);
  assert.deepEqual(namesIn('shop_default')?.toSorted(), ['db: db,main_db,inner', 'web: web,shop-web-1']);
});

test('an external network that nobody has joined is released, and the plan says how to join it', () => {
  const alone = translated({ web }, { project });
  assert.equal(alone.refusals, '');
  assert.match(alone.notes.join('\n'), /^Not shared: .* --join outer=NAMESPACE$/m);

  const joined = translated({ web }, { project, peers: [peer('data', ['db'])] });
  assert.match(joined.notes.join('\n'), /^Shared: the network outer, with data\/data$/m);
  assert.doesNotMatch(joined.notes.join('\n'), /Not shared/);
});

test('a name of a joined project that another has too stops the release, until the owner accepts it once', () => {
  const peers = [peer('data', ['db']), peer('auth', ['db', 'login'], false)];
  assert.match(
    translated({ web }, { project, peers }).refusals,
    /^networks.outer: the name db is in the projects data\/data and auth\/auth.*--allow-ambiguous db$/,
  );

  const after = translated({ web }, { project, peers, flags: { allowAmbiguous: ['db'] } });
  assert.deepEqual([after.refusals, translated({ web }, { project, peers, after }).refusals], ['', '']);
});

test("a name is not ambiguous if it is the project's own, or only its clients have it", () => {
  assert.equal(translated({ web, db: {} }, { project, peers: [peer('data', ['db']), peer('auth', ['db'])] }).refusals, '');

  const database = translated({ db: web }, { project, peers: [peer('blog', ['web'], false), peer('wiki', ['web'], false)] });
  assert.equal(database.refusals, '');
  assert.match(database.notes.join('\n'), /^Ambiguous: the name web /m);
});
