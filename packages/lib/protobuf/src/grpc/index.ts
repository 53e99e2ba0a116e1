export {
  bytes,
  choice,
  type Decoded,
  type Encodable,
  type Field,
  type Fields,
  fixed64,
  flag,
  int32,
  integer,
  integers,
  Message,
  many,
  one,
  optional,
  text,
  textMap,
  texts,
  WireError,
  WireReader,
  wireTypes,
} from '../index.js';
export { type CallOptions, GrpcClient, type Method, method } from './client.js';
export type { Target } from './connection.js';
export { GrpcServer } from './server.js';
export { GrpcError, type StatusCode } from './status.js';
