import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { ConfigError } from '@flotilla/base';
import { flagOf, flotillaCommand, type StateDir } from '@flotilla/cluster';
import type { Registry, RegistryReader } from './registry.js';

/** Reads a registry's latest objects from the data directories of this host's store members, which must be stopped. */
export function stoppedRegistry(state: StateDir, registry: Registry): RegistryReader {
  const members = state.load()?.specs.filter(({ component }) => component === 'store') ?? [];
  const dataDirs = members.flatMap((spec) => flagOf(spec, 'data-dir') ?? []);
  const root = registry.fullKey('').toString();
  return {
    decode: (entry) => registry.decode(entry),
    async readRecord(name) {
      const wanted = registry.recordKey(name).toString();
      for await (const line of dump(wanted, dataDirs)) {
        const { key, base64 } = JSON.parse(line);
        if (key === wanted) return Buffer.from(base64, 'base64').toString();
      }
      return undefined;
    },
    async *entries(prefix) {
      for await (const line of dump(root + prefix, dataDirs)) {
        const { key, base64, modRevision } = JSON.parse(line);
        yield { key: key.slice(root.length), value: Buffer.from(base64, 'base64'), modRevision };
      }
    },
  };
}

async function* dump(prefix: string, dataDirs: readonly string[]): AsyncGenerator<string> {
  const [executable, ...leading] = flotillaCommand;
  const child = spawn(executable, [...leading, 'store', 'snapshot', 'dump', prefix, ...dataDirs]);
  await once(child, 'spawn');
  const ended = Promise.all([once(child, 'close'), text(child.stderr)]);
  try {
    yield* createInterface({ input: child.stdout });
    const [[code, signal], stderr] = await ended;
    if (code !== 0) throw new ConfigError(stderr.trim().replace(/^Error: /, '') || `the reader exited with ${code ?? signal}`);
  } finally {
    child.kill();
  }
}
