import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { StateDir } from '@flotilla/cluster';
import { runProgramSync } from '@flotilla/system';
import { errorLine } from './error-line.ts';

function lineOf(attempt: () => unknown): string {
  try {
    attempt();
  } catch (error) {
    return errorLine(error);
  }
  return assert.fail('it did not throw');
}

test('a system error is one line that says what to do', () => {
  assert.match(
    lineOf(() => readFileSync('/missing/file')),
    /^Error: ENOENT.*; check the path.*$/,
  );
  assert.match(
    lineOf(() => readFileSync('/')),
    /^Error: EISDIR.*; name a file instead$/,
  );
  assert.match(errorLine(spawnSync('no-such-program').error), /^Error: .*; install no-such-program, or add it to PATH$/);
  assert.throws(
    () => runProgramSync(['no-such-program']),
    (error) => errorLine(error) === 'Error: no-such-program is not installed; install it, or add it to PATH',
  );
  const denied = Object.assign(new Error('EACCES: permission denied'), { code: 'EACCES', path: '/etc/hidden/cluster.json' });
  assert.match(errorLine(denied), process.getuid?.() === 0 ? /permissions of \/etc$/ : /\/etc belongs to root: .* sudo$/);
});

test("a terminal's escapes in a missing path are spelled out", () => {
  assert.match(
    lineOf(() => readFileSync('/missing/\x1b[2J\r\x9b')),
    /'\/missing\/\\x1b\[2J\\x0d\\x9b'/,
  );
  assert.equal(errorLine(new Error('größe:\r\n\tone\n')), 'Error: größe:\r\n\tone\n');
});

test('a programming error keeps its stack trace', () => {
  assert.match(errorLine(new TypeError('x is not a function')), /\n {4}at /);
});

test('the error for a corrupt cluster.json names the file and says how to recover', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-'));
  t.after(() => rmSync(directory, { recursive: true }));
  for (const text of ['', '{"cluster":', 'null', '{}', '{"cluster":{},"specs":[null]}']) {
    writeFileSync(join(directory, 'cluster.json'), text);
    assert.match(
      lineOf(() => new StateDir(directory).load()),
      /^Error: .*cluster\.json is damaged; restore it .*$/,
    );
  }
});
