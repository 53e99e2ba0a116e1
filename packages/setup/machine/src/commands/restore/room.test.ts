import assert from 'node:assert/strict';
import { test } from 'node:test';
import { requireRoomForStore } from './room.ts';

test('a snapshot is refused only if it would fill the disk, or start evictions', () => {
  const restore = (bavail: number, hasKubelet: boolean) => () => {
    const disk = { type: 0, bsize: 2 ** 20, frsize: 2 ** 20, blocks: 100, bavail, bfree: bavail, files: 0, ffree: 0 };
    requireRoomForStore('/data', 5 * 2 ** 20, hasKubelet, disk);
  };
  assert.throws(restore(13, true), /2 MiB more to stay above the node's eviction threshold/);
  assert.throws(restore(4, false), /1 MiB more; free space/);
  for (const allowed of [restore(15, true), restore(9, true), restore(13, false)]) assert.doesNotThrow(allowed);
});
