import type { Logger } from '@flotilla/base';
import type { Attributes, Authorizer } from '../auth/authorizers/authorizer.js';
import { notAllowedError } from '../auth/forbidden.js';
import type { Exchange } from '../http/exchange.js';
import { execWithGet, keepsLegacy, legacyAnnotation, legacyWarning } from '../legacy-behaviors.js';
import type { Registry } from '../requests/registry.js';

export interface SessionOptions {
  readonly authorizer: Authorizer;
  readonly registry: Registry;
  /**
   * Whether exec, attach and port-forward require the `create` verb (feature gate
   * AuthorizePodWebsocketUpgradeCreatePermission). If undefined, they do unless the cluster keeps the
   * `exec-with-get` legacy behavior.
   */
  readonly sessionsNeedCreate: boolean | undefined;
  readonly log: Logger;
}

const sessionSubresources: ReadonlySet<string> = new Set(['exec', 'attach', 'portforward']);

function asCreate({ info, user }: Exchange): Attributes {
  return { ...info, user, verb: 'create' };
}

/**
 * Authorizes a PUT or an apply that is about to create its object.
 * @throws StatusError Forbidden
 */
export async function authorizeCreate(exchange: Exchange, authorizer: Authorizer): Promise<void> {
  const attributes = asCreate(exchange);
  const decision = await authorizer.authorize(attributes);
  if (decision.verdict !== 'allow') throw notAllowedError(attributes, decision);
}

/**
 * A WebSocket handshake is a GET, so the pipeline authorized it as `get`. Exec, attach and
 * port-forward also need `create`, as since Kubernetes 1.35. Does nothing for other requests.
 * @throws StatusError Forbidden
 */
export async function authorizeSession(exchange: Exchange, options: SessionOptions): Promise<void> {
  const { info, user } = exchange;
  if (info.verb === 'create' || !sessionSubresources.has(info.subresource) || options.sessionsNeedCreate === false) return;
  const attributes = asCreate(exchange);
  const decision = await options.authorizer.authorize(attributes);
  if (decision.verdict === 'allow') return;
  if (options.sessionsNeedCreate === true || !(await keepsLegacy(options.registry, execWithGet))) {
    exchange.audit?.decided(decision);
    throw notAllowedError(attributes, decision);
  }
  // Few WebSocket clients show warnings, so also record the use of this legacy behavior in the server log and the audit log.
  const warning = legacyWarning(execWithGet);
  exchange.warn(warning);
  exchange.annotate(legacyAnnotation(execWithGet), 'true');
  options.log.warn({ user: user.username, path: info.path }, warning);
}
