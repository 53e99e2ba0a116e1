export { unlessAborted } from '@flotilla/base';
export { divertHttp2 } from './divert-http2.ts';
export { endToEndHeaderList, endToEndHeaders, type HeaderList, headerObject } from './hop-by-hop.ts';
export { connectToOrigin, LazyAgent } from './lazy-agent.ts';
export { keepConnection, requestWith } from './request.ts';
export { buildConnector, Client } from './undici.ts';
export { upgradeResponse } from './upgrade-response.ts';
export type { Wire, WireListener, WireRequest } from './wire.ts';
