import type { HTTPIngressPath, Ingress, IngressBackend, Persisted } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import { isChallengePath } from '@flotilla/controller-kit';
import type { Access } from '../access/access.js';
import { Affinity } from '../forward/affinity.js';
import type { HttpRewrite } from '../forward/change.js';
import { decodePath, encodeBytes, literalPrefix } from '../forward/paths.js';
import { parseTemplate, type Template } from '../forward/template.js';
import { patternsPerIngressMax } from '../limits.js';
import type { CompilePathPattern, CompilePattern } from '../routing/patterns.js';
import { type Action, type Destination, ownerOf, type Rule } from '../routing/rule.js';
import { ingressCertificates } from '../tls/certificates.js';
import { type Annotations, readAnnotations } from './annotations.js';

export interface CompiledIngress {
  readonly ingress: Persisted<Ingress>;
  readonly annotations: Annotations;
  readonly rules: readonly Rule[];
  /** Error messages for the paths of this Ingress that are not served. */
  readonly problems: readonly string[];
}

type PathRule = Pick<Rule, 'path' | 'pathType' | 'isPath' | 'action'>;

export interface Patterns {
  readonly compilePathPattern: CompilePathPattern;
  readonly compileSearch: CompilePattern;
}

export function compileIngress(
  ingress: Persisted<Ingress>,
  { compilePathPattern: compile, compileSearch }: Patterns,
): CompiledIngress {
  const annotations = readAnnotations(ingress, compileSearch);
  const { canary, appRoot, affinity: cookie } = annotations;
  const owner = ownerOf('Ingress', ingress);
  const { rules: hosts = [], defaultBackend } = ingress.spec;
  const tlsHosts = new Set(ingressCertificates(ingress).flatMap(({ host, isUnlisted }) => (isUnlisted ? [] : host)));
  const problems: string[] = [];
  let patterns = 0;
  const actionOf = (host: string, backend: IngressBackend, path = '/'): Action => {
    const destination = { namespace: owner.namespace, backend, ...changeOf(annotations) };
    const hasTls = host === '' ? ingress.spec.tls !== undefined : tlsHosts.has(host) || tlsHosts.has(host.replace(/^[^.]+/, '*'));
    const cookiePath = cookie?.path ?? (annotations.usesRegex ? '/' : path.replace(/(?<=.)\/$|\/[^/]*[^\w/.~-].*/s, '') || '/');
    return {
      choose: () => destination,
      missingCode: 503,
      proxy: annotations.proxy,
      access: accessOf(annotations, hasTls),
      affinity: cookie && new Affinity({ ...cookie, path: cookiePath }, owner.uid),
      ...annotations.action,
    };
  };
  const pathRule = (host: string, { path: text = '/', pathType, backend }: HTTPIngressPath): PathRule => {
    if (isChallengePath(text)) return challengeRule(text, { namespace: owner.namespace, backend }, annotations);
    const action = actionOf(host, backend, text);
    const path = Buffer.from(text || '/').toString('latin1');
    // As in ingress-nginx, a target that equals the path rewrites nothing.
    const target = annotations.rewriteTarget === path ? undefined : annotations.rewriteTarget;
    if (pathType === 'Exact') return { path: decodePath(path), pathType, action: withRewrite(action, target, () => []) };
    if (!annotations.usesRegex) return prefixRule(path, action);
    try {
      if (++patterns > patternsPerIngressMax)
        throw new Error(`an Ingress may have at most ${patternsPerIngressMax} regular expressions`);
      const match = compile(path);
      // Use pathType `Prefix`, so that a regular expression is ranked among the prefix paths by its length,
      // as in ingress-nginx.
      return {
        path,
        pathType: 'Prefix',
        isPath: (asked, budget) => match(asked, budget) !== undefined,
        action: withRewrite(action, target, match),
      };
    } catch (error) {
      problems.push(`path ${JSON.stringify(text.slice(0, 100))} is closed: ${errorMessage(error)}`);
      const start = literalPrefix(path).toLowerCase();
      return {
        path, // It keeps its rank, so that its requests do not fall through to a shorter path.
        pathType: 'Prefix',
        isPath: (asked) => asked.toLowerCase().startsWith(start),
        action: { ...action, access: { isClosed: true } },
      };
    }
  };
  const mayPassThrough = (host: string) => annotations.sslPassthrough && host !== '' && !host.startsWith('*');
  const fallback = (host: string): readonly Rule[] =>
    defaultBackend === undefined
      ? []
      : [
          {
            owner,
            canary,
            ...hostPart(host),
            path: '',
            pathType: 'rest',
            isLeftover: true,
            isPassthrough: mayPassThrough(host),
            action: actionOf(host, defaultBackend),
          },
        ];
  const rules = hosts.flatMap(({ host: name = '', http }): readonly Rule[] => {
    const host = name.toLowerCase();
    const paths = (http?.paths ?? []).map((httpPath) => ({
      owner,
      canary,
      declaredPath: httpPath.path || '/',
      isPassthrough: mayPassThrough(host) && (httpPath.path || '/') === '/',
      ...hostPart(host),
      ...pathRule(host, httpPath),
    }));
    const root: Rule[] =
      appRoot === undefined
        ? []
        : [{ owner, ...hostPart(host), path: '/', pathType: 'Exact', action: redirecting(302, () => appRoot) }];
    return [...root, ...paths, ...fallback(host)];
  });
  const named = new Set(rules.map(({ host }) => host));
  if (annotations.sslPassthrough) {
    const passed = new Set(rules.filter(({ isPassthrough }) => isPassthrough).map(({ host }) => host));
    if (passed.size === 0 || rules.some(({ host, path }) => !passed.has(host) && !isChallengePath(path)))
      problems.push(
        'ssl-passthrough needs a host without a wildcard, and the path "/"; the gateway terminates TLS for other rules',
      );
  }
  const aliases = annotations.redirectsWww
    ? [...named].filter((host) => /^\w/.test(host)).map((host) => wwwRedirect(owner, host))
    : [];
  return {
    ingress,
    annotations,
    rules: [...rules, ...aliases.filter(({ host }) => !named.has(host)), ...fallback('')],
    problems,
  };
}

