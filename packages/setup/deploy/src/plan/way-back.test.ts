import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Persisted, Pod } from '@flotilla/api';
import { stored } from '../testing/objects.js';
import { earlierRevisionAnnotation, revisionToReturnTo } from './way-back.js';

interface Situation {
  readonly recorded?: string;
  readonly isReady?: boolean;
  readonly restartCount?: number;
  readonly serving?: string;
  readonly changesTemplate?: boolean;
}

const cases: readonly (readonly [string, Situation, string])[] = [
  ['a healthy workload', { isReady: true }, 'c'],
  ['a workload whose database is down', {}, 'c'],
  ['a rollout that another program began', { serving: 'b' }, 'b'],
  ['a second broken release', { recorded: 'a' }, 'a'],
  ['a broken release that is ready between two crashes', { recorded: 'a', isReady: true, restartCount: 3 }, 'a'],
  ['a broken first release', { recorded: 'none' }, 'none'],
  ['a repetition in which this workload is already done', { recorded: 'b', isReady: true, changesTemplate: false }, 'b'],
  ['an interrupted release that has worked since', { recorded: 'b', isReady: true }, 'c'],
];
for (const [title, { recorded, isReady, restartCount = 0, serving, changesTemplate = true }, expected] of cases) {
  test(`after ${title}, the way back leads to ${expected}`, () => {
    const live = stored('Deployment', {}, { annotations: { [earlierRevisionAnnotation]: recorded } });
    const revisions = ['a', 'b', 'c'].map((id) => ({ id, uid: id, template: {}, hasAvailablePods: id === serving }));
    const pods = [stored('Pod', { status: { containerStatuses: [{ restartCount }] } }) as Persisted<Pod>];
    const readiness = { state: isReady ? 'ready' : 'waiting', text: '' } as const;
    assert.equal(revisionToReturnTo(live, revisions, { readiness, pods }, changesTemplate), expected);
  });
}
