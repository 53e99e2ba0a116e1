import { backupAnnotations, isReady, resourceTypes } from '@flotilla/api';
import { ConfigError, sleep } from '@flotilla/base';
import { retirement } from '../../node-state.js';
import { nodeOf, possibleTargets, releasedVolume, usesVolume, type Volume } from '../../retire/volumes.js';
import { unknownStep } from '../../runner.js';
import type { SimProcess } from './process.js';
import type { World } from './world.js';

/**
 * A model of `retire` in release 0.5: it stores a plan and replays it, holds no lock in the cluster, and dies of Ctrl-C.
 * It leaves the journals that must stay finishable, and is the negative control of the checks.
 */
export async function releasedRetire(world: World, process: SimProcess, name: string): Promise<void> {
  const { machine, site, client } = process;
  const command = `flotilla retire ${name}`;
  const nodes = client.resource(resourceTypes.nodes);
  process.interruption.signal.addEventListener('abort', () => process.meet('kill'));

  if (machine.oldJournal?.command !== command) {
    const inventory = { nodes: (await nodes.list()).items, volumes: [...world.persistentvolumes.values()] };
    const volumes = inventory.volumes
      .filter((volume) => nodeOf(volume, inventory.nodes) === name)
      .map(({ metadata }) => metadata.name);
    const [to] = possibleTargets(name, { wanted: undefined, preferred: undefined }, [], inventory);
    if (!isReady(world.nodes.get(name)) || to === undefined) throw new ConfigError('refused');
    machine.oldJournal = { name: `retire ${name}`, command, step: unknownStep, title: '', volumes, to, done: 0 };
  }

  const journal = machine.oldJournal;
  const { volumes, to = '' } = journal;

  const until = async (isDone: () => Promise<boolean>) => {
    for (let attempts = 0; !(await isDone()); attempts++) {
      if (attempts > 100) throw new ConfigError('timed out');
      await sleep(process.clock, 3_000);
    }
  };

  const evict = async (isSelected: Parameters<typeof podsOf>[0]) => {
    const uids = (await podsOf(isSelected)).map(({ metadata }) => metadata.uid);
    await until(async () => {
      const left = await podsOf(({ metadata }) => uids.includes(metadata.uid));
      const requests = left.map(({ metadata }) => ({ metadata, deleteOptions: { preconditions: { uid: metadata.uid } } }));
      await Promise.allSettled(requests.map((body) => client.request({ method: 'POST', path: '', body })));
      return left.length === 0;
    });
  };
  const podsOf = async (isSelected: (pod: NonNullable<ReturnType<World['pods']['get']>>) => boolean) =>
    (await client.resource(resourceTypes.pods).list({ fieldSelector: `spec.nodeName=${name}` })).items.filter(isSelected);

  const hold = (volume: Volume) => {
    const annotations = { ...volume.metadata.annotations, [backupAnnotations.restorePending]: `"${command}" is moving it` };
    return { ...volume, metadata: { ...volume.metadata, annotations } };
  };
  const move = async () => {
    const own = [...world.persistentvolumes.values()].filter((volume) => nodeOf(volume, [...world.nodes.values()]) === name);
    const names = own.map(({ metadata }) => metadata.name).filter((volumeName) => volumes.includes(volumeName));
    await site.update(names, (stored) => stored.map(hold));
    await evict((pod) => own.some((volume) => usesVolume(pod, volume)));
    const copies: ((volume: Volume) => Volume)[] = [];
    for (const volumeName of names) {
      await site.discard(to, volumeName);
      copies.push(await site.copy(volumeName, name, to, new AbortController().signal));
    }
    await site.update(names, (stored) => stored.map((volume, i) => copies[i]?.(releasedVolume(volume)) ?? volume));
  };

  const steps = [
    () => nodes.patch(name, { spec: { unschedulable: true } }),
    () => evict(({ metadata }) => metadata.ownerReferences?.[0]?.kind !== 'DaemonSet'),
    move,
    async () => {
      await nodes.patch(name, { metadata: { annotations: { [retirement.state]: 'true' } } });
      await until(async () => world.machines.get(name)?.isRetired !== false);
    },
    async () => site.removeMember({ name, address: world.machines.get(name)?.address ?? '' }),
    () => nodes.delete(name),
  ];

  for (; journal.done < steps.length; journal.done++) await steps[journal.done]?.();
  machine.oldJournal = undefined;
}
