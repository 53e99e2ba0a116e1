import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { formatStep, formatSteps, parseSteps, type Step } from './steps.js';

export interface RunRecord {
  passed(step: Step): void;
  failed(step: Step): void;
}

/**
 * A history has one line for each cluster, with the steps that passed there. `#` starts a comment.
 * @returns the steps of each cluster
 */
export function readHistory(file: string): readonly (readonly Step[])[] {
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
  return lines.map((line) => parseSteps(line.replace(/#.*/, ''))).filter((steps) => steps.length > 0);
}

/** Appends a run to a history, step by step, so that a run that is killed keeps what it has shown. */
export function startRecord(file: string, commit: string, startsOnRelease: boolean): RunRecord {
  appendFileSync(file, `\n# ${commit}\n`);

  // Without their upgrade, the steps on the last release would read as steps on this commit.
  let awaitsUpgrade = startsOnRelease;
  const unwritten: Step[] = [];
  return {
    passed(step) {
      unwritten.push(step);
      awaitsUpgrade &&= step.name !== 'upgrade';
      if (!awaitsUpgrade) appendFileSync(file, `${formatSteps(unwritten.splice(0))} `);
    },
    failed(step) {
      const where = awaitsUpgrade ? `, on the last release after: ${formatSteps(unwritten)}` : '';
      appendFileSync(file, `# violation in ${formatStep(step)}${where}`);
    },
  };
}
