import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { readHistory, startRecord } from './history.js';
import { formatSteps, parseSteps } from './steps.js';

const newFile = () => join(mkdtempSync(join(tmpdir(), 'history-')), 'history.txt');

function run(file: string, startsOnRelease: boolean, passed: string, failed = '') {
  const record = startRecord(file, 'abc1234', startsOnRelease);
  for (const step of parseSteps(passed)) record.passed(step);
  for (const step of parseSteps(failed)) record.failed(step);
}

test('a history names the commit and the violation of a run, and counts only the steps that passed', () => {
  const file = newFile();
  assert.deepEqual(readHistory(file), []);
  run(file, false, 'deploy retire:1+ctrl-c@3', 'replace');
  run(file, false, 'blip');

  assert.match(readFileSync(file, 'utf8'), /^# abc1234\ndeploy retire:1\+ctrl-c@3 # violation in replace\n# abc1234\nblip/m);
  assert.deepEqual(readHistory(file).map(formatSteps), ['deploy retire:1+ctrl-c@3', 'blip']);
});

test('steps on the last release count only once their upgrade has passed', () => {
  const file = newFile();
  run(file, true, 'retire replace', 'upgrade');
  run(file, true, 'patch upgrade deploy');
  assert.deepEqual(readHistory(file).map(formatSteps), ['patch upgrade deploy']);
  assert.match(readFileSync(file, 'utf8'), /^# violation in upgrade, on the last release after: retire replace$/m);
});
