/** The directory of a drawn project, as its owner writes and edits it. */

import { appendFileSync, chmodSync, lchownSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import type { Project } from './draw.ts';

/**
 * @param name the project's. It is in each command, by which the test finds the container.
 * @param edits by service, how often its mounted files were edited. As a label, which Flotilla ignores, this makes Compose
 * replace the same containers as a release does.
 */
export function composeFile(name: string, { services }: Project, edits: ReadonlyMap<string, number>): string {
  const entries = Object.entries(services).map(([service, keys]) => {
    const labels = edits.has(service) && { labels: { edits: edits.get(service) } };
    return [service, { command: ['sh', '/agent', name, service], ...keys, ...labels }];
  });
  const volumes = ['seed', 'state', ...Object.keys(services).map((service) => `bare-${service}`)];
  const file = {
    name,
    services: Object.fromEntries(entries),
    networks: { back: { internal: true } },
    volumes: Object.fromEntries(volumes.map((volume) => [volume, {}])),
    secrets: { password: { file: './password.txt' }, token: { environment: 'WORD' } },
    configs: { inline: { content: 'costs $$5' } },
  };
  return stringify(file, { collectionStyle: 'block', aliasDuplicateObjects: false, version: '1.1', lineWidth: 0 });
}

/** Creates a file, or without content a directory. */
function create({ owner, umask }: Project, path: string, content?: string, mode = content === undefined ? 0o777 : 0o666): void {
  if (content === undefined) mkdirSync(path);
  else writeFileSync(path, content);
  chmodSync(path, mode & ~umask);
  lchownSync(path, ...owner);
}

export function createFiles(directory: string, project: Project): void {
  const at = (path: string) => join(directory, path);
  mkdirSync(directory);
  writeFileSync(at('.env'), "WORD='pa$$word'\n");
  for (const path of ['empty', 'site', 'data']) create(project, at(path));
  for (const path of ['app.conf', 'state.ini', 'password.txt']) create(project, at(path), `${path}\n`);
  if (project.hasPhoto) create(project, at('site/photo'), 'pixels, '.repeat(2 ** 18));

  for (const tree of ['site', 'data']) {
    for (const path of ['sub', 'void']) create(project, at(`${tree}/${path}`));
    for (const path of ['index', 'sub/old']) create(project, at(`${tree}/${path}`), `${path}\n`);
    create(project, at(`${tree}/run.sh`), 'true\n', 0o777);
    create(project, at(`${tree}/key`), 'private\n', 0o600);
    symlinkSync('index', at(`${tree}/link`));
    lchownSync(at(`${tree}/link`), ...project.owner);
  }
}

/** Edits in place, because a container of Docker does not see a mounted file that was replaced. */
export function editFiles(directory: string, project: Project, source: string, token: string): void {
  const path = join(directory, source);
  if (source !== './site' && source !== './data') {
    appendFileSync(path, `${token}\n`);
    return;
  }
  appendFileSync(join(path, 'index'), `${token}\n`);
  create(project, join(path, token), 'new\n');
  rmSync(join(path, 'sub/old'), { force: true });
}
