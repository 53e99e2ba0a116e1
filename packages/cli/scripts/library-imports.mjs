// Tree-shakes the two CommonJS libraries that nearly every daemon uses a small part of, which esbuild cannot do. The sources
// import only public names. The file behind each name is found by loading the installed version, so no internal path is assumed.
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { namesIn } from './direct-imports.mjs';

const libraryImports = /^(import|export) \{([^}]+)\} from '(undici|prom-client)';$/gm;

/** Rewrites a compiled module's imports to bypass the libraries' indexes. An import of a name that the index itself defines stays. */
export function directLibraryImports(path, text) {
  return text.replace(libraryImports, (statement, keyword, names, name) => {
    const library = load(name, path);
    const bindings = namesIn(names).map(([wanted, local]) => [local, expressionFor(library, wanted)]);
    if (bindings.some(([, expression]) => expression === undefined)) return statement;
    const declaration = `const ${bindings.map((binding) => binding.join(' = ')).join(', ')};`;
    return `${keyword === 'export' ? 'export ' : ''}${declaration}${name === 'undici' ? addDispatcherMethods(library) : ''}`;
  });
}

/** Returns the exports of a library's index, and the library's other modules. */
function load(name, importer) {
  const require = createRequire(importer);
  const index = require.resolve(name);
  const exports = require(index);
  const isInternal = ({ filename }) => filename !== index && filename.startsWith(`${dirname(index)}/`);
  return { exports, modules: Object.values(require.cache).filter(isInternal) };
}

/** Returns code that evaluates to one of the library's public classes or functions, or undefined if only its index has it. */
function expressionFor({ exports, modules }, name) {
  if (typeof exports[name] !== 'function') return undefined;
  const whole = modules.find((module) => module.exports === exports[name]);
  if (whole !== undefined) return requireCall(whole);
  const owner = modules.find((module) => module.exports[name] === exports[name]);
  return owner && `${requireCall(owner)}.${name}`;
}

/** Returns code that adds `request`, `upgrade` and the like to every dispatcher, as undici's index does. */
function addDispatcherMethods(undici) {
  const methods = Object.entries(undici.exports.Dispatcher.prototype);
  if (methods.length === 0) return '';
  const dispatcher = expressionFor(undici, 'Dispatcher');
  const owner = undici.modules.find(({ exports }) => methods.every(([name, method]) => exports[name] === method));
  if (dispatcher === undefined || owner === undefined)
    throw new Error(
      "cannot bundle undici: no module exports its Dispatcher's methods; adapt library-imports.mjs to this version",
    );
  return ` Object.assign(${dispatcher}.prototype, ${requireCall(owner)});`;
}

function requireCall({ filename }) {
  return `require(${JSON.stringify(filename)})`;
}
