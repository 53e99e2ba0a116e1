import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { boundingSet } from './capabilities.js';
import { librariesIn } from './host-tools.js';
import { findUser } from './image-user.js';
import { fstabLine, quote } from './shell-words.js';
import { readUserNamespace } from './user-namespace.js';

test('whatever a user writes stays one word for a shell, and one field for fstab', () => {
  for (const text of ['plain', "it's", '$(id) `id` "x" \\', 'two\nlines', '', '-n', 'ä €'])
    assert.equal(execFileSync('/bin/sh', ['-c', `printf %s ${quote(text)}`], { encoding: 'utf8' }), text);
  assert.equal(fstabLine('/a b', '/c\\d\n#', 'none', ['bind', 'ro']), '/a\\040b /c\\134d\\012\\043 none bind,ro 0 0\n');
  assert.equal(fstabLine('x', '/y', 'tmpfs', []), 'x /y tmpfs defaults 0 0\n');
});

test('capabilities: an ALL counts before single names', () => {
  assert.match(boundingSet([], []), /^-all,\+chown,\+dac_override,/);
  assert.equal(boundingSet(['CAP_NET_ADMIN'], ['ALL']), '-all,+net_admin');
  assert.equal(boundingSet(['ALL'], ['SYS_ADMIN']), '+all,-sys_admin');
  assert.ok(!boundingSet([], ['CHOWN']).includes('chown'));
  assert.throws(() => boundingSet(['NET ADMIN'], []), /unknown capability "NET ADMIN"/);
});

test("users are found by the image's own files, and numbers need none", () => {
  const files = {
    passwd: 'root:x:0:0::/root:/bin/sh\nweb:x:33:34::/srv:/bin/false\n',
    group: 'root:x:0:\nweb:x:34:\nlogs:x:40:web,x\n',
  };
  const none = { runAsUser: undefined, runAsGroup: undefined, supplementalGroups: [] };
  const find = (imageUser: string, request: object = {}) => findUser({ ...none, ...files, imageUser, ...request });
  assert.deepEqual(find(''), { uid: 0, gid: 0, groups: [0], home: '/root' });
  assert.deepEqual(find('web'), { uid: 33, gid: 34, groups: [34, 40], home: '/srv' });
  assert.deepEqual(find('33:logs'), { uid: 33, gid: 40, groups: [40], home: '/srv' });
  assert.deepEqual(find('1234'), { uid: 1234, gid: 0, groups: [0], home: '/' });
  assert.deepEqual(find('web', { runAsUser: 7, supplementalGroups: [9] }), { uid: 7, gid: 0, groups: [0, 9], home: '/' });
  assert.deepEqual(find('web', { runAsGroup: 5 }).gid, 5);
  assert.throws(() => find('nobody-here'), /unable to find user nobody-here: no matching entries in passwd file/);
  assert.throws(() => find('web:no-group'), /unable to find group no-group/);
});

test("the loader and libraries of a program are read off ldd, the kernel's own left out", () => {
  const text =
    '\tlinux-vdso.so.1 (0x00007ffd)\n\tlibc.so.6 => /lib/x86_64-linux-gnu/libc.so.6 (0x00007f)\n\t/lib64/ld-linux-x86-64.so.2 (0x00007f)\n';
  assert.deepEqual(librariesIn(text), ['/lib/x86_64-linux-gnu/libc.so.6', '/lib64/ld-linux-x86-64.so.2']);
});

test('what a user namespace allows is read off its map', () => {
  assert.deepEqual(readUserNamespace('         0          0 4294967295\n'), { nested: false, users: true });
  assert.deepEqual(readUserNamespace('0 1000 1\n1 100000 65536\n'), { nested: true, users: true });
  assert.deepEqual(readUserNamespace('0 1000 1\n'), { nested: true, users: false });
});
