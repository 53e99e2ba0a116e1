import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Preloaded into `flotilla`. An operation writes or removes its journal file between two steps, so this kills the process
 * there, unless an earlier run was killed after the same step.
 */
const preload = `const fs = require('node:fs');
const { KILLED_STEPS: log, KILL_ONLY_AFTER: only } = process.env;
delete process.env.NODE_OPTIONS;
let step;
for (const name of ['renameSync', 'rmSync']) {
  const original = fs[name];
  fs[name] = (...args) => {
    if (!/\\/operation-[\\w-]+\\.json$/.test(String(args[name === 'rmSync' ? 0 : 1]))) return original(...args);
    const killed = fs.existsSync(log) ? fs.readFileSync(log, 'utf8').split(' ') : [];
    if (step !== undefined && (only ? step === only : !killed.includes(step))) {
      fs.appendFileSync(log, step + ' ');
      process.kill(process.pid, 'SIGKILL');
    }
    if (name === 'renameSync') step = JSON.parse(fs.readFileSync(args[0], 'utf8')).step;
    return original(...args);
  };
}
require('node:module').syncBuiltinESMExports();`;

let sequences = 0;

/**
 * @param only the ID of a step
 * @returns a prefix for a shell command. Each run with it is killed after `only`, or else after one more step.
 */
export function killAfterStep(directory: string, only = ''): string {
  const path = join(directory, 'kill-after-step.cjs');
  writeFileSync(path, preload);
  return `NODE_OPTIONS=--require=${path} KILLED_STEPS=${join(directory, `killed-${++sequences}`)} KILL_ONLY_AFTER=${only}`;
}
