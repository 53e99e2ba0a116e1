import { addressOfHost, type HTTPIngressPath, type Ingress, type IngressBackend, type Persisted } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import { isChallengePath } from '@flotilla/controller-kit';
import type { Access } from '../access/access.ts';
import { Affinity } from '../forward/affinity.ts';
import type { HttpRewrite } from '../forward/change.ts';
import { decodePath, encodeBytes, literalPrefix } from '../forward/paths.ts';
import { parseTemplate, type Template } from '../forward/template.ts';
import { patternsPerIngressMax } from '../limits.ts';
import type { CompilePathPattern, CompilePattern } from '../routing/patterns.ts';
import { type Action, type Destination, ownerOf, type Rule } from '../routing/rule.ts';
import { ingressCertificates } from '../tls/certificates.ts';
import { type Annotations, readAnnotations } from './annotations.ts';
import { wwwAliasOf } from './www-alias.ts';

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
  const compiler = new RuleCompiler(ingress, annotations, compile);
  const rules = (ingress.spec.rules ?? []).flatMap(({ host = '', http }) =>
    compiler.hostRules(host.toLowerCase(), http?.paths ?? []),
  );

  const { owner, problems } = compiler;
  if (annotations.sslPassthrough && !passesEveryHostThrough(rules))
    problems.push(
      'ssl-passthrough needs a host without a wildcard, and the path "/"; the gateway terminates TLS for other rules',
    );

  const aliases = annotations.redirectsWww ? wwwRedirects(owner, rules) : [];
  return { ingress, annotations, rules: [...rules, ...aliases, ...compiler.defaultBackendRules('')], problems };
}

/** Compiles the rules of one Ingress, and collects the problems of its paths. */
class RuleCompiler {
  readonly owner: Rule['owner'];
  readonly problems: string[] = [];
  readonly #spec: Ingress['spec'];
  readonly #annotations: Annotations;
  readonly #compile: CompilePathPattern;
  readonly #tlsHosts: ReadonlySet<string>;
  #patternCount = 0;

  constructor(ingress: Persisted<Ingress>, annotations: Annotations, compile: CompilePathPattern) {
    this.owner = ownerOf('Ingress', ingress);
    this.#spec = ingress.spec;
    this.#annotations = annotations;
    this.#compile = compile;
    this.#tlsHosts = new Set(ingressCertificates(ingress).flatMap(({ host, isUnlisted }) => (isUnlisted ? [] : host)));
  }

  hostRules(host: string, httpPaths: readonly HTTPIngressPath[]): readonly Rule[] {
    const paths = httpPaths.map((httpPath) => ({
      owner: this.owner,
      canary: this.#annotations.canary,
      declaredPath: httpPath.path || '/',
      isPassthrough: this.#mayPassThrough(host) && (httpPath.path || '/') === '/',
      ...hostPart(host),
      ...this.#pathRule(host, httpPath),
    }));
    return [...this.#appRootRules(host), ...paths, ...this.defaultBackendRules(host)];
  }

  defaultBackendRules(host: string): readonly Rule[] {
    const { defaultBackend } = this.#spec;
    if (defaultBackend === undefined) return [];
    return [
      {
        owner: this.owner,
        canary: this.#annotations.canary,
        ...hostPart(host),
        path: '',
        pathType: 'rest',
        isLeftover: true,
        isPassthrough: this.#mayPassThrough(host),
        action: this.#actionOf(host, defaultBackend),
      },
    ];
  }

  #appRootRules(host: string): readonly Rule[] {
    const { appRoot } = this.#annotations;
    if (appRoot === undefined) return [];
    return [{ owner: this.owner, ...hostPart(host), path: '/', pathType: 'Exact', action: redirecting(302, () => appRoot) }];
  }

  #pathRule(host: string, { path: text = '/', pathType, backend }: HTTPIngressPath): PathRule {
    const annotations = this.#annotations;
    if (isChallengePath(text)) return challengeRule(text, { namespace: this.owner.namespace, backend }, annotations);

