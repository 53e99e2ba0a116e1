// These re-exports are a separate module, so that the bundle loads undici only where it is used. In the
// bundle, `import('undici')` would lose the named exports.
import { setFlagsFromString } from 'node:v8';

export { Agent, buildConnector, Client } from 'undici';

// undici's HTTP parser is one large WebAssembly function, which V8 would optimize during the first response: 0.1 s of CPU time and 9 MiB
// in every process. With this budget, only a process that parses thousands of responses pays for that.
setFlagsFromString('--wasm-tiering-budget=2000000000');
