import type { Ingress } from '@flotilla/api';
import { errorMessage, timerMsMax } from '@flotilla/base';
import type { Access } from '../access/access.js';
import type { BasicAuth } from '../access/passwords.js';
import { SourceRanges } from '../access/source-ranges.js';
import type { ProxyOptions } from '../forward/exchange.js';

/**
 * The settings from an Ingress's annotations.
 * @see https://kubernetes.github.io/ingress-nginx/user-guide/nginx-configuration/annotations/
 */
export interface Annotations {
  readonly usesRegex: boolean;
  readonly rewriteTarget: string | undefined;
  readonly upstreamHost: string | undefined;
  readonly sslRedirect: boolean;
  readonly forceSslRedirect: boolean;
  readonly isCanary: boolean;
  readonly proxy: ProxyOptions;
  readonly access: Access;
  /** Access restrictions that cannot be enforced. If there are any, all requests to the Ingress are rejected. */
  readonly unenforceable: readonly string[];
  readonly ignored: readonly string[];
}

const prefix = 'nginx.ingress.kubernetes.io/';
/** Annotations addressed to an ingress controller, as opposed to Helm, cert-manager and the like. */
const controllerKey =
  /^(?:(?:[\w.-]+\.)?ingress\.kubernetes\.io|nginx\.(?:org|com)|haproxy\.(?:org|com)|haproxy-ingress\.github\.io|konghq\.com|projectcontour\.io)\/|^kubernetes\.io\/ingress\.allow-http$/;
/**
 * Matches the names of annotations that restrict access. Snippets, middlewares and plugins are included,
 * because their effect is unknown.
 */
const restrictionName =
  /^(?!limit-|enable-global-auth).*(?:auth|jwt|(?:white|black|allow|deny)-?list|inbound-cidrs|snippet|middlewares|plugins|modsecurity|owasp|satisfy|ssl-passthrough|proxy-ssl-(?:verify|secret)$)/;
/** Annotation values that match the gateway's fixed behavior, and so need no warning. */
const builtIn: Readonly<Record<string, string>> = {
  'proxy-buffering': 'off',
  'proxy-request-buffering': 'off',
  'proxy-http-version': '1.1',
  'load-balance': 'round_robin',
};

/** Whether the paths of an Ingress may be regular expressions. */
export function mayUseRegex({ metadata: { annotations = {} } }: Ingress): boolean {
  return `${prefix}use-regex` in annotations || `${prefix}rewrite-target` in annotations;
}

export function readAnnotations({ metadata: { annotations = {}, namespace = '' } }: Ingress): Annotations {
  const reader = new Reader(annotations);
  const rewriteTarget = reader.take('rewrite-target', parseRewriteTarget);
  const parseRanges = (text: string) => new SourceRanges(text);
  const whitelist = reader.take('whitelist-source-range', parseRanges);
  const protocol = reader.take('backend-protocol', (text) => oneOf('HTTP', 'HTTPS', 'GRPC', 'GRPCS')(text.toUpperCase()));
  const settings = {
    usesRegex: reader.take('use-regex', parseBoolean) === true || `${prefix}rewrite-target` in annotations,
    rewriteTarget,
    upstreamHost: reader.take('upstream-vhost', matching(/^[\w.:-]+$/, 'a host name')),
    sslRedirect: reader.take('ssl-redirect', parseBoolean) ?? false,
    forceSslRedirect: reader.take('force-ssl-redirect', parseBoolean) ?? false,
    isCanary: reader.take('canary', parseBoolean) ?? false,
    proxy: {
      connectTimeoutMs: reader.take('proxy-connect-timeout', parseTimeoutMs),
      sendTimeoutMs: reader.take('proxy-send-timeout', parseTimeoutMs),
      readTimeoutMs: reader.take('proxy-read-timeout', parseTimeoutMs),
      bodyBytesMax: reader.take('proxy-body-size', parseBytes) || undefined,
      ...(protocol !== undefined && { isHttp2: protocol.startsWith('GRPC'), isTls: protocol.endsWith('S') }),
    },
    access: {
      allowed: reader.take('allowlist-source-range', parseRanges) ?? whitelist,
      denied: reader.take('denylist-source-range', parseRanges),
      basicAuth: readBasicAuth(reader, namespace),
      satisfyAny: reader.take('satisfy', oneOf('all', 'any')) === 'any',
    },
  };
  reader.rejectRest();
  return { ...settings, unenforceable: reader.unenforceable, ignored: reader.ignored };
}

