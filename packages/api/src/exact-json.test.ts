import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { jsonText, parseJson } from './exact-json.js';

const long = 1234567890123456789n;

for (const [text, value] of [
  ['1234567890123456789', 1234567890123456789n],
  ['-9223372036854775808', -9223372036854775808n],
  ['9223372036854775807', 9223372036854775807n],
  ['9007199254740991', 9007199254740991],
  ['9007199254740992', 9007199254740992n],
  ['-9007199254740993', -9007199254740993n],
  ['9223372036854775808', 2 ** 63],
  ['100000000000000000000', 1e20],
  ['1234567890123456789.0', Number(long)],
  ['1234567890123456789e0', Number(long)],
  ['3.14159265358979323846', Math.PI],
  ['1e-1234567890123456789', 0],
] as const) {
  test(`${text} is ${typeof value === 'bigint' ? 'kept' : 'a number'}`, () => {
    assert.equal(parseJson(text), value);
    assert.deepEqual(parseJson(`{"id": ${text}\n, "ids":[1,${text}]}`), { id: value, ids: [1, value] });
  });
}

test('a text that looks like a long number stays a text', () => {
  const value = { '1234567890123456789': 'id: 1234567890123456789, "\\', long: '1234567890123456789', id: 5 };
  assert.deepEqual(parseJson(JSON.stringify(value)), value);
});

test('what is no JSON fails as in JSON.parse, with or without a long number', () => {
  for (const text of ['', '{"a":1234567890123456789', '[01234567890123456789]', '[1234567890123456789,]', '{"a"}']) {
    let wanted: unknown;
    try {
      JSON.parse(text);
    } catch (error) {
      wanted = error;
    }
    assert.ok(wanted instanceof SyntaxError);
    assert.throws(() => parseJson(text), wanted);
  }
});

test('beside a long number everything is read as JSON.parse reads it', () => {
  fc.assert(
    fc.property(fc.json(), fc.constantFrom(undefined, 1, 4), (json, indent) => {
      const value: unknown = JSON.parse(json, (_name, member) => (Number.isInteger(member) ? (member % 1_000) + 0 : member));
      const text = JSON.stringify([value, 0], undefined, indent);
      assert.deepEqual(parseJson(text), [value, 0]);
      assert.deepEqual(parseJson(text.replace(/0(?=\s*\]$)/, String(long))), [value, long]);
    }),
  );
});

test('beside a long number everything is written as JSON.stringify writes it', () => {
  const values = fc.anything({ withNullPrototype: false });
  fc.assert(
    fc.property(values, fc.constantFrom(undefined, 2), (value, indent) => {
      assert.equal(jsonText([value, undefined], indent), JSON.stringify([value, undefined], undefined, indent));
      const wanted = JSON.stringify({ value, undefined, long: 0 }, undefined, indent);
      assert.equal(jsonText({ value, undefined, long }, indent), wanted.replace(/0(?=\s*\}$)/, String(long)));
    }),
  );
});

test('every whole number of 64 bits comes back with the same digits', () => {
  fc.assert(
    fc.property(fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }), (number) => {
      const text = `{"id":${number}}`;
      assert.equal(jsonText(parseJson(text)), text);
    }),
  );
});

test('a long run of digits takes no longer than its length', () => {
  const text = `["${'1'.repeat(2_000_000)}","${'a123456789012345'.repeat(100_000)}"]`;
  const before = process.cpuUsage();
  assert.deepEqual(parseJson(text), JSON.parse(text));
  const cpuMs = process.cpuUsage(before).user / 1_000;
  assert.ok(cpuMs < 1_000, `${cpuMs} ms of CPU time`);
});
