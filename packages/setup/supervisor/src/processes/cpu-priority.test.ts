import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { getPriority } from 'node:os';
import { test } from 'node:test';
import { silentLogger } from '@flotilla/base';
import { probe, requires } from '@flotilla/testing';
import { prioritize } from './cpu-priority.ts';

const mayRaise = probe('raising a CPU priority', 'sh', '-c', '[ "$(nice -n -5 nice)" -eq $(($(nice) - 5)) ]');

test('the API server gets a higher CPU priority, and the kubelet does not', requires(mayRaise), (t) => {
  const steps = (['apiserver', 'kubelet'] as const).map((component) => {
    const child = spawn('sleep', ['60']);
    t.after(() => child.kill());
    const pid = child.pid ?? assert.fail('sleep did not start');
    prioritize({ name: component, component }, pid, silentLogger);
    return getPriority(pid) - getPriority();
  });
  assert.deepEqual(steps, [-5, 0]);
});
