import type { TokenAuthenticator } from '../authenticator.js';
import { unverifiedPart } from '../jwt-parts.js';

/**
 * Hides this cluster's service account tokens from an OIDC authenticator. If it had the same issuer,
 * it would accept them even after their pod or service account was deleted.
 */
export function withoutAccountTokens(oidc: TokenAuthenticator, accountIssuers: readonly string[]): TokenAuthenticator {
  return {
    name: oidc.name,
    async authenticateToken(token, audiences) {
      const claims = unverifiedPart(token, 'payload');
      const hasAccountIssuer = accountIssuers.some((issuer) => issuer === claims?.['iss']);
      if (hasAccountIssuer && claims?.['kubernetes.io'] !== undefined) return undefined;
      return oidc.authenticateToken(token, audiences);
    },
  };
}
