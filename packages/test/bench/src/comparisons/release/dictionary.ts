import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export interface Literals {
  readonly texts: readonly string[];
  readonly numbers: readonly number[];
}

/** The directories of the API's modules whose code and tests name interesting values. */
const directories = ['kinds', 'pods', 'structural', 'validation', 'warnings'];

/** Finds likely values for a field among the literals in a release's code and tests. */
export class Dictionary {
  readonly #files: readonly string[];
  readonly #found = new Map<string, readonly Literals[]>();

  /** @param modules the `dist` directory of `@flotilla/api` */
  constructor(modules: string) {
    this.#files = directories.flatMap((directory) => {
      const names = readdirSync(join(modules, directory), { recursive: true, encoding: 'utf8' });
      const scripts = names.filter((name) => name.endsWith('.js')).sort();
      return scripts.map((name) => readFileSync(join(modules, directory, name), 'utf8'));
    });
  }

  /** Returns three pools: the literals just after the field's name, those on the lines around it, and those in the same files. */
  literalsOf(field: string): readonly Literals[] {
    let pools = this.#found.get(field);
    if (pools === undefined) {
      const name = `\\b${field.replace(/\W/g, '.')}\\b`;
      const files = this.#files.filter((file) => new RegExp(name).test(file));
      const matches = (pattern: string) => files.flatMap((file) => file.match(new RegExp(pattern, 'gm')) ?? []);
      pools = [matches(`${name}[^,\\n]*`), matches(`^.*${name}.*(\\n.*){0,3}`), files].map(literalsIn);
      this.#found.set(field, pools);
    }
    return pools;
  }
}

function literalsIn(excerpts: readonly string[]): Literals {
  const code = excerpts.join('\n').replace(/^import .*/gm, '');
  const quoted = [...code.matchAll(/(["'])([^\s"'\\]{1,80})\1/g)].map(([, , text = '']) => text);
  // The keys of a table are often the values of an enum.
  const keys = code.match(/\b[A-Z]\w+(?=:)/g) ?? [];
  const numbers = (code.match(/\b\d{1,10}(e\d)?\b/g) ?? []).map(Number);
  return { texts: [...new Set([...quoted, ...keys])], numbers: [...new Set(numbers)] };
}
