export { driver, makeClaim, makeClass, makeSlice, selector } from './devices.js';
export { FakeStorage } from './fake-storage.js';
export { makeNode, makePod, type PodShape, placed } from './objects.js';
export { user, volumeOn, wants } from './volumes.js';
