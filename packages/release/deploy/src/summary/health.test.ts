import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LastRelease } from '@flotilla/records';
import type { Finding } from '@flotilla/why';
import { stored } from '../testing/objects.ts';
import { healthOf } from './health.ts';

interface Case {
  /** Ready and wanted pods. Without them, it has no workload. */
  readonly pods?: readonly [number, number];
  readonly reasons?: readonly string[];
  readonly result?: LastRelease['result'];
  readonly gap?: string;
}

function health({ pods, reasons = [], result = 'good', gap }: Case): string {
  const workloads = pods ? [{ object: stored('Deployment'), pods: [], replicas: { ready: pods[0], wanted: pods[1] } }] : [];
  const findings = reasons.map((reason) => ({ reason, cause: reason }) as Finding);
  const lastRelease = { number: 1, result, time: undefined, hasImages: true };
  return healthOf({ members: { workloads, sites: [] }, findings, lastRelease, missing: [], gap }).health;
}

test('each state of an application has its own health', () => {
  const cases: readonly (readonly [Case, string])[] = [
    [{ pods: [2, 2] }, 'healthy'],
    [{ pods: [2, 2], result: 'undone' }, 'healthy'],
    [{ pods: [2, 2], result: 'failed' }, 'failing'],
    [{ pods: [2, 2], reasons: ['ServerErrors'] }, 'failing'],
    [{ pods: [0, 2], reasons: ['NoEndpoints', 'OOMKilled'], gap: 'slow' }, 'crashing'],
    [{ pods: [1, 2] }, 'starting'],
    [{ result: 'unfinished' }, 'starting'],
    [{ pods: [0, 0] }, 'stopped'],
    [{ result: 'removed', reasons: ['ClaimPending'] }, 'removed'],
    [{}, 'removed'],
  ];
  for (const [given, expected] of cases) assert.equal(health(given), expected, JSON.stringify(given));
});

test('an incomplete check proves neither that an application is healthy nor that it is gone', () => {
  assert.deepEqual([health({ pods: [2, 2], gap: 'slow' }), health({ gap: 'slow' })], ['unknown', 'unknown']);
});
