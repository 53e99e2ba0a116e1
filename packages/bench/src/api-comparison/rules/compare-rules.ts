import { readFileSync } from 'node:fs';
import type { Comparison, Run } from '../comparison.js';
import { compareExpressions } from './compare-expressions.js';
import { RandomExpressions } from './random-expressions.js';

/** Of one definition: Kubernetes bounds what all its rules may cost together. */
const rulesAtOnce = 50;

export const rules: Comparison = {
  what: 'compile CEL rules, and validate an object with them',
  flags: { file: 'expressions, one a line, in place of those of chance' },
  cases: 400,

  async compare(run: Run) {
    const { servers, name, print } = run;
    const expressions = expressionsOf(run);
    let differences = 0;
    for (let from = 0; from < expressions.length; from += rulesAtOnce) {
      const some = expressions.slice(from, from + rulesAtOnce);
      for (const { expression, ours, theirs } of await compareExpressions(servers, `g${from}.${name}.io`, some)) {
        differences++;
        print(`\n${expression}\n  ours   ${ours}\n  theirs ${theirs}`);
      }
    }
    return differences;
  },
};

function expressionsOf({ flags: { file }, random, cases }: Run): readonly string[] {
  if (file === undefined) {
    const made = new RandomExpressions(random);
    return Array.from({ length: cases }, () => made.printable());
  }
  const lines = readFileSync(file, 'utf8').split('\n');
  return lines.filter((line) => line !== '' && !line.startsWith('#'));
}
