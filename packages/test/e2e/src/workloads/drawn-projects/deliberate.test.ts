// @test reads=packages/docs/reference/docker-differences.md

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { checkout } from '../../harness/checkout.ts';
import { deliberate } from './deliberate.ts';

test('the comparison with Docker allows exactly the differences that the manual lists', () => {
  const page = readFileSync(join(checkout, 'packages/docs/reference/docker-differences.md'), 'utf8');
  const cases = [...page.matchAll(/^\| (?!Case )(.+?) \|/gm)].map(([, name]) => name);
  assert.deepEqual(cases.toSorted(), Object.keys(deliberate).toSorted());
});
