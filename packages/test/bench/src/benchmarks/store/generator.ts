import { defer } from '../../support/cleanup.js';
import { openGrpcFace, openNativeFace } from './faces/driver-face.js';
import type { FaceOptions } from './faces/face.js';
import { openJsonFace } from './faces/json-face.js';
import { generateFailover } from './generate-failover.js';
import { generateFanOut } from './generate-fan-out.js';
import { generateLoad } from './generate-load.js';
import type { GeneratorSpec } from './specs.js';

const faces = { native: openNativeFace, grpc: openGrpcFace, json: openJsonFace } as const;

/** The load generator, which runs in a process of its own. */
export async function generate(spec: GeneratorSpec): Promise<unknown> {
  const options: FaceOptions = {
    endpoints: spec.endpoints,
    // The JSON gateway needs one connection per client, because HTTP/1.1 carries one request at a time.
    connections: spec.face === 'json' && 'clients' in spec ? spec.clients : spec.connections,
    credentials: spec.credentials,
    failOver: spec.kind === 'failover',
  };
  const face = await faces[spec.face](options);
  defer(() => face.close());
  if (spec.kind === 'load') return generateLoad(face, spec);
  return spec.kind === 'fan-out' ? generateFanOut(face, spec) : generateFailover(face, spec);
}
