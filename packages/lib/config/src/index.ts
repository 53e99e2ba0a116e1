export { ConfigNode } from './config-node.js';
export { parseConfigFile, readConfigFile } from './read-config-file.js';
