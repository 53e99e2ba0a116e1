// @test bundle

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TokenOptions } from '../../config/tokens/bootstrap-token.js';
import { reuseTokens } from './earlier-credentials.js';

const options: TokenOptions = { description: 'init', usages: ['signing', 'authentication'], groups: ['nodes'], expiresMs: 24 };

const cases: readonly [string, Partial<TokenOptions>, Partial<TokenOptions>, boolean][] = [
  ['has half of its lifetime left', { expiresMs: 12, usages: ['authentication', 'signing'] }, {}, true],
  ['has less left', { expiresMs: 11 }, {}, false],
  ['lasts longer than wanted', { expiresMs: 25 }, {}, false],
  ['never expires, as wanted', { expiresMs: undefined }, { expiresMs: undefined }, true],
  ['never expires, but should', { expiresMs: undefined }, {}, false],
  ['expires, but should not', {}, { expiresMs: undefined }, false],
  ['has other groups', { groups: ['nodes', 'admins'] }, {}, false],
  ['has other usages', { usages: ['signing'] }, {}, false],
  ['has another description', { description: 'for Ann' }, {}, false],
];

for (const [title, existing, wanted, isReused] of cases) {
  test(`a token that ${title} is ${isReused ? '' : 'not '}reused`, () => {
    const [chosen] = reuseTokens(
      [{ token: undefined, options: { ...options, ...wanted } }],
      [{ ...options, ...existing, token: 'old' }],
      0,
    );
    assert.equal(chosen?.token, isReused ? 'old' : undefined);
  });
}

test('no token is used for two entries', () => {
  const entries = (...tokens: (string | undefined)[]) => tokens.map((token) => ({ token, options }));
  const existing = ['given', 'old'].map((token) => ({ ...options, token }));
  assert.deepEqual(reuseTokens(entries(undefined, undefined, 'given'), existing, 0), entries('old', undefined, 'given'));
});
