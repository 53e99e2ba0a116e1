import assert from 'node:assert/strict';
import { test } from 'node:test';
import { confirmCount, type UsageSample } from './confirm.js';

type Usage = Readonly<Record<string, string>>;

const rows: readonly (readonly [string, Usage, Usage, UsageSample | undefined, Usage, boolean])[] = [
  ['records the first usage immediately', { pods: '2' }, {}, undefined, { pods: '2' }, false],
  ['records higher usage immediately', { pods: '2' }, { pods: '1' }, undefined, { pods: '2' }, false],
  ['defers lower usage until a second count', { pods: '1' }, { pods: '2' }, undefined, { pods: '2' }, true],
  [
    'confirms lower usage if admission charged nothing in between',
    { pods: '1' },
    { pods: '2' },
    { used: { pods: '2' } },
    { pods: '1' },
    false,
  ],
  [
    'releases old usage, but keeps what admission charged in between',
    { pods: '1' },
    { pods: '3' },
    { used: { pods: '2' } },
    { pods: '2' },
    true,
  ],
  [
    'does not raise usage by a charge that is already counted',
    { pods: '4' },
    { pods: '5' },
    { used: { pods: '2' } },
    { pods: '5' },
    true,
  ],
  [
    'defers lower usage again if another writer lowered it',
    { pods: '1' },
    { pods: '3' },
    { used: { pods: '4' } },
    { pods: '3' },
    true,
  ],
  [
    'confirms the usage of each resource separately',
    { pods: '1', secrets: '0' },
    { pods: '2', secrets: '4' },
    { used: { pods: '2', secrets: '3' } },
    { pods: '1', secrets: '1' },
    true,
  ],
  [
    'drops the usage of resources that are no longer limited',
    { pods: '1' },
    { pods: '1', secrets: '4' },
    undefined,
    { pods: '1' },
    false,
  ],
];
for (const [name, counted, current, earlier, used, open] of rows) {
  test(name, () => assert.deepEqual(confirmCount(counted, current, earlier), { used, open }));
}
