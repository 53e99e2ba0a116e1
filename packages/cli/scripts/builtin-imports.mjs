const namedImport = /^import \{([^}]+)\} from ['"](node:[\w/]+)['"];/gm;

/**
 * Replaces named imports of Node.js built-in modules with `process.getBuiltinModule`. An `import` evaluates all of a
 * built-in's lazy exports: on Node.js 24, importing `node:http` loads the whole `fetch` implementation.
 */
export function lazyBuiltins(text) {
  return text.replace(
    namedImport,
    (_, names, module) => `const {${names.replaceAll(' as ', ': ')}} = globalThis.process.getBuiltinModule('${module}');`,
  );
}
