import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Pod } from '@flotilla/api';
import { sysctlRejection } from './sysctls.js';

test('allows safe and allowlisted sysctls, but no network sysctls with hostNetwork', () => {
  const refusal = (name: string, allowed: string[] = [], more = {}) => {
    const spec = { containers: [], securityContext: { sysctls: [{ name, value: '1' }] }, ...more };
    return sysctlRejection({ spec, metadata: {} } as unknown as Pod, allowed);
  };
  assert.equal(refusal('kernel.shm_rmid_forced'), undefined);
  assert.deepEqual(refusal('kernel.msgmax'), {
    reason: 'SysctlForbidden',
    message: 'forbidden sysctl: "kernel.msgmax" not allowlisted',
  });
  assert.equal(refusal('kernel.msgmax', ['kernel.msg*']), undefined);
  assert.equal(refusal('net/ipv4/tcp_syncookies'), undefined);
  assert.match(refusal('net.ipv4.tcp_syncookies', [], { hostNetwork: true })?.message ?? '', /not allowed with host net enabled/);
});
