export { decodeProtobuf } from './decode-protobuf.js';
export { openEnvelope } from './envelope.js';
