export { containerdConfiguration, whyNoContainerd } from '@flotilla/runtimes/testing';
export { driverName, FakeDraDriver } from './fake-dra-driver.js';
export { FolderDriver, runHere } from './folder-driver.js';
export { type HollowNodeOptions, runHollowNode } from './hollow-node.js';
