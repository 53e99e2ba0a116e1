import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addressOfHost, hostOfAddress } from './address-hosts.ts';

test('each address has one host, which is a DNS label', () => {
  const longest = 'ffff:'.repeat(8).slice(0, -1);
  for (const address of ['203.0.113.11', '2001:db8::1', '::1', '2001:db8::', '1:2:3:4:5:6:7:8', '1:2::3', longest]) {
    const host = hostOfAddress(address) ?? '';
    assert.match(host, /^[a-z][a-z\d-]{0,61}[a-z]$/);
    assert.equal(addressOfHost(host), address);
  }
  assert.equal(hostOfAddress('[2001:DB8:0::1]'), 'ip-2001-db8--1-address');
});

test('other texts are neither', () => {
  for (const text of ['shop.test', '203.0.113', '203.0.113.256', '[203.0.113.11]', '1.2.3.4.nip.io', ''])
    assert.equal(hostOfAddress(text), undefined, text);
  for (const host of ['ip-10-0-0-1', 'ip-1-2-3-address', 'ip-01-2-3-4-address', 'ip-1-2-3-4-address.test'])
    assert.equal(addressOfHost(host), undefined, host);
});
