// A module of its own, so that the bundle loads undici only where one of these is used. `import('undici')` would lose the named exports there.
export { Agent, buildConnector, Client } from 'undici';
