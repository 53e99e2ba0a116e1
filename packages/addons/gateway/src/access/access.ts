import type { IncomingMessage } from 'node:http';
import { clientAddress } from '../forward/client-address.js';
import { hostOf, schemeOf } from '../forward/headers.js';
import { LocalReply } from '../forward/local-reply.js';
import type { BasicAuth, Passwords } from './passwords.js';
import type { SourceRanges } from './source-ranges.js';

/** The checks that a request must pass before it is forwarded. */
export interface Access {
  readonly isClosed?: boolean;
  readonly requiresHttps?: boolean;
  readonly allowed?: SourceRanges | undefined;
  readonly denied?: SourceRanges | undefined;
  readonly basicAuth?: BasicAuth | undefined;
  /** If true, a request needs either an allowed source address or a valid password, instead of both. */
  readonly satisfyAny?: boolean;
}

export interface AccessDeps {
  readonly passwords: Pick<Passwords, 'verify'>;
  /** Whether the address belongs to a node, and so may hide the real client behind source NAT. */
  isNodeAddress(address: string): boolean;
  /** Maps the HTTP port that a client used to the matching HTTPS port; undefined for 443. */
  httpsPortFor(httpPort: number): number | undefined;
}

/**
 * Enforces a rule's access restrictions.
 * @param path normalized
 * @throws LocalReply
 */
export async function checkAccess(access: Access, request: IncomingMessage, path: string, deps: AccessDeps): Promise<void> {
  const { isClosed, requiresHttps, allowed, basicAuth, satisfyAny } = access;
  if (isClosed === true) throw new LocalReply(503, 'this route is closed: see the events of its Ingress');
  if (requiresHttps === true && schemeOf(request) === 'http' && !path.startsWith('/.well-known/acme-challenge/')) {
    const [suffix = '', httpPort = '80'] = /:(\d+)$/.exec(hostOf(request)) ?? [];
    const port = deps.httpsPortFor(Number(httpPort));
    const host = hostOf(request).slice(0, hostOf(request).length - suffix.length);
    throw new LocalReply(308, 'use HTTPS', { location: `https://${host}${port === undefined ? '' : `:${port}`}${request.url}` });
  }
  const problem = sourceProblem(access, clientAddress(request), deps);
  if (problem !== undefined && (satisfyAny !== true || basicAuth === undefined)) throw new LocalReply(403, problem);
  if (basicAuth === undefined || (satisfyAny === true && allowed !== undefined && problem === undefined)) return;
  if (await deps.passwords.verify(basicAuth, request.headers.authorization)) return;
  throw new LocalReply(401, 'authentication required', { 'www-authenticate': `Basic realm=${JSON.stringify(basicAuth.realm)}` });
}

function sourceProblem({ allowed, denied }: Access, address: string, deps: AccessDeps): string | undefined {
  if (allowed === undefined && denied === undefined) return undefined;
  // Reject a node's address unless it is allowed explicitly. Otherwise "allow 10.0.0.0/8" would admit the
  // whole internet through the node port of a node in that range.
  if (deps.isNodeAddress(address) && allowed?.names(address) !== true)
    return 'the client address is hidden by the node that forwarded this request: connect to a node that runs a gateway';
  const isAllowed = address !== '' && denied?.includes(address) !== true && allowed?.includes(address) !== false;
  return isAllowed ? undefined : `the address ${address} is not allowed`;
}
