// @test tier=release process=own

import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { shell } from '../testing/runtime-contract.ts';
import { composeSuite } from './testing/compose-suite.ts';
import { deviceSuite } from './testing/device-suite.ts';
import { mountSuite } from './testing/mount-suite.ts';
import { processSuite } from './testing/process-suite.ts';
import { outputOf, outputWith, testEngine } from './testing/subject.ts';

const test = testEngine('none');
for (const suite of [processSuite, mountSuite, deviceSuite, composeSuite]) suite(test);

test('the fallback engine warns that it is not a security boundary, and rejects settings that it cannot enforce', async (subject) => {
  const warnings: string[] = [];
  const security = { ...shell(subject, '').security, addCapabilities: ['MKNOD'] };
  await outputWith(subject, 'true', { security, warn: (message) => warnings.push(message) });
  assert.match(warnings.join('\n'), /not a security boundary.*\ncapability CAP_MKNOD is not granted/);
  const features = await subject.runtime.features?.('');
  assert.deepEqual([features?.seccomp, features?.appArmor, features?.recursiveReadOnlyMounts], [false, false, false]);
  await mkdir(join(subject.dir, 'seccomp'));
  await writeFile(join(subject.dir, 'seccomp/p'), '{"defaultAction":"SCMP_ACT_LOG"}');
  await assert.rejects(outputOf(subject, 'true', { seccomp: { type: 'Localhost', localhost: 'p' } }), /cannot enforce seccomp/);
  const mounts = [{ hostPath: subject.dir, containerPath: '/v', readOnly: true, recursiveReadOnly: true }];
  await assert.rejects(outputWith(subject, 'true', { mounts }), /cannot enforce recursiveReadOnly/);
});
