export { connectorOf, type DialOptions, dial, nodeAgent, type Route, type Router } from './dial.js';
export { type ExecConfig, type ExecCredential, ExecPlugin, parseExecConfig } from './exec-plugin.js';
export { followRedirects, type RedirectedRequest } from './follow-redirects.js';
export { HttpClient } from './http-client.js';
export { parseProxyUrl, proxyFromEnvironment, proxyVariables } from './proxy-environment.js';
export { SlowHandshakes } from './slow-handshakes.js';
export { ProxyError } from './tunnel.js';