    const action = this.#actionOf(host, backend, text);
    const path = Buffer.from(text || '/').toString('latin1');
    // As in ingress-nginx, a target that equals the path rewrites nothing.
    const target = annotations.rewriteTarget === path ? undefined : annotations.rewriteTarget;
    if (pathType === 'Exact') return { path: decodePath(path), pathType, action: withRewrite(action, target, () => []) };
    if (!annotations.usesRegex) return prefixRule(path, action);

    try {
      return this.#patternRule(path, action, target);
    } catch (error) {
      this.problems.push(`path ${JSON.stringify(text.slice(0, 100))} is closed: ${errorMessage(error)}`);
      return closedPatternRule(path, action);
    }
  }

  /** Has the pathType `Prefix`, so that a regular expression is ranked among the prefix paths by its length, as in ingress-nginx. */
  #patternRule(path: string, action: Action, target: string | undefined): PathRule {
    if (++this.#patternCount > patternsPerIngressMax)
      throw new Error(`an Ingress may have at most ${patternsPerIngressMax} regular expressions`);
    const match = this.#compile(path);
    return {
      path,
      pathType: 'Prefix',
      isPath: (asked, budget) => match(asked, budget) !== undefined,
      action: withRewrite(action, target, match),
    };
  }

  #actionOf(host: string, backend: IngressBackend, path = '/'): Action {
    const annotations = this.#annotations;
    const destination = { namespace: this.owner.namespace, backend, ...changeOf(annotations) };
    return {
      choose: () => destination,
      missingCode: 503,
      proxy: annotations.proxy,
      access: accessOf(annotations, this.#hasTls(host)),
      httpsRedirect: annotations.sslRedirect === false ? undefined : { listsHost: this.#hasTls(host) },
      affinity: this.#affinityOf(path),
      ...annotations.action,
    };
  }

  #affinityOf(path: string): Affinity | undefined {
    const { affinity: cookie, usesRegex } = this.#annotations;
    if (cookie === undefined) return undefined;
    const defaultPath = usesRegex ? '/' : path.replace(/(?<=.)\/$|\/[^/]*[^\w/.~-].*/s, '') || '/';
    return new Affinity({ ...cookie, path: cookie.path ?? defaultPath }, this.owner.uid);
  }

  #hasTls(host: string): boolean {
    if (host === '') return this.#spec.tls !== undefined;
    return this.#tlsHosts.has(host) || this.#tlsHosts.has(host.replace(/^[^.]+/, '*'));
  }

  #mayPassThrough(host: string): boolean {
    return this.#annotations.sslPassthrough && host !== '' && !host.startsWith('*');
  }
}

/** An unusable regular expression keeps its rank, so that its requests do not fall through to a shorter path. */
function closedPatternRule(path: string, action: Action): PathRule {
  const start = literalPrefix(path).toLowerCase();
  return {
    path,
    pathType: 'Prefix',
    isPath: (asked) => asked.toLowerCase().startsWith(start),
    action: { ...action, access: { isClosed: true } },
  };
}

function passesEveryHostThrough(rules: readonly Rule[]): boolean {
  const passed = new Set(rules.filter(({ isPassthrough }) => isPassthrough).map(({ host }) => host));
  return passed.size > 0 && rules.every(({ host, path }) => passed.has(host) || isChallengePath(path));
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

/** A name that has rules of its own is not redirected. */
function wwwRedirects(owner: Rule['owner'], rules: readonly Rule[]): readonly Rule[] {
  const named = new Set(rules.map(({ host }) => host));
  const redirects = [...named].filter((host) => /^\w/.test(host) && !addressOfHost(host)).map((host) => wwwRedirect(owner, host));
  return redirects.filter(({ host }) => !named.has(host));
}

/** Redirects to `host` from the same name with or without `www.`. */
function wwwRedirect(owner: Rule['owner'], host: string): Rule {
  const action = redirecting(308, (request) => requestUrl(request).replace(/\/\/[^:/]*/, `//${host}`));
  return {
    owner,
    host: wwwAliasOf(host),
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
  const checks = {
    ...access,
    isClosed: unenforceable.length > 0,
    requiresHttps: forceSslRedirect || (sslRedirect === true && hasTls),
  };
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