/**
 * cert-manager can add a challenge to the site's own Ingress, whose annotations are not meant for it: the CA has no credentials, and
 * the solver needs the original host and path over plain HTTP. Source ranges still apply, unless a login could replace them.
 */
function challengeRule(path: string, destination: Destination, { access, unenforceable }: Annotations): PathRule {
  const { allowed, denied, limits, satisfyAny, basicAuth, externalAuth } = access;
  const isLoginEnough = satisfyAny === true && (basicAuth ?? externalAuth) !== undefined;
  const checks = { isClosed: unenforceable.length > 0, limits, ...(!isLoginEnough && { allowed, denied }) };
  return { path, pathType: 'Exact', action: { choose: () => destination, missingCode: 503, access: checks } };
}

function redirecting(code: number, location: Template): Action {
  return { choose: () => undefined, missingCode: 503, redirectFor: (request) => ({ code, location: location(request) }) };
}

const requestUrl = parseTemplate('$scheme://$http_host$request_uri');

/** Redirects to `host` from the same name with or without `www.`. */
function wwwRedirect(owner: Rule['owner'], host: string): Rule {
  const action = redirecting(308, (request) => requestUrl(request).replace(/\/\/[^:/]*/, `//${host}`));
  return {
    owner,
    host: host.startsWith('www.') ? host.slice(4) : `www.${host}`,
    path: '',
    pathType: 'rest',
    isLeftover: true,
    action,
  };
}

/** In an Ingress, a wildcard matches exactly one label. */
function hostPart(host: string): Pick<Rule, 'host' | 'isForHost'> {
  if (!host.startsWith('*')) return { host };
  return { host, isForHost: (asked) => asked.indexOf('.') === asked.length - host.length + 1 };
}

function prefixRule(path: string, action: Action): PathRule {
  return { path: decodePath(path).replace(/\/$/, ''), pathType: 'Prefix', action };
}

function accessOf({ access, unenforceable, sslRedirect, forceSslRedirect }: Annotations, hasTls: boolean): Access | undefined {
  const checks = { ...access, isClosed: unenforceable.length > 0, requiresHttps: forceSslRedirect || (sslRedirect && hasTls) };
  return Object.values(checks).some(Boolean) ? checks : undefined;
}

function changeOf({ upstreamHost: host, access: { basicAuth } }: Annotations): { readonly change?: HttpRewrite } {
  if (host === undefined && basicAuth === undefined) return {};
  const request = basicAuth === undefined ? [] : [{ verb: 'remove', name: 'authorization', value: '' } as const];
  return { change: { ...(host !== undefined && { host }), request, response: [] } };
}

/**
 * Implements the `rewrite-target` annotation as nginx does: the target replaces the whole path, and the
 * client's query is appended unless the target ends in `?`.
 */
function withRewrite(action: Action, target: string | undefined, match: ReturnType<CompilePathPattern>): Action {
  if (target === undefined) return action;
  const [targetPath = '', ...targetQuery] = target.replace(/\?$/, '').split('?');
  const rewrite = (decodedPath: string, query: string) => {
    const groups = match(decodedPath) ?? [];
    const expand = (text: string, part: 'path' | 'query') =>
      text.replace(/\$(\d)/g, (_, i: string) => encodeBytes(groups[Number(i)] ?? '', part));
    const path = expand(targetPath, 'path');
    const joined = [expand(targetQuery.join('?'), 'query'), target.endsWith('?') ? '' : query.slice(1)].filter(Boolean).join('&');
    return `${path.startsWith('/') ? '' : '/'}${path}${joined === '' ? '' : `?${joined}`}`;
  };
  return { ...action, rewrite };
}
