/**
 * The prefix of the WebSocket subprotocol that carries a bearer token, since browsers cannot set headers on a
 * WebSocket. The server never echoes this subprotocol.
 */
export const bearerProtocol = 'base64url.bearer.authorization.k8s.io.';