function readBasicAuth(reader: Reader, namespace: string): BasicAuth | undefined {
  const type = reader.take('auth-type', oneOf('basic'));
  const name = reader.take('auth-secret', (text) => {
    const local = text.startsWith(`${namespace}/`) ? text.slice(namespace.length + 1) : text;
    return matching(/^[a-z0-9.-]+$/, "the name of a Secret in the Ingress's namespace")(local);
  });
  const isMap = reader.take('auth-secret-type', oneOf('auth-file', 'auth-map')) === 'auth-map';
  const realm = reader.take('auth-realm', (text) => text.replace(/[^ -~]/g, '?')) ?? '';
  if (type !== undefined && name !== undefined) return { secret: `${namespace}/${name}`, isMap, realm };
  if (type !== undefined || name !== undefined)
    reader.unenforceable.push('basic authentication needs a valid auth-type and auth-secret');
  return undefined;
}

/** Tracks which annotations were used, so that none is ignored silently. */
class Reader {
  readonly unenforceable: string[] = [];
  readonly ignored: string[] = [];
  readonly #unread: Map<string, string>;

  constructor(annotations: Readonly<Record<string, string>>) {
    this.#unread = new Map(Object.entries(annotations).filter(([key]) => controllerKey.test(key)));
  }

  /**
   * Parses an ingress-nginx annotation and marks it as used.
   * @returns undefined if the annotation is absent or invalid
   */
  take<T>(name: string, parse: (text: string) => T): T | undefined {
    const key = `${prefix}${name}`;
    const text = this.#unread.get(key);
    this.#unread.delete(key);
    try {
      return text === undefined ? undefined : parse(text.trim());
    } catch (error) {
      (restrictionName.test(name) ? this.unenforceable : this.ignored).push(`${key} ${errorMessage(error)}`);
      return undefined;
    }
  }

  rejectRest(): void {
    for (const [key, value] of this.#unread) {
      const name = key.slice(key.indexOf('/') + 1);
      if (builtIn[name] === value) continue;
      const restricts = restrictionName.test(name) && !['false', 'off', ''].includes(value);
      (restricts ? this.unenforceable : this.ignored).push(`${key} is not supported`);
    }
  }
}

function matching(pattern: RegExp, expected: string): (text: string) => string {
  return (text) => {
    if (!pattern.test(text)) throw new Error(`must be ${expected}, not ${JSON.stringify(text.slice(0, 100))}`);
    return text;
  };
}

function oneOf(...values: readonly string[]): (text: string) => string {
  return matching(new RegExp(`^(?:${values.join('|')})$`), values.join(' or '));
}

function parseRewriteTarget(text: string): string {
  return matching(/^(?=[/$])(?:[!"%-~]|\$[1-9]){1,1024}$/, 'a path with no variables other than $1 to $9')(text);
}

function parseBoolean(text: string): boolean {
  return /^[t1]/i.test(matching(/^(?:true|false|[tf10])$/i, 'true or false')(text));
}

function parseTimeoutMs(text: string): number {
  return Math.min(Number(matching(/^[1-9]\d*$/, 'a positive number of seconds without a unit')(text)) * 1_000, timerMsMax);
}

function parseBytes(text: string): number {
  const unit = matching(
    /^\d+[kmg]?$/i,
    'a size such as 8m',
  )(text)
    .slice(-1)
    .toLowerCase();
  return Number.parseInt(text, 10) * 1_024 ** ('kmg'.indexOf(unit) + 1);
}
