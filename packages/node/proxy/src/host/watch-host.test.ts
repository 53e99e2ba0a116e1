import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isHostChange } from './watch-host.ts';

for (const [title, line, isChange] of [
  ['a link that goes down', '[LINK]2: eth0@if5: <BROADCAST,MULTICAST> mtu 1400 qdisc noqueue state DOWN group default', true],
  ['a new network', '[ROUTE]10.96.3.0/24 dev tun0 proto kernel scope link src 10.96.3.2 ', true],
  ['the deletion of a pod route', '[ROUTE]Deleted 10.244.1.0/24 via 10.0.0.2 dev eth0 proto 70 ', true],
  ['the deletion of a tunnel peer', '[NEIGH]Deleted 10.0.0.2 dev flotilla.vxlan FAILED', true],
  ["the proxy's own route", '[ROUTE]10.244.1.0/24 via 10.0.0.2 dev eth0 proto 70 ', false],
  ["the proxy's own tunnel peer", '[NEIGH]10.0.0.2 dev flotilla.vxlan lladdr 02:46:0a:00:00:02 PERMANENT', false],
  ["WireGuard's own address", '[ADDR]7: flotilla.wg    inet 10.244.1.0/32 scope global flotilla.wg', false],
  ['the deletion of a routing rule', '[RULE]Deleted 100:\tfrom all iif lo lookup 70 proto 70', true],
  ["a VPN's routing rule", '[RULE]5270:\tfrom all lookup 52', true],
  ["the proxy's own routing rule", '[RULE]100:\tfrom all iif lo lookup 70 proto 70', false],
  ['a pod that ends', '[LINK]Deleted 9: pod0123456789a@if2: <BROADCAST,MULTICAST> mtu 1350', false],
  ["the probes' link", '[LINK]5: pod-probe@if2: <BROADCAST,MULTICAST,UP> mtu 1450', false],
  ['a router advertisement', '[ADDR]2: eth0    inet6 2001:db8::5/64 scope global dynamic mngtmpaddr', false],
  ['a neighbor that expires', '[NEIGH]Deleted 10.0.0.9 dev eth0 FAILED', false],
] as const)
  test(`${title} triggers ${isChange ? 'a' : 'no'} sync`, () => assert.equal(isHostChange(line), isChange));
