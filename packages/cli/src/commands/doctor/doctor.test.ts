// @test tier=all bundle

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { test } from 'node:test';
import { flotillaCommand } from '@flotilla/cluster';
import type { CheckResult } from '@flotilla/supervisor';
import { findProgram, privileged, program, requires } from '@flotilla/testing';

/** Runs `doctor` on a machine where these programs are installed but fail. */
function doctor(t: TestContext, broken: readonly string[], ...flags: string[]) {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-doctor-'));
  t.after(() => rmSync(directory, { recursive: true }));
  for (const name of broken)
    writeFileSync(join(directory, name), `#!/bin/sh\necho '${name} is broken' >&2; exit 1`, { mode: 0o755 });
  const [node, ...main] = flotillaCommand;
  const env = { ...process.env, PATH: `${directory}:${process.env['PATH']}` };
  return spawnSync(node, [...main, 'doctor', '--state-dir', join(directory, 'state'), ...flags], { env, encoding: 'utf8' });
}

test('if Linux namespaces are unavailable, doctor lists every degraded feature and prints the shared cause once', (t) => {
  const { status, stdout } = doctor(t, ['unshare']);
  assert.equal(status, 1);
  for (const mode of [
    'cannot run container images',
    'limits are not enforced',
    'userspace proxy',
    'NetworkPolicies are not enforced',
  ])
    assert.match(stdout, new RegExp(`^Warning: .*${mode}`, 'm'));
  assert.equal(stdout.match(/^ {2}Cause: .+\n {2}Fix: +\S/gm)?.length, 1);
});

test(
  'a check fails if its program is installed but does not work',
  requires(privileged, program('ip', 'nft', 'conntrack')),
  (t) => {
    const results = (...broken: string[]) =>
      (JSON.parse(doctor(t, broken, '-o', 'json').stdout) as { checks: CheckResult[] }).checks;
    const healthy = results();
    const broken = results('nft', 'conntrack', 'slirp4netns');
    for (const name of ['services', 'network-policies', 'conntrack'])
      assert.equal(healthy.find((one) => one.name === name)?.ok, true, name);
    for (const name of ['services', 'network-policies', 'conntrack', 'egress']) {
      const { cause = '', fix = '' } = broken.find((one) => one.name === name) ?? {};
      assert.match(cause, /is broken/, name);
      assert.match(fix, /modprobe/, name);
    }
  },
);

test("doctor starts its container through the kubelet's launch scripts", requires(privileged, program('runc')), (t) => {
  const check = (...broken: string[]) => {
    const { checks } = JSON.parse(doctor(t, broken, '-o', 'json').stdout) as { checks: CheckResult[] };
    return checks.find(({ name }) => name === 'container-start');
  };
  const healthy = check();
  assert.equal(healthy?.ok, true, healthy?.cause);
  assert.match(check('mkfifo')?.cause ?? '', /mkfifo is broken/);
});

test('doctor warns of a runc with known escapes, and keeps its exit code', requires(privileged, program('runc')), (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-doctor-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const doctorWith = (version: string) => {
    const runc = join(directory, 'runc');
    const script = `[ "$1" = --version ] || exec ${findProgram('runc')} "$@"; echo runc version ${version}`;
    writeFileSync(runc, `#!/bin/sh\n${script}`, { mode: 0o755 });
    const [node, ...main] = flotillaCommand;
    const env = { ...process.env, FLOTILLA_OCI_RUNTIME: runc };
    return spawnSync(node, [...main, 'doctor', '--state-dir', join(directory, 'state')], { env, encoding: 'utf8' });
  };
  const [old, fixed] = [doctorWith('1.2.7'), doctorWith('1.2.8')];
  assert.match(old.stdout, /^Warning: .*escape.*\n {2}Cause: .*CVE-2025-31133.*\n {2}Fix: +install/m);
  assert.doesNotMatch(fixed.stdout, /CVE/);
  assert.equal(old.status, fixed.status);
});
