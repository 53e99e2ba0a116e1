import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { fileRequires, longRun, program, requires, until } from '@flotilla/testing';
import { lockPath, takeLock } from './process-lock.js';

const { test } = fileRequires(program('flock'));
const now = (holder: string) => ({ holder, waitMs: 0 });

test('a second taker is refused with the name of the first, until that releases the lock', async () => {
  const subject = randomUUID();
  const release = await takeLock(subject, now('first'));
  await assert.rejects(
    takeLock(subject, now('second')),
    new RegExp(`first is running on this machine as process ${process.pid}`),
  );
  (await takeLock(randomUUID(), now('unrelated')))();

  release();
  const releaseNext = await takeLock(subject, now('second'));
  release();
  await assert.rejects(takeLock(subject, now('third')), /second is running/);
  releaseNext();
  assert.ok(!existsSync(lockPath(subject)));
});

test('takers that wait get the lock one at a time, and say once for whom they wait', async () => {
  const subject = randomUUID();
  const printed: string[] = [];
  const release = await takeLock(subject, now('first'));
  const events: string[] = [];
  const work = async () => {
    const done = await takeLock(subject, { holder: 'next', waitMs: 60_000, print: (line) => printed.push(line) });
    events.push('in');
    await setTimeout(1);
    events.push('out');
    done();
  };

  const working = Promise.all([work(), work()]);
  await until(() => printed.length === 2);
  assert.deepEqual(events, []);
  release();
  await working;
  assert.deepEqual(events, ['in', 'out', 'in', 'out']);
  assert.equal(printed.filter((line) => line.startsWith('Waiting, because first is running')).length, 2);
});

test('the lock ends with a killed process, even if its child lives on', requires(longRun), async (t) => {
  const subject = randomUUID();
  const script = `const { takeLock } = await import(${JSON.stringify(new URL('./process-lock.js', import.meta.url).href)});
    await takeLock('${subject}', { holder: 'victim', waitMs: 0 });
    console.log((await import('node:child_process')).spawn('sleep', ['60'], { stdio: 'ignore' }).pid);`;
  const victim = spawn(process.execPath, ['--input-type=module', '-e', script], { stdio: ['ignore', 'pipe', 'inherit'] });
  const [child] = await once(victim.stdout, 'data');
  t.after(() => process.kill(Number(String(child))));
  await assert.rejects(takeLock(subject, now('next')), /victim is running/);

  victim.kill('SIGKILL');
  await once(victim, 'exit');
  assert.ok(existsSync(lockPath(subject)), 'the file stays, as after a power cut');
  (await takeLock(subject, now('next')))();
});

test("a link in the lock file's place is not followed", async (t) => {
  const subject = randomUUID();
  const target = join(tmpdir(), subject);
  writeFileSync(target, 'precious');
  symlinkSync(target, lockPath(subject));
  t.after(() => [target, lockPath(subject)].map((path) => rmSync(path)));

  await assert.rejects(takeLock(subject, now('first')), /cannot lock .*remove the file/);
  assert.equal(readFileSync(target, 'utf8'), 'precious');
});
