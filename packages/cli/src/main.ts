#!/usr/bin/env node
import { isDaemonName, loadDaemon } from './daemons.js';

/**
 * The `flotilla` executable. A first argument that names a daemon runs that daemon, and loads as little else as
 * possible; anything else is a CLI command.
 */
// A non-root user's PATH lacks the sbin directories, but a rootless cluster needs pivot_root and nft from them.
const directories = (process.env['PATH'] ?? '').split(':');
process.env['PATH'] = [...new Set([...directories, '/usr/local/sbin', '/usr/sbin', '/sbin'])].join(':');

const [first, ...rest] = process.argv.slice(2);
if (isDaemonName(first)) {
  const [{ runDaemon }, daemon] = await Promise.all([import('@flotilla/process'), loadDaemon(first)]);
  await runDaemon(daemon, rest);
} else {
  const { runVerb } = await import('./verbs/run-verb.js');
  await runVerb(process.argv.slice(2));
}
