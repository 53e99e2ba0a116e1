import { RE2JS } from 're2js';

/**
 * Limit on the compiled size of a regular expression, as `regexpSteps` estimates it. Each unit costs
 * microseconds to compile, and to match against each input character.
 */
const stepsMax = 20_000;

/**
 * Compiles a Go (RE2) regular expression. Matching takes linear time, even for untrusted patterns
 * and input.
 * @throws Error with Go's message if the pattern is invalid, or so large that it would block the
 *   process
 */
export function compileGoRegexp(pattern: string): RE2JS {
  if (regexpSteps(pattern) > stepsMax) throw new RangeError('error parsing regexp: expression too large');
  return RE2JS.compile(pattern);
}

/**
 * Estimates an upper bound on the compiled size, with counted repetitions expanded: `(ab){3}` has
 * about 12 steps.
 */
export function regexpSteps(pattern: string): number {
  const outer: number[] = [];
  let steps = 0;
  let last = 0;
  for (let at = 0; at < pattern.length; at++) {
    const character = pattern[at];
    if (character === '(') {
      outer.push(steps);
      steps = 0;
    } else if (character === ')') {
      last = steps + 2;
      steps = (outer.pop() ?? 0) + last;
    } else if (character === '{') {
      const [all = '{', least = '1', most = least] = /^\{(\d+)(?:,(\d+)?)?\}/.exec(pattern.slice(at, at + 20)) ?? [];
      steps += last * Math.max(Number(most) - 1, 0);
      at += all.length - 1;
    } else {
      last = 1;
      steps += 1;
      at = endOfAtom(pattern, at);
    }
  }
  return outer.reduce((sum, more) => sum + more, steps);
}

/**
 * Returns the last index of the atom at `start`: a character, an escape, a quotation (`\Q…\E`) or a
 * class.
 */
function endOfAtom(pattern: string, start: number): number {
  if (pattern.startsWith('\\Q', start)) {
    const end = pattern.indexOf('\\E', start + 2);
    return end < 0 ? pattern.length : end + 1;
  }
  if (pattern[start] === '\\') return start + 1;
  if (pattern[start] !== '[') return start;
  let at = start + 1;
  if (pattern[at] === '^') at += 1;
  if (pattern[at] === ']') at += 1;
  while (at < pattern.length && pattern[at] !== ']') at += pattern[at] === '\\' ? 2 : 1;
  return at;
}
