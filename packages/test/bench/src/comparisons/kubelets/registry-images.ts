import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pushImage } from '@flotilla/images/testing';

const Env = ['PATH=/bin'];

/**
 * Pushes the scenarios' images: `busybox:1`, its non-root variants `user:1` and `named:1`,
 * `fresh:1` for the pull scenario, `greets:1` with its own defaults, `waits:1` for the benchmark,
 * and `pause:1`.
 */
export async function pushImages(registry: string, folder: string): Promise<void> {
  const layer = join(folder, 'busybox');
  for (const name of ['bin', 'etc', 'tmp']) mkdirSync(join(layer, name), { recursive: true });
  copyFileSync('/bin/busybox', join(layer, 'bin/busybox'));
  const { stdout } = spawnSync('/bin/busybox', ['--list'], { encoding: 'utf8' });
  for (const program of stdout.trim().split('\n')) if (program !== 'busybox') symlinkSync('busybox', join(layer, 'bin', program));
  writeFileSync(join(layer, 'etc/passwd'), 'root:x:0:0:root:/:/bin/sh\nada:x:1000:1000:Ada:/:/bin/sh\n');
  writeFileSync(join(layer, 'etc/group'), 'root:x:0:\nada:x:1000:\n');
  const configs = {
    busybox: { Cmd: ['sh'], Env },
    fresh: { Cmd: ['sh'], Env, WorkingDir: '/tmp' },
    user: { Cmd: ['sh'], Env, User: '1000' },
    named: { Cmd: ['sh'], Env, User: 'ada' },
    greets: { Entrypoint: ['echo', 'hello'], Cmd: ['world'], Env: [...Env, 'WHO=nobody'], WorkingDir: '/tmp', User: 'ada' },
    waits: { Cmd: ['sleep', '3600'], Env },
    pause: { Entrypoint: ['/bin/sleep', '2147483647'], Env },
  };
  for (const [name, config] of Object.entries(configs)) await pushImage(registry, `${name}:1`, { layers: [layer], config });
}
