// @test process=own

import '../testing/browser-globals.ts';
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lastEnding, signIn, signOut } from './session.ts';

function storageOf(items: Map<string, string>) {
  return {
    getItem: (key: string) => items.get(key) ?? null,
    setItem: (key: string, value: string) => items.set(key, value),
    removeItem: (key: string) => items.delete(key),
  };
}

/** A browser without a session, and the tokens that its server has ended. */
function browser() {
  const state = { stored: new Map<string, string>(), ended: [] as string[], unreachableFor: '' };
  async function fetch(path: string, { headers }: { headers: { authorization: string } }) {
    if (path === '/healthz') return { ok: true };
    const token = headers.authorization.replace('Bearer ', '');
    if (token === state.unreachableFor) throw new Error('offline');
    state.ended.push(token);
    return { ok: true };
  }
  const storages = { localStorage: storageOf(state.stored), sessionStorage: storageOf(new Map()) };
  Object.assign(globalThis, { ...storages, location: { replace() {} }, fetch });
  return state;
}

test('a sign-in ends the session that it replaces, and no other', async () => {
  const { stored, ended } = browser();
  for (const token of ['first', 'first', 'second']) await signIn(token);
  assert.deepEqual([ended, [...stored.values()]], [['first'], ['second']]);
});

test('Sign out ends a replaced session that could not be ended before, or says that it is unconfirmed', async () => {
  for (const [unreachableFor, ended, ending] of [
    ['', ['second', 'first'], null],
    ['first', ['second'], 'unconfirmed'],
  ] as const) {
    const state = Object.assign(browser(), { unreachableFor: 'first' });
    for (const token of ['first', 'second']) await signIn(token);

    state.unreachableFor = unreachableFor;
    await signOut();
    assert.deepEqual([state.ended, lastEnding(), state.stored.size], [ended, ending, 0]);
  }
});
