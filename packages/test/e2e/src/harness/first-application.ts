import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeImageArchive } from './image-archive.js';
import { busyboxLayer } from './public-images.js';
import { docsBlock } from './readme.js';

export const firstApplication = (text: string): string => docsBlock('packages/docs/first-application.md', text);

/**
 * Writes the tutorial's `myapp/`, and builds its image without Docker, which only the Compose test runs. The archive
 * also has a substitute for the README's nginx.
 * @returns a shell function that stands in for `docker save`
 */
export async function prepareFirstApplication(directory: string): Promise<string> {
  const layer = await busyboxLayer(join(directory, 'myapp'));
  mkdirSync(join(layer, 'www'));
  writeFileSync(join(layer, 'www/index.html'), firstApplication('<h1>'));
  writeFileSync(join(directory, 'myapp/app.yaml'), firstApplication('kind: Ingress'));
  const archive = await writeImageArchive(layer, {
    'myapp:1': { Env: ['PATH=/bin'], Cmd: JSON.parse(firstApplication('FROM ').replace(/.*CMD/s, '')) },
    'nginx:1.29': { Env: ['PATH=/bin'], Cmd: ['httpd', '-f', '-h', '/www'], StopSignal: 'SIGKILL' },
  });
  return `docker() { cat ${archive}; }`;
}
