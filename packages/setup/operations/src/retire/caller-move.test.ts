import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { defined, seededRandom } from '@flotilla/base';
import type { MoveVolumes } from '../compat.js';
import { Operator } from '../testing/simulation/operator.js';
import { SimProcess } from '../testing/simulation/process.js';
import { pinnedTo, tickMs, World } from '../testing/simulation/world.js';
import { retireController } from './controller.js';
import { nodeOf, usesVolume } from './volumes.js';

/** Retires n1, which has volumes, on virtual time. */
async function retireWith(mover: (world: World) => MoveVolumes): Promise<World> {
  const world = new World(seededRandom(1));
  const operator = new Operator(world, undefined, assert.ifError);
  world.join('cp1', true);
  world.join('n1', false);
  for (let i = 0; i < 12; i++) operator.deploy();
  const tick = () => {
    world.clock.after(tickMs, tick);
    world.tick();
  };
  tick();
  while (world.clock.monotonicMs() < 10_000) world.clock.advanceToNext();
  for (const app of world.apps) Object.assign(app, { isProtected: false, toleratesCordon: false });
  const { site, clock } = new SimProcess(world, defined(world.apiServers[0], 'cp1 runs'), 1, operator.disks);
  const callerMove = { moveVolumes: mover(world), clock };
  const controller = retireController({ node: 'n1', force: false }, { ...site, room: undefined, callerMove });
  const run = async () => {
    for (let round = 0; round < 200; round++) {
      const plan = await controller.next(undefined);
      if (plan.kind === 'refuse') assert.fail(plan.reason);
      if (plan.steps[0] === undefined) return world;
      await plan.steps[0].run(new AbortController().signal, async () => {});
    }
    return assert.fail('the retirement does not end');
  };
  const result = run();
  const settled = Promise.allSettled([result]);
  while ((await Promise.race([settled, setImmediate()])) === undefined) world.clock.advanceToNext();
  return result;
}

test("a node is retired after the caller's function has moved its volumes", async () => {
  const moved: string[] = [];
  const { nodes, persistentvolumes } = await retireWith((world) => async ({ from, to, names }, stopUsers) => {
    await stopUsers();
    for (const name of names) {
      const volume = defined(world.persistentvolumes.get(name), 'the volume exists');
      assert.ok(![...world.pods.values()].some((pod) => pod.spec?.nodeName === from && usesVolume(pod, volume)));
      world.put(world.persistentvolumes, { ...volume, spec: { ...volume.spec, nodeAffinity: pinnedTo(to) } });
      moved.push(name);
    }
  });
  assert.notEqual(moved.length, 0);
  assert.deepEqual([...nodes.keys()], ['cp1']);
  for (const volume of persistentvolumes.values()) assert.equal(nodeOf(volume, [...nodes.values()]), 'cp1');
});

test("the retirement fails if the caller's function leaves a volume behind", () =>
  assert.rejects(
    retireWith(() => async () => {}),
    /is still on n1/,
  ));
