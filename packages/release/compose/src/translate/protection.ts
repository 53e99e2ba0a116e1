/** Keeps a service that is protected, by its own proxy or by the gateway, from being opened to everyone unasked. */

import { lastAppliedOf } from '@flotilla/deploy';
import { checkAnnotations } from '@flotilla/gateway/site-checks';
import { belongsTo, listAt, recordAt, textAt } from '@flotilla/records';
import type { Context, Member } from './member.ts';
import type { Service } from './model.ts';
import type { OwnProxy } from './own-proxy.ts';
import type { Exposure } from './publish.ts';

/** The types of Traefik's middlewares that can turn a visitor away. A plugin can do anything. */
const protectingTypes = ['basicauth', 'digestauth', 'forwardauth', 'ipallowlist', 'ipwhitelist', 'plugin'];
/** Traefik 1, and caddy-docker-proxy, whose keys are the directives of a Caddyfile. */
const protectingLabel =
  /^traefik\.(.+\.)?frontend\.(auth|whitelist)|^caddy(_\d+)?\.(.*[._])?(basic_?auth|forward_auth|authorize|(remote|client)_ip)(?![a-z])/;
const caddyMatcher = /^caddy(_\d+)?\.[^=]*=.*\b(remote|client)_ip\b/s;
/** The content of a middleware or snippet from the proxy's own files is unknown. Only such a name shows that it protects nothing. */
const harmlessName =
  /^(?!.*(auth|allow|white|login|sso|priv|local|lan|vpn|admin)).*(redirect|compress|gzip|header|hsts|rate.?limit)/;

/** @returns the consents that later releases keep */
export function checkProtection(context: Context, all: readonly Exposure[], proxies: readonly OwnProxy[]): readonly string[] {
  const { project, facts, report } = context;
  for (const name of facts.flags.unprotected.filter((one) => !Object.hasOwn(project.services, one.replace(/:\d+$/, ''))))
    report.refuse([], `--allow-unprotected: the project has no service ${name}`);

  return all.flatMap((exposure) => {
    const { sites, options } = exposure;
    if (options.protections.length > 0) return checkBypass(context, exposure);
    if (sites.length === 0) return [];
    checkEarlierProtection(context, exposure);
    return checkProxyProtection(context, exposure.member, proxies);
  });
}

/** A published port does not pass through the gateway. */
function checkBypass({ choices, report }: Context, { member, sites, options, published }: Exposure): readonly string[] {
  const { name, path } = member;
  const ports = new Set(published.filter(({ protocol }) => protocol === 'TCP').map(({ port }) => port));
  const protections = options.protections.join(' and ');
  const others = ports.size > 0 ? `. Not protected: its published port ${[...ports].join(', ')}` : '';
  if (sites.length > 0) report.note(`Protected: the site of ${name}, by ${protections}${others}`);

  const bypasses = [...ports].filter((port) => sites.length === 0 || sites.some((site) => site.port === port));
  for (const port of bypasses.filter((one) => !choices.unprotected.includes(`${name}:${one}`))) {
    const text = `asks for ${protections}, but its published port ${port} would be open to everyone; withdraw that with --publish ${name}:, or pass --allow-unprotected ${name}:${port}`;
    report.add({ kind: 'consent', path: [...path, 'x-flotilla'], text });
  }
  return bypasses.map((port) => `${name}:${port}`);
}

