import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { StateDir } from './state-dir.js';

function newState(t: TestContext): { readonly state: StateDir; readonly session: string } {
  const [root, session] = ['state', 'session'].map((name) => mkdtempSync(join(tmpdir(), `flotilla-${name}-`)));
  const state = new StateDir(root!);
  const before = process.env['XDG_RUNTIME_DIR'];
  process.env['XDG_RUNTIME_DIR'] = session!;
  t.after(() => {
    if (before === undefined) delete process.env['XDG_RUNTIME_DIR'];
    else process.env['XDG_RUNTIME_DIR'] = before;
    for (const folder of [root!, session!, state.sockets]) rmSync(folder, { recursive: true, force: true });
  });
  return { state, session: session! };
}

test('a service and people in any session find the same supervisor', (t) => {
  const { state } = newState(t);
  const inSession = state.answeringSocket;
  delete process.env['XDG_RUNTIME_DIR'];
  assert.equal(state.answeringSocket, inSession);
  assert.equal(state.controlSocket, inSession);
});

test('a supervisor of an older version is found in the folder of its session, until a newer one runs', (t) => {
  const { state, session } = newState(t);
  const old = join(session, basename(state.sockets), 'supervisor.sock');
  mkdirSync(join(old, '..'));
  writeFileSync(old, '');
  assert.equal(state.answeringSocket, old);
  state.makeSockets();
  writeFileSync(state.controlSocket, '');
  assert.equal(state.answeringSocket, state.controlSocket);
});

test('a folder for sockets that others can open is refused', (t) => {
  const { state } = newState(t);
  state.makeSockets();
  state.makeSockets();
  chmodSync(state.sockets, 0o755);
  assert.throws(() => state.makeSockets(), /must be a directory that only this user can access/);
});
