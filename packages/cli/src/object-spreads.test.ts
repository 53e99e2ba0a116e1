import assert from 'node:assert/strict';
import { test } from 'node:test';

async function rewrite(text: string): Promise<string> {
  const { fastObjectSpreads } = await import(new URL('../scripts/object-spreads.mjs', import.meta.url).href);
  return fastObjectSpreads(text);
}

test('the bundler rewrites object literals that add properties to a leading spread', async () => {
  assert.equal(
    await rewrite("f('😀', { ...a, b: { ...a.b, ...c } });"),
    "f('😀', { ...null, ...a, b: { ...null, ...a.b, ...c } });",
  );
});

test('the bundler keeps plain copies, rest patterns, strings and regular expressions', async () => {
  const text = "const { ...rest } = f({ ...a }, { b, ...a }, [...a, b], '{ ...a, b }', /{...,}/);";
  assert.equal(await rewrite(text), text);
});
