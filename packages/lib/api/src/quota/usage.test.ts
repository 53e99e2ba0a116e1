import assert from 'node:assert/strict';
import { test } from 'node:test';
import { quotaUsageOf } from './usage.js';

const usageOf = (resource: string, object: object) => quotaUsageOf({ group: '', resource }, object, 0);
const cpu = (amount: string) => ({ requests: { cpu: amount }, limits: { cpu: amount } });

for (const [what, wanted, reason, charged] of [
  ['a pending increase is charged', '3', 'Deferred', '3'],
  ['a decrease is charged only once it is applied', '1', 'Deferred', '2'],
  ['an infeasible increase is not charged', '64', 'Infeasible', '2'],
] as const) {
  test(`quota usage during an in-place pod resize: ${what}`, () => {
    const usage = usageOf('pods', {
      spec: { containers: [{ name: 'c', resources: cpu(wanted) }] },
      status: { conditions: [{ type: 'PodResizePending', reason }], containerStatuses: [{ name: 'c', resources: cpu('2') }] },
    });
    assert.deepEqual([usage['requests.cpu'], usage['limits.cpu']], [charged, charged]);
  });
}

test('quota usage does not add pod overhead to a limit of zero, which means no limit', () => {
  const usage = usageOf('pods', { spec: { overhead: { cpu: '1' }, containers: [{ name: 'c', resources: cpu('0') }] } });
  assert.deepEqual([usage['requests.cpu'], usage['limits.cpu']], ['1', '0']);
});

test("the quota usage of a PVC's storage request is rounded up to whole bytes", () => {
  const claim = { spec: { resources: { requests: { storage: '1181116006400m' } } } };
  assert.equal(usageOf('persistentvolumeclaims', claim)['requests.storage'], '1181116007');
});