/** The cluster remembers `--site`, so a forgotten file would open the site. A consent covers one release. */
function checkEarlierProtection({ facts, report }: Context, { member: { name, label, path }, sites }: Exposure): void {
  if (facts.flags.unprotected.includes(name)) return;

  const application = { name: facts.application, namespace: facts.namespace };
  const isSame = (rule: unknown, entry: unknown) =>
    sites.some((site) => site.host === textAt(rule, 'host') && site.path === textAt(entry, 'path'));
  for (const ingress of facts.live.filter((one) => one.kind === 'Ingress' && belongsTo(one, application))) {
    const rules = listAt(ingress, 'spec', 'rules');
    const hasSite = rules.some((rule) => listAt(rule, 'http', 'paths').some((entry) => isSame(rule, entry)));
    if (ingress.metadata.name !== label && !hasSite) continue;

    // A release keeps the annotations that kubectl has added to its own Ingress.
    const { annotations = {} } = ingress.metadata;
    const released = recordAt(lastAppliedOf(ingress) ?? ingress, 'metadata', 'annotations');
    const added = Object.entries(annotations).filter(([key]) => !Object.hasOwn(released, key));
    if (ingress.metadata.name === label && checkAnnotations(Object.fromEntries(added), facts.namespace).protections.length > 0)
      continue;

    const { protections } = checkAnnotations(annotations, facts.namespace);
    if (protections.length === 0) continue;
    const text = `its site has ${protections.join(' and ')}, and would now be open to everyone; pass the file with those keys of x-flotilla, or --allow-unprotected ${name}`;
    report.add({ kind: 'consent', path, text });
  }
}

function checkProxyProtection(
  { project, choices, report }: Context,
  member: Member,
  proxies: readonly OwnProxy[],
): readonly string[] {
  const { name, path, service } = member;
  const all = Object.values(project.services).flatMap(labelsOf);
  const [label] = labelsOf(service).find(([key, value]) => protects(key, value, all)) ?? [];
  const proxy = proxies.find(({ protection, upstreams }) => protection && upstreams.some((one) => one.member === member));
  const source = label ?? (proxy && `${proxy.protection} in the configuration of ${proxy.member.name}`);
  if (source === undefined) return [];

  if (choices.unprotected.includes(name)) report.note(`Open to everyone: the site of ${name}, although ${source} may protect it`);
  else {
    const text = `${source} may protect ${name} with a password, a login or an allowlist, but its site would be open to everyone, because the gateway does not read that; set passwords, login or allow in its x-flotilla, or pass --allow-unprotected ${name}`;
    report.add({ kind: 'consent', path: label === undefined ? path : [...path, 'labels'], item: label, text });
  }
  return [name];
}

type Label = readonly [key: string, value: string];

/** Traefik ignores the case of keys. */
function labelsOf({ labels, deploy }: Service): readonly Label[] {
  return Object.entries({ ...labels, ...deploy?.labels }).map(([key, value]) => [key.toLowerCase(), String(value).toLowerCase()]);
}

/** @param all the labels of all services, because any of them may define a middleware */
function protects(key: string, value: string, all: readonly Label[]): boolean {
  if (/^traefik\.http\.routers\.[^.]+\.middlewares/.test(key)) return hasProtection(value, all, []);
  if (/^traefik\.http\.routers\.[^.]+\.rule$/.test(key)) return value.includes('clientip(');
  if (/^caddy(_\d+)?\.(.*[._])?import(_\d+)?$/.test(key)) {
    const [snippet] = value.split(/\s/);
    const [owner] = all.find(([, text]) => text === `(${snippet})`) ?? [];
    if (owner === undefined) return !harmlessName.test(value);
    return all.some(([inner, text]) => inner.startsWith(`${owner}.`) && isProtectingLabel(inner, text));
  }
  return isProtectingLabel(key, value);
}

function isProtectingLabel(key: string, value: string): boolean {
  return protectingLabel.test(key) || caddyMatcher.test(`${key}=${value}`);
}

/** @param seen the chains that have led to this list of middlewares */
function hasProtection(list: string, all: readonly Label[], seen: readonly string[]): boolean {
  const names = list.split(',').map((entry) => entry.trim().replace(/@(docker|swarm)$/, ''));
  return names.some((name) => {
    if (name === '' || seen.includes(name)) return false;
    const definition = all.filter(([key]) => key.startsWith(`traefik.http.middlewares.${name}.`));
    if (definition.length === 0) return !harmlessName.test(name);

    return definition.some(([key, value]) => {
      const type = key.split('.')[4] ?? '';
      return type === 'chain' ? hasProtection(value, all, [...seen, name]) : protectingTypes.includes(type);
    });
  });
}
