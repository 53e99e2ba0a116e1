// A program of its own, one per node: `node keeper.js <folder of all containers>`. It writes the logs of containers and serves those who
// attach to them. It may be killed and started again at any time: the containers' parents hold the pipes open meanwhile.
import { readdirSync, watch } from 'node:fs';
import { join } from 'node:path';
import { collectWhenQuiet, systemClock } from '@flotilla/process';
import { ContainerPipes } from './container-pipes.js';

const dir = process.argv[2] ?? '';
const kept = new Map<string, ContainerPipes>();

function look(): void {
  const names = new Set(readdirSync(dir).filter((name) => !name.includes('.')));
  for (const name of names) {
    if (kept.has(name)) continue;
    const container = new ContainerPipes(join(dir, name));
    kept.set(name, container);
    container.look();
  }
  for (const name of kept.keys()) if (!names.has(name)) kept.delete(name);
}

watch(dir, look);
look();
collectWhenQuiet(systemClock);
process.title = `flotilla log keeper ${dir}`;
process.on('SIGHUP', () => {}); // outlives the kubelet that started it
