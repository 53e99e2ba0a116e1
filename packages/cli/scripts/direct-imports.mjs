// Rewrites imports from a workspace package's index to the module that defines each name. Otherwise
// the bundler would give every program all modules of a shared index that any program needs: the
// proxy would load validation for kinds that it never creates.
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { packageDir } from './workspace.mjs';

const importsOfOurs = /^(import|export) \{([^}]+)\} from '(@flotilla\/[\w/-]+)';$/gm;
const exportsFromFiles = /^export \{([^}]+)\} from '([^']+)';$/gm;
const manifests = new Map();
const indexes = new Map();

/** Returns a compiled module with its workspace imports and re-exports rewritten to bypass package indexes. */
export function directImports(text) {
  return text.replace(importsOfOurs, (_, keyword, names, specifier) => {
    const index = indexOf(specifier);
    return namesIn(names)
      .map(([wanted, local]) => {
        const { file, name: there } = originOf(index, wanted);
        return `${keyword} { ${there} as ${local} } from ${JSON.stringify(file)};`;
      })
      .join(' ');
  });
}

/** Resolves a specifier such as `@flotilla/api` or `@flotilla/http/server` to a file. */
function indexOf(specifier) {
  const [, name, ...subpath] = specifier.split('/');
  const manifest = manifests.get(name) ?? JSON.parse(readFileSync(join(packageDir(name), 'package.json'), 'utf8'));
  manifests.set(name, manifest);
  return join(packageDir(name), manifest.exports[['.', ...subpath].join('/')].default);
}

/** The file that defines what an index exports by that name, and its name there. */
function originOf(file, name) {
  const next = exportedFrom(file).get(name);
  return next === undefined ? { file, name } : originOf(next.file, next.name);
}

function exportedFrom(file) {
  const known = indexes.get(file);
  if (known !== undefined) return known;
  const found = new Map();
  for (const [, names, from] of readFileSync(file, 'utf8').matchAll(exportsFromFiles)) {
    if (!/^(\.|@flotilla\/)/.test(from)) continue;
    const source = from.startsWith('.') ? join(dirname(file), from) : indexOf(from);
    for (const [there, here] of namesIn(names)) found.set(here, { file: source, name: there });
  }
  indexes.set(file, found);
  return found;
}

/** Parses an import or export list into [name, alias] pairs: `a, b as c` becomes [['a', 'a'], ['b', 'c']]. */
export function namesIn(list) {
  return list
    .split(',')
    .map((item) => item.trim().split(' as '))
    .filter(([name]) => name !== '')
    .map(([name, alias = name]) => [name, alias]);
}
