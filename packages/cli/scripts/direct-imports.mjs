// Rewrites imports from a workspace package's index to the module that defines each name. Otherwise
// the bundler would give every program all modules of a shared index that any program needs: the
// proxy would load validation for kinds that it never creates.
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { packageDir } from './workspace.mjs';

const importsOfOurs = /^import \{([^}]+)\} from '@flotilla\/([\w-]+)(\/[\w-]+)?';$/gm;
const exportsFromFiles = /^export \{([^}]+)\} from '([^']+)';$/gm;
const manifests = new Map();
const indexes = new Map();

/** Returns a compiled module with its workspace imports rewritten to bypass package indexes. */
export function directImports(text) {
  return text.replace(importsOfOurs, (_, names, name, entry = '') => {
    const index = indexOf(name, entry);
    return namesIn(names)
      .map(([wanted, local]) => {
        const { file, name: there } = originOf(index, wanted);
        return `import { ${there} as ${local} } from ${JSON.stringify(file)};`;
      })
      .join(' ');
  });
}

/** Returns the file that a workspace package exports at the subpath `entry`, such as '' or '/testing'. */
function indexOf(name, entry) {
  const manifest = manifests.get(name) ?? JSON.parse(readFileSync(join(packageDir(name), 'package.json'), 'utf8'));
  manifests.set(name, manifest);
  return join(packageDir(name), manifest.exports[`.${entry}`].default);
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
    if (!from.startsWith('.')) continue;
    for (const [there, here] of namesIn(names)) found.set(here, { file: join(dirname(file), from), name: there });
  }
  indexes.set(file, found);
  return found;
}

/** Parses an import or export list into [name, alias] pairs: `a, b as c` becomes [['a', 'a'], ['b', 'c']]. */
function namesIn(list) {
  return list
    .split(',')
    .map((item) => item.trim().split(' as '))
    .filter(([name]) => name !== '')
    .map(([name, alias = name]) => [name, alias]);
}
