export { unlessAborted } from '@flotilla/base';
export { divertHttp2 } from './divert-http2.js';
export { endToEndHeaderList, endToEndHeaders, type HeaderList, headerObject } from './hop-by-hop.js';
export { connectToOrigin, LazyAgent } from './lazy-agent.js';
export { keepConnection, requestWith } from './request.js';
export { Agent, buildConnector, Client } from './undici.js';
export { upgradeResponse } from './upgrade-response.js';
export type { Wire, WireListener, WireRequest } from './wire.js';
