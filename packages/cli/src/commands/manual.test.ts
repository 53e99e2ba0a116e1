// @test bundle
// @test reads=**.md

import assert from 'node:assert/strict';
import { relative } from 'node:path';
import { before, test } from 'node:test';
import { checkoutRoot } from '@flotilla/cluster';
import { daemonCommand } from '@flotilla/process';
import { codeIn, markdownPages } from '@flotilla/testing';
import type { Command } from 'commander';
import { daemonNames, loadDaemon } from '../daemons.js';
import { subcommands } from './index.js';
import { createProgram } from './run-command.js';

let program: Command;

before(async () => {
  program = await createProgram(Object.values(subcommands), () => {});
  for (const name of daemonNames) program.addCommand(daemonCommand(await loadDaemon(name)).name(name));
});

/** The words after each `flotilla`, `scripts/flotilla`, `scripts/up` and `scripts/down`, without quoted values. */
function invocations(code: string): string[][] {
  const text = code
    .replaceAll('\\\n', ' ')
    .replace(/scripts\/(up|down)\b/g, ' flotilla $1')
    .replace(/'[^'\n]*'|#.*/g, '');
  return [...text.matchAll(/(?<=^|[\s(]|scripts\/)flotilla +([a-z][^\n;|&)]*)/g)].map(([, words = '']) =>
    words.trim().split(/\s+/),
  );
}

function mistakes(command: Command, words: readonly string[]): string[] {
  const [first = '', ...rest] = words;
  const inner = command.commands.find((one) => [one.name(), ...one.aliases()].includes(first));
  if (inner !== undefined) return mistakes(inner, rest);
  if (command.commands.length > 0 && /^[a-z]/.test(first)) return [`no command "${first}"`];
  const options = [...command.options, ...(command.parent?.options ?? [])];
  const known = ['--help', ...options.flatMap(({ short, long }) => [short, long])];
  const flags = words.flatMap((word) => /^--?[a-z][\w-]*/i.exec(word) ?? []);
  return flags.filter((flag) => !known.includes(flag)).map((flag) => `no flag ${flag}`);
}

test('the docs check reports unknown commands and flags', () => {
  const code = `eval "$(./scripts/flotilla environment)"; ./scripts/up --nodes 2 \\\n --node=1 && flotilla store snapshot save f --to x`;
  assert.deepEqual(
    invocations(code).flatMap((words) => mistakes(program, words)),
    ['no command "environment"', 'no flag --node', 'no flag --to'],
  );
});

test('every flotilla command and flag that the docs show exists', () => {
  const shown = markdownPages().flatMap((page) =>
    codeIn(page)
      .flatMap(invocations)
      .map((words) => ({ page: relative(checkoutRoot, page), words })),
  );
  assert.ok(shown.length > 200, String(shown.length));
  assert.deepEqual(
    shown.flatMap(({ page, words }) => mistakes(program, words).map((mistake) => `${page}: ${words.join(' ')}: ${mistake}`)),
    [],
  );
});
