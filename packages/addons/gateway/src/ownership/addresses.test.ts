import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hostOfAddress } from '@flotilla/api';
import { first, second, World } from '../testing/ownership-world.ts';

const serving = (world: World, host: string) => world.serving(world.configuration.routedHost('http', host), '/');

for (const [address, other] of [
  ['203.0.113.11', '203.0.113.12'],
  ['[2001:db8::1]', '[2001:db8::2]'],
] as const) {
  const host = hostOfAddress(address) ?? '';

  test(`a site under ${address} gets only the requests for that address`, async () => {
    const world = new World();
    await world.ingress(first, 'site', host, '/');
    assert.equal(serving(world, address), first);
    for (const asked of [other, 'shop.test', host, `${address}.test`, '']) assert.equal(serving(world, asked), undefined, asked);
  });

  test(`${address} stays with the namespace that named it first`, async () => {
    const world = new World();
    await world.ingress(second, 'all', '', '/');
    await world.ingress(second, 'wildcard', '*.0.113.11', '/');
    assert.equal(serving(world, address), second, 'an address without an owner');

    await world.ingress(first, 'site', host, '/');
    const rival = await world.ingress(second, 'rival', host, '/');
    assert.equal(serving(world, address), first);
    assert.match(world.notices(rival).join(), /belongs to namespace "shop"/);

    await world.delete('Ingress', first, 'site');
    await world.restart();
    assert.equal(serving(world, address), undefined);
    assert.equal(serving(world, other), second);

    await world.delete('Ingress', second, 'rival');
    await world.sync({ [host]: second });
    assert.equal(serving(world, address), second, 'once it is given back');
  });
}
