import { parse } from 'acorn';
import { simple } from 'acorn-walk';

/**
 * Rewrites `{ ...a, b }` to the equivalent `{ ...null, ...a, b }`. On Node.js 20, V8 clones a leading spread, and then
 * creates a new hidden class for every property that is added to every clone. That takes microseconds per object, and
 * defeats the inline caches of all code that reads it. An object that starts empty shares its hidden classes.
 */
export function fastObjectSpreads(text) {
  if (!/\{\s*\.\.\./.test(text)) return text;
  const starts = [0];
  simple(parse(text, { ecmaVersion: 'latest', sourceType: 'module' }), {
    ObjectExpression({ properties }) {
      if (properties.length > 1 && properties[0].type === 'SpreadElement') starts.push(properties[0].start);
    },
  });
  starts.sort((a, b) => a - b);
  return starts.map((start, index) => text.slice(start, starts[index + 1])).join('...null, ');
}
