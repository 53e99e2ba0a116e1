export { ConnectionPool } from './connection-pool.ts';
export { type DialOptions, dial, nodeAgent, type Route, type Router } from './dial.ts';
export { type ResponseBody, responseTimeoutCode } from './exchange.ts';
export { type ExecConfig, type ExecCredential, ExecPlugin, parseExecConfig } from './exec-plugin.ts';
export { followRedirects, type RedirectedRequest } from './follow-redirects.ts';
export { HttpClient } from './http-client.ts';
export { parseProxyUrl, proxyFromEnvironment, proxyVariables } from './proxy-environment.ts';
export { SlowHandshakes } from './slow-handshakes.ts';
export { ProxyError } from './tunnel.ts';
