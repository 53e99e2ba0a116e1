import assert from 'node:assert/strict';
import { flotillaVersion } from '@flotilla/process';
import type { SystemdHost } from '../../../systemd/host.ts';
import { block, line, onEachVm, renewKubeconfig, setMachines, soon, span } from '../../../systemd/recipes/owner.ts';
import { prints } from '../../../systemd/tutorial-cluster.ts';
import { installKubectl } from '../../../systemd/tutorial-steps.ts';
import { excuseLoss } from '../mishaps.ts';
import { chosenVm, disturbingBackups, setInDns, type Turn, tiersOnlyOn, withOutage } from '../site.ts';
import { perform } from '../terminal.ts';
import { lastCompleteBackup, removeLockOf } from './repository.ts';

export async function createCluster(turn: Turn): Promise<void> {
  assert.match(await perform(turn, line('operate/upgrade', 'create cluster'), 'workstation'), /^The cluster site is up\.$/m);
}

export async function upgrade(turn: Turn): Promise<void> {
  const { cluster, site } = turn;
  await cluster.pullRelease();
  await createCluster(turn);
  await onEachVm(cluster, `flotilla status | grep 'Flotilla ${flotillaVersion}$'`);
  if (!site.isOnRelease) return;

  site.isOnRelease = false;
  await prints(() => cluster.onWorkstation('curl -sI http://site.example.com/'), /^HTTP\S+ 308/);
  turn.changes.push(/^bindings\.[\w-]*\/(flotilla|system):(?!user)/);
}

/** Boots an empty VM, which visitors do not use yet. */
export async function rentVm({ cluster, site, variant }: Turn): Promise<SystemdHost> {
  const vm = await cluster.addVm(variant === 1 ? 'ubuntu' : 'debian');
  await setInDns(site, [vm], false);
  return vm;
}

/** Puts a machine in DNS once it serves the site. */
async function publishVm({ cluster, site }: Turn, vm: SystemdHost): Promise<void> {
  await cluster.isServedAt(vm.address);
  await setInDns(site, [vm], true);
}

export async function addMachine(turn: Turn): Promise<void> {
  const { cluster } = turn;
  const vm = await rentVm(turn);
  setMachines(cluster, [...cluster.vms, vm]);
  await createCluster(turn);
  await installKubectl(vm);
  await publishVm(turn, vm);
}

async function forget({ cluster, site }: Turn, old: SystemdHost): Promise<void> {
  await setInDns(site, [old], false);
  setMachines(
    cluster,
    cluster.vms.filter((vm) => vm !== old),
  );
  await renewKubeconfig(cluster);
}

/** Without a disruption budget, evicting all pods of a tier takes the site down. */
async function evicting(turn: Turn, vm: SystemdHost, action: () => Promise<unknown>): Promise<void> {
  if ((await tiersOnlyOn(turn.site, vm)).length > 0) await withOutage(turn, action);
  else await action();
}

export async function patch(turn: Turn): Promise<void> {
  const vm = await chosenVm(turn);
  const other = turn.cluster.vms.find((one) => one !== vm);
  const step = (text: string) => block('operate/patch-and-reboot', text).replace('vm2', vm.name);
  await setInDns(turn.site, [vm], false);
  await evicting(turn, vm, async () => {
    assert.match(await perform(turn, step('drain'), other), / drained$/m);
    await vm.shutDown(step('reboot'));
    await vm.boot();
    await perform(turn, step('flotilla start'), vm);
    assert.match(await perform(turn, step('uncordon'), other), / uncordoned$/m);
  });
  await setInDns(turn.site, [vm], true);
}

export async function retire(turn: Turn): Promise<void> {
  const old = await chosenVm(turn);
  await forget(turn, old);
  await evicting(turn, old, () => perform(turn, line('operate/retire-a-machine', 'flotilla retire').replace('vm3', old.name)));

  await perform(turn, block('operate/retire-a-machine', 'reset --dry-run'), old);
  await old.output('test ! -e /var/lib/flotilla/data');
  await old.destroy();
  if (turn.cluster.vms.length < 3) await addMachine(turn);
}

/** The machine is lost without warning, so only the schedule's backups exist. */
export async function replace(turn: Turn): Promise<void> {
  const { cluster, site } = turn;
  const lost = await chosenVm(turn);
  const tiers = await tiersOnlyOn(site, lost);
  if (tiers.includes('db')) turn.rolledBack.push({ fromMs: (await lastCompleteBackup(turn)).atMs, toMs: Date.now() + 5_000 });

  await excuseLoss(turn, tiers, async () => {
    await disturbingBackups(turn, async () => {
      await lost.cutPower();
      await forget(turn, lost);
      await soon(cluster, `kubectl --request-timeout=10s get node ${lost.name}`, /NotReady/);
      await removeLockOf(turn, [lost]);
    });
    await perform(turn, line('repair/replace-a-machine', 'flotilla replace').replace('vm3', lost.name));
  });

  await site.lostVm?.destroy();
  site.lostVm = lost;
  if (cluster.vms.length < 3) await addMachine(turn);
}

/** All machines but one lose their power, and return after the owner has given up on them. */
export async function recoverQuorum(turn: Turn): Promise<void> {
  const { cluster, site } = turn;
  const survivor = await chosenVm(turn);
  const others = cluster.vms.filter((vm) => vm !== survivor);
  await withOutage(turn, async () => {
    await setInDns(site, others, false);
    await disturbingBackups(turn, async () => {
      await Promise.all(others.map((vm) => vm.cutPower()));
      await prints(() => cluster.inRootShell(span('repair/recover-the-store', 'recover --dry-run'), survivor), /has no quorum/);
      await perform(turn, line('repair/recover-the-store', 'flotilla recover'), survivor);
    });

    for (const vm of others) {
      await vm.boot();
      await prints(() => cluster.inRootShell('flotilla status 2>&1 || true', vm), /flotilla rejoin/);
      await perform(turn, line('repair/recover-the-store', 'flotilla rejoin'), vm);
    }
    await setInDns(site, others, true);
  });
}
