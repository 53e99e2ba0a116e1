import { defined } from '@flotilla/base';
import { openGrpcFace, openNativeFace } from './faces/driver-face.js';
import type { FaceOptions } from './faces/face.js';
import { openJsonFace } from './faces/json-face.js';
import { generateFailover } from './generate-failover.js';
import { generateFanOut } from './generate-fan-out.js';
import { generateLoad } from './generate-load.js';
import type { GeneratorSpec } from './specs.js';

const faces = { native: openNativeFace, grpc: openGrpcFace, json: openJsonFace } as const;

/**
 * The load generator. It is a separate process, so that its work and pauses do not affect the
 * benchmark process and its CPU time can be measured. Takes a GeneratorSpec as its only argument
 * and prints its result as JSON.
 */
// The cast is safe, because the store benchmark builds this argument.
const spec = JSON.parse(defined(process.argv[2], 'a specification is given')) as GeneratorSpec;
const options: FaceOptions = {
  endpoints: spec.endpoints,
  // The JSON gateway needs one connection per client, because HTTP/1.1 carries one request at a time.
  connections: spec.face === 'json' && 'clients' in spec ? spec.clients : spec.connections,
  credentials: spec.credentials,
  failOver: spec.kind === 'failover',
};
const face = await faces[spec.face](options);
if (spec.kind === 'load') console.log(JSON.stringify(await generateLoad(face, spec)));
else if (spec.kind === 'fan-out') console.log(JSON.stringify(await generateFanOut(face, spec)));
else console.log(JSON.stringify(await generateFailover(face, spec)));
await face.close();
