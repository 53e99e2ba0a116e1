#!/usr/bin/env node
import { flushCompileCache } from 'node:module';
import { setDefaultAutoSelectFamilyAttemptTimeout } from 'node:net';
import { isSupportedNode, oldestNode } from '@flotilla/base';
import { useCodeCaches } from './code-caches.ts';
import { daemonNamed, loadDaemon } from './daemons.ts';

/**
 * The `flotilla` executable. A first argument that names a daemon runs that daemon, and loads as little else as
 * possible; anything else is a CLI command.
 */
// npm only warns of an unsupported Node.js.
if (!isSupportedNode(process.versions.node)) {
  const problem = `Flotilla needs Node.js ${oldestNode} or newer, but ${process.execPath} is ${process.versions.node}`;
  process.stderr.write(`Error: ${problem}. Upgrade Node.js, or install a release archive, which includes it.\n`);
  process.exit(1);
}

// A non-root user's PATH lacks the sbin directories, but a rootless cluster needs pivot_root and nft from them.
const directories = (process.env['PATH'] ?? '').split(':');
process.env['PATH'] = [...new Set([...directories, '/usr/local/sbin', '/usr/sbin', '/sbin'])].join(':');

// Where a library opens the connection, Node.js abandons an address for the next after this long. Its default is
// shorter than one retransmission; this is the least time that Go gives an address.
setDefaultAutoSelectFamilyAttemptTimeout(2_000);

useCodeCaches();

async function main([first, ...rest]: readonly string[]): Promise<void> {
  const name = daemonNamed(first);
  if (name !== undefined) {
    const [{ enterSandbox, runDaemon }, daemon] = await Promise.all([import('./run-daemon.ts'), loadDaemon(name)]);
    flushCompileCache(); // In its sandbox, a daemon may no longer write the cache.
    await enterSandbox();
    await runDaemon(daemon, rest);
  } else {
    const { runCommand } = await import('./commands/run-command.ts');
    await runCommand(process.argv.slice(2));
  }
}

void main(process.argv.slice(2));
