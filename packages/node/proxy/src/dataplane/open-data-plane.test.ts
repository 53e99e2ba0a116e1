import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom, silentLogger } from '@flotilla/base';
import { systemClock } from '@flotilla/process';
import { CommandError, InterruptedCommandError, type RunCommand, runUnchecked } from '../command.ts';
import { readConfig } from '../config.ts';
import { policiesProblem } from '../policies/support.ts';
import { openDataPlane } from './open-data-plane.ts';

const working = async () => '';
const missing = async () => {
  throw new CommandError('nft is not installed', true);
};

const old = async (_program: string, args: readonly string[]) => {
  if (args[0] === '--version') return 'nftables v0.9.3 (Topsy)\n';
  if (args[0] === 'list') return '';
  throw new CommandError('nft --check -f -: /dev/stdin:6:9-22: Error: syntax error, unexpected numgen\nmap endpoints-tcp');
};

function open(proxyMode: string, serviceClusterIpRange: string, run: RunCommand) {
  const flags = { bindAddress: '127.0.0.1', healthzPort: 0, nodeportAddresses: [], cleanup: false };
  const routes = {
    makeLocal: async (range: string) => {
      // Throw to stop the startup before it listens on an address in the Service CIDR, which a test cannot
      // do.
      throw new Error(`${range} made local`);
    },
    makeTranslatable: async () => {},
  };
  return openDataPlane(readConfig({ ...flags, proxyMode, serviceClusterIpRange }), {
    clock: systemClock,
    random: seededRandom(1),
    log: silentLogger,
    onChanged: () => {},
    run,
    routes,
  });
}

test('auto mode uses nftables if it works, and userspace for a loopback Service CIDR', async () => {
  assert.equal((await open('auto', '10.96.0.0/16', working)).name, 'nftables');
  const userspace = await open('auto', '127.72.9.0/24', working);
  assert.equal(userspace.name, 'userspace');
  await userspace.close();
});

test('without nft, auto mode falls back to userspace and nftables mode fails', async () => {
  await assert.rejects(open('auto', '10.96.0.0/16', missing), { message: '10.96.0.0/16 made local' });
  const message = '--proxy-mode=nftables: nft is not installed';
  await assert.rejects(open('nftables', '10.96.0.0/16', missing), { name: 'ConfigError', message });
});

test('with an outdated nft, nftables mode fails naming the version and auto mode falls back', async () => {
  const message =
    /^--proxy-mode=nftables: nftables v0\.9\.3 \(Topsy\) does not understand the rules for Services; install nftables 1\.0\.6 or newer: .*unexpected numgen/;
  await assert.rejects(open('nftables', '10.96.0.0/16', old), { name: 'ConfigError', message });
  await assert.rejects(open('auto', '10.96.0.0/16', old), { message: '10.96.0.0/16 made local' });
});

test("userspace mode removes the table that would give its relayed connections the gateway's address", async () => {
  const inputs: unknown[] = [];
  const run: RunCommand = async (_program, args, input) => {
    inputs.push(input);
    return args[0] === 'list' ? 'table ip flotilla-source\n' : '';
  };
  await assert.rejects(open('userspace', '10.96.0.0/16', run), { message: '10.96.0.0/16 made local' });
  assert.match(inputs.join(), /delete table ip flotilla-source/);
});

test('a killed nft check neither selects userspace mode nor disables NetworkPolicies', async () => {
  const killed = async (_program: string, args: readonly string[]) =>
    args[0] === '--check' ? runUnchecked('sh', ['-c', 'kill -KILL $$']) : '';
  await assert.rejects(open('auto', '10.96.0.0/16', killed), InterruptedCommandError);
  await assert.rejects(policiesProblem(killed), InterruptedCommandError);
});
