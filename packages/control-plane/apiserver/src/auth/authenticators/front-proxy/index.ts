import { statusErrors } from '@flotilla/api';
import type { Clock } from '@flotilla/base';
import type { ReloadingFile } from '@flotilla/process';
import type { Exchange } from '../../../http/exchange.js';
import { fromHeader } from '../../../http/header-text.js';
import type { Request } from '../../../http/message.js';
import { type UserInfo, withAuthenticatedGroup } from '../../../requests/user-info.js';
import { unescapeKey } from '../../unescape-key.js';
import type { Authenticator } from '../authenticator.js';
import { caVerifierOf, peerCertificate } from '../peer-certificate.js';

/** The `--requestheader-…` flags. */
export interface FrontProxyOptions {
  /** The PEM contents of `--requestheader-client-ca-file`, reloaded when the file changes. */
  readonly authority: Pick<ReloadingFile, 'current' | 'onChange'>;
  /** The common names that the front proxy's client certificate may have. An empty list allows any name. */
  readonly allowedNames: readonly string[];
  readonly usernameHeaders: readonly string[];
  readonly uidHeaders: readonly string[];
  readonly groupHeaders: readonly string[];
  readonly extraHeaderPrefixes: readonly string[];
}

/**
 * Takes the user from request headers if the client certificate is signed by the front proxy CA.
 * The headers are removed from every request, because extension API servers trust them too. So this
 * authenticator must be the first.
 */
export function frontProxyAuthenticator(options: FrontProxyOptions, clock: Pick<Clock, 'wallMs'>): Authenticator {
  const isProxy = caVerifierOf(() => options.authority.current());
  const lower = (names: readonly string[]) => names.map((name) => name.toLowerCase());
  const headers = {
    username: lower(options.usernameHeaders),
    uid: lower(options.uidHeaders),
    group: lower(options.groupHeaders),
    extra: lower(options.extraHeaderPrefixes),
  };

  const userOf = (exchange: Exchange): UserInfo | undefined => {
    const { request } = exchange;
    const certificate = peerCertificate(request.socket);
    if (certificate === 'none' || certificate === 'invalid' || !isProxy(certificate)) return undefined;
    // Check expiry on every request, because a connection may outlive its certificate.
    if (certificate.notAfterMs < clock.wallMs()) throw statusErrors.unauthorized();
    if (options.allowedNames.length > 0 && !options.allowedNames.includes(certificate.commonName)) {
      throw statusErrors.unauthorized();
    }

    const username = firstValueOf(request, headers.username);
    if (username === '') return undefined;
    exchange.isRevoked = () => !isProxy(certificate);

    const uid = firstValueOf(request, headers.uid);
    const groups = valuesOf(request, headers.group);
    return {
      username,
      uid,
      groups: withAuthenticatedGroup(username, groups),
      extra: extraOf(request, headers.extra),
    };
  };

  return {
    name: 'front-proxy',
    authenticate(exchange) {
      try {
        return userOf(exchange);
      } finally {
        clear(exchange.request, headers);
      }
    },
  };
}

/** Skips a header whose first value is empty: its later values may come from the proxy's client. */
function firstValueOf({ headersDistinct }: Request, names: readonly string[]): string {
  const values = names.map((name) => headersDistinct[name]?.[0] ?? '');
  return fromHeader(values.find((value) => value !== '') ?? '');
}

function valuesOf({ headersDistinct }: Request, names: readonly string[]): readonly string[] {
  return names
    .flatMap((name) => headersDistinct[name] ?? [])
    .filter((value) => value !== '')
    .map(fromHeader);
}

function extraOf({ headersDistinct }: Request, prefixes: readonly string[]): UserInfo['extra'] {
  const extra: Record<string, string[]> = Object.create(null);
  for (const [name, values = []] of Object.entries(headersDistinct)) {
    for (const prefix of prefixes) {
      if (!name.startsWith(prefix)) continue;
      const key = unescapeKey(name.slice(prefix.length));
      extra[key] = [...(extra[key] ?? []), ...values.map(fromHeader)];
    }
  }
  return extra;
}

function clear(
  request: Request,
  { username, uid, group, extra }: Readonly<Record<'username' | 'uid' | 'group' | 'extra', readonly string[]>>,
): void {
  for (const name of Object.keys(request.headers)) {
    const isNamed = username.includes(name) || uid.includes(name) || group.includes(name);
    if (!isNamed && !extra.some((prefix) => name.startsWith(prefix))) continue;
    delete request.headers[name];
    delete request.headersDistinct[name];
  }
}
