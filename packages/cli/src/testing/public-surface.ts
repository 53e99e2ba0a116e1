import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Command } from 'commander';

const productGroups = ['addons', 'control-plane', 'lib', 'node', 'setup'];

function packagesOf(checkout: string): string[] {
  return productGroups
    .map((group) => join(checkout, 'packages', group))
    .flatMap((group) =>
      readdirSync(group, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? join(group, entry.name) : [])),
    )
    .filter((directory) => readdirSync(directory).includes('package.json'));
}

function manifestOf(directory: string): { name: string; exports?: Record<string, { default?: string }> } {
  return JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
}

/** The source file of each import specifier, except for the `internal/*` patterns. */
export function entryPoints(checkout: string): Map<string, string> {
  const entries = new Map<string, string>();
  for (const directory of packagesOf(checkout)) {
    const { name, exports = {} } = manifestOf(directory);
    for (const [subpath, { default: file }] of Object.entries(exports))
      if (file !== undefined && !subpath.includes('*'))
        entries.set(join(name, subpath), join(directory, file.replace(/^\.\/dist\/(.*)\.js$/, 'src/$1.ts')));
  }
  return entries;
}

/** The routes that a source file registers. Some are registered in loops, so every other path in such a file counts too. */
export function routesIn(source: string): string[] {
  if (!/\bapp\.(get|post|put|patch|delete|all|route)\b|case '\/|pathname === '\//.test(source)) return [];
  const text = source
    .replace(/^\s*(\/\/|\/?\*).*$/gm, '')
    .replace(/\$\{[^}]*}/g, '/:')
    .replace(/\/+:\w*/g, '/:');
  const calls = [...text.matchAll(/\.(get|post|put|patch|delete|all)(?:<.*?>)?\(\s*['`](\/[^'`\s]*)['`]/g)];
  return [...calls.map(([, method, path]) => `${method} ${path}`), ...(text.match(/(?<=')\/[\w/.:*-]+(?=')/g) ?? [])];
}

export function routes(checkout: string): string[] {
  return packagesOf(checkout).flatMap((directory) => {
    const { name } = manifestOf(directory);
    return readdirSync(join(directory, 'src'), { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts') && !/\.test\.ts$|\b(testing|generated)\//.test(file))
      .flatMap((file) => routesIn(readFileSync(join(directory, 'src', file), 'utf8')))
      .map((route) => `${name} ${route}`);
  });
}

/** The kinds and subresources in the support table, which another test keeps equal to the API server's list. */
export function apiResources(checkout: string): string[] {
  const path = join(checkout, 'packages/docs/reference/support.md');
  // Until release 0.8, the manual had no folders.
  const page = readFileSync(existsSync(path) ? path : join(checkout, 'packages/docs/support.md'), 'utf8');
  return [...page.matchAll(/^\| `((?:\S+\/)?v\d\w*)` \| (.*) \|$/gm)].flatMap(([, version, kinds = '']) =>
    [...kinds.matchAll(/(\w+)(?: \((.*?)\))?/g)].flatMap(([, kind, subresources = '']) =>
      ['', ...(subresources.match(/\w+/g) ?? [])].map((subresource) => `${version} ${kind}/${subresource}`),
    ),
  );
}

/** A command, and what it accepts: its flags, with `=` if they take a value, and each number of arguments. */
type Usage = readonly [command: string, accepted: readonly string[]];

export function usagesOf(command: Command, path: string): Usage[] {
  const accepted = command.options.flatMap(({ short, long, required, optional }) =>
    [short ?? [], long ?? []].flat().flatMap((flag) => {
      if (optional) return [flag, `${flag}=`];
      return required ? `${flag}=` : flag;
    }),
  );
  const { registeredArguments: positional } = command;
  for (let count = positional.filter(({ required }) => required).length; count <= positional.length; count++)
    accepted.push(String(count));
  if (positional.some(({ variadic }) => variadic)) accepted.push('...');
  const inner = command.commands.flatMap((child) =>
    [child.name(), ...child.aliases()].flatMap((name) => usagesOf(child, `${path} ${name}`)),
  );
  return [[path, accepted], ...inner];
}

/** The commands and daemons of a built checkout. */
export async function usages(checkout: string): Promise<Usage[]> {
  const load = (file: string) => import(pathToFileURL(join(checkout, 'packages/cli/dist', file)).href);
  const { subcommands } = await load('commands/index.js');
  const { createProgram } = await load('commands/run-command.js');
  const { daemonNames } = await load('daemons.js');
  const found = usagesOf(await createProgram(Object.values(subcommands), () => {}), 'flotilla');
  for (const name of daemonNames) {
    const help = execFileSync(process.execPath, [join(checkout, 'packages/cli/bundle/main.js'), name, '--help'], {
      encoding: 'utf8',
    });
    const flags = help.replace(/^Rejected:.*/ms, '').match(/(?<=^ {2,4}(?:-\S+, )?)--?\w[\w-]*/gm) ?? [];
    found.push([`flotilla ${name}`, flags]);
  }
  return found;
}
