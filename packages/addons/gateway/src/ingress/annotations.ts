import { type Ingress, siteCompression } from '@flotilla/api';
import { timerMsMax } from '@flotilla/base';
import type { Access } from '../access/access.ts';
import type { AffinityCookie } from '../forward/affinity.ts';
import { readCompression } from '../forward/compression/choice.ts';
import type { ProxyOptions } from '../forward/exchange.ts';
import type { CompilePattern } from '../routing/patterns.ts';
import type { Action, Canary } from '../routing/rule.ts';
import { readAccess } from './access-annotations.ts';
import { AnnotationReader, matching, nginxAnnotationPrefix, oneOf, parseBoolean } from './annotation-reader.ts';
import { readAffinity, readCanary, readCors, readRedirect } from './traffic-annotations.ts';

/**
 * The settings from an Ingress's annotations.
 * @see https://kubernetes.github.io/ingress-nginx/user-guide/nginx-configuration/annotations/
 */
export interface Annotations {
  readonly usesRegex: boolean;
  readonly rewriteTarget: string | undefined;
  readonly upstreamHost: string | undefined;
  /** Undefined for the default, which waits for the host's certificate. */
  readonly sslRedirect: boolean | undefined;
  readonly forceSslRedirect: boolean;
  readonly sslPassthrough: boolean;
  readonly appRoot: string | undefined;
  readonly redirectsWww: boolean;
  readonly canary: Canary | undefined;
  readonly affinity: AffinityCookie | undefined;
  readonly action: Pick<Action, 'cors' | 'redirectFor' | 'isLogged' | 'compression'>;
  readonly proxy: ProxyOptions;
  readonly access: Access;
  /** Access restrictions that cannot be enforced. If there are any, all requests to the Ingress are rejected. */
  readonly unenforceable: readonly string[];
  readonly ignored: readonly string[];
}

/** Whether an Ingress may have regular expressions. */
export function mayUseRegex({ metadata: { annotations = {} } }: Ingress): boolean {
  return ['use-regex', 'rewrite-target', 'auth-tls-match-cn', 'canary-by-header-pattern'].some(
    (name) => `${nginxAnnotationPrefix}${name}` in annotations,
  );
}

export function readAnnotations({ metadata }: Ingress, compileSearch: CompilePattern): Annotations {
  const { annotations = {}, namespace = '', uid = '' } = metadata;
  const reader = new AnnotationReader(annotations, compileSearch);
  const canary = readCanary(reader);
  if (canary !== undefined) {
    const reason = 'has no effect on a canary, which uses the annotations of its main Ingress';
    reader.ignoreRest(reason);
    if (siteCompression.annotation in annotations) reader.ignored.push(`${siteCompression.annotation} ${reason}`);
  }

  const rewriteTarget = reader.take('rewrite-target', parseRewriteTarget);
  const protocol = reader.take('backend-protocol', (text) => oneOf('HTTP', 'HTTPS', 'GRPC', 'GRPCS')(text.toUpperCase()));
  const settings = {
    usesRegex: reader.take('use-regex', parseBoolean) === true || `${nginxAnnotationPrefix}rewrite-target` in annotations,
    rewriteTarget,
    upstreamHost: reader.take('upstream-vhost', matching(/^[\w.:-]+$/, 'a host name')),
    sslRedirect: reader.take('ssl-redirect', parseBoolean),
    forceSslRedirect: reader.take('force-ssl-redirect', parseBoolean) ?? false,
    sslPassthrough: reader.takeUnlessEmpty('ssl-passthrough', (text) => text !== 'off' && parseBoolean(text)) ?? false,
    appRoot: reader.take('app-root', matching(/^\/(?![/\\])[!-#%-~]+$/, 'a path other than /')),
    redirectsWww: reader.take('from-to-www-redirect', parseBoolean) ?? false,
    canary,
    affinity: readAffinity(reader),
    action: {
      cors: readCors(reader),
      redirectFor: readRedirect(reader),
      isLogged: reader.take('enable-access-log', parseBoolean),
      compression: readCompression(canary === undefined ? annotations : {}, (problem) => reader.ignored.push(problem)),
    },
    proxy: {
      connectTimeoutMs: reader.take('proxy-connect-timeout', parseTimeoutMs),
      sendTimeoutMs: reader.take('proxy-send-timeout', parseTimeoutMs),
      readTimeoutMs: reader.take('proxy-read-timeout', parseTimeoutMs),
      bodyBytesMax: reader.take('proxy-body-size', parseBytes) || undefined,
      ...(protocol !== undefined && { isHttp2: protocol.startsWith('GRPC'), isTls: protocol.endsWith('S') }),
    },
    access: readAccess(reader, namespace, uid),
  };

  if (settings.sslPassthrough && settings.access.limits !== undefined)
    reader.ignored.push('rate limits do not apply to connections with ssl-passthrough');
  reader.rejectRest();
  return { ...settings, unenforceable: reader.unenforceable, ignored: reader.ignored };
}

function parseRewriteTarget(text: string): string {
  return matching(/^(?=[/$])(?:[!"%-~]|\$[1-9]){1,1024}$/, 'a path with no variables other than $1 to $9')(text);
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
