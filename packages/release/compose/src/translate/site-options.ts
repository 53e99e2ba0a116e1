/** Turns the options of a service's sites into the annotations and Secrets of its Ingress. */

import { acmeAnnotations, addressOfHost, gatewaySharing, type KubernetesObject, siteCompression } from '@flotilla/api';
import { checkAnnotations, nginxAnnotationPrefix } from '@flotilla/gateway/site-checks';
import { toSeconds } from './health.ts';
import { type Context, type Member, type SiteKey, siteKeys } from './member.ts';
import { namesOf } from './network.ts';
import { portsInFile, portsOfImage, type Site } from './ports.ts';
import { certificatesOf, type TlsEntry } from './site-certificates.ts';
import { SiteKeys } from './site-keys.ts';
import { passwordsOf } from './site-passwords.ts';

export interface SiteOptions {
  readonly annotations: Readonly<Record<string, string>>;
  readonly tls: readonly TlsEntry[];
  readonly secrets: readonly KubernetesObject[];
  /** Such as `a password`. A service whose site is withdrawn keeps them. */
  readonly protections: readonly string[];
  readonly login: Login | undefined;
}

/** The service of the project with which the gateway checks each request. */
export interface Login {
  readonly member: Member;
  readonly port: number;
}

/** An annotation's value, and the key of `x-flotilla` that it comes from. */
type Settings = Map<string, { readonly value: string; readonly place: readonly string[] }>;

const nginx = (name: string): string => `${nginxAnnotationPrefix}${name}`;
const timeoutAnnotations = ['proxy-read-timeout', 'proxy-send-timeout'].map(nginx);
/** Caddy and Traefik wait for ever. The annotations have no value for that, and a gateway's timers end within 25 days. */
const unlimitedSeconds = String(24 * 86_400);
/** Annotations without the gateway's prefix. Any other may be a misspelled protection, which the gateway would not notice. */
const ownAnnotations: readonly string[] = [gatewaySharing.shareHosts, gatewaySharing.allowChallenges, acmeAnnotations.enabled];
const othersAnnotation = /^(?:(?:acme\.)?cert-manager\.io|external-dns\.[\w.]+)\//;

export function siteOptionsOf(context: Context, member: Member, members: readonly Member[], sites: readonly Site[]): SiteOptions {
  const { facts, choices } = context;
  const keys = new SiteKeys(context, member);
  // The owner can withdraw a site without removing its options.
  if (!keys.has('site') && !Object.hasOwn(choices.sites, member.name))
    for (const key of siteKeys.filter((one) => keys.has(one)))
      keys.refuse(key, `has no effect, because ${member.name} is no site; add the key site, or pass --site ${member.name}=HOST`);

  const passwords = passwordsOf(context, member, keys);
  const settings = settingsOfKeys(keys, passwords?.metadata.name);
  addPassedAnnotations(keys, settings);
  const login = resolveLogin(context, members, keys, settings);

  const stated = Object.fromEntries([...settings].map(([name, { value }]) => [name, value]));
  const annotations = { ...Object.fromEntries(timeoutAnnotations.map((name) => [name, unlimitedSeconds])), ...stated };
  const { problems, protections } = checkAnnotations(stated, facts.namespace);
  for (const problem of problems) {
    const [name = '', ...words] = problem.split(' ');
    const place = settings.get(name)?.place;
    keys.refuse(
      place ?? 'annotations',
      place === undefined ? problem : words.join(' ').replace(/^needs auth-url$/, 'needs login'),
    );
  }

  const hosts = [...new Set(sites.map(({ host }) => host))];
  const names = hosts.filter((host) => addressOfHost(host) === undefined);
  if (keys.has('certificate') && hosts.length > 0 && names.length === 0)
    keys.refuse('certificate', 'cannot be used, because a site under an IP address has only HTTP; remove it');
  const { tls, secret } = certificatesOf(context, member, keys, {
    hosts: names,
    redirectsWww: /^[t1]/i.test(stated[nginx('from-to-www-redirect')] ?? ''),
    hasIssuer: ['issuer', 'cluster-issuer'].some((name) => settings.has(`cert-manager.io/${name}`)),
  });
  const plain = hosts.filter((host) => !host.endsWith('.localhost') && !tls.some((entry) => entry.hosts.includes(host)));
  if (passwords !== undefined && plain.length > 0)
    context.report.note(
      `Warning: the passwords of ${plain.map((host) => addressOfHost(host) ?? host).join(', ')} travel unencrypted, because it has no certificate`,
    );

  const secrets = [passwords, secret].filter((one) => one !== undefined);
  return { annotations, tls, secrets, protections, login: sites.length > 0 ? login : undefined };
}

function settingsOfKeys(keys: SiteKeys, passwordSecret: string | undefined): Settings {
  const settings: Settings = new Map();
  const set = (key: SiteKey, name: string, value: string | undefined) => {
    if (value !== undefined) settings.set(name, { value, place: [key] });
  };

  set('passwords', nginx('auth-type'), passwordSecret && 'basic');
  set('passwords', nginx('auth-secret'), passwordSecret);
  set('passwords', nginx('auth-secret-type'), passwordSecret && 'auth-file');
  set('allow', nginx('allowlist-source-range'), keys.list('allow'));
  set('login', nginx('auth-url'), keys.text('login'));
  set('login_page', nginx('auth-signin'), keys.text('login_page'));
  set('login_headers', nginx('auth-response-headers'), keys.list('login_headers'));
  set('redirect_www', nginx('from-to-www-redirect'), keys.text('redirect_www'));
  for (const name of timeoutAnnotations) set('timeout', name, timeoutOf(keys));

  const compression = keys.text('compression');
  if (compression !== undefined && !siteCompression.values.some((value) => value === compression))
    keys.refuse('compression', `must be one of ${siteCompression.values.join(', ')}`);
  set('compression', siteCompression.annotation, compression);
  return settings;
}

function timeoutOf(keys: SiteKeys): string | undefined {
  const text = keys.text('timeout');
  if (text === undefined) return undefined;
  const seconds = /^(?:\d{1,5}[hms]){1,3}$/.test(text) ? toSeconds(text) : 0;
  return seconds > 0
    ? String(seconds)
    : keys.refuse('timeout', 'must be a duration such as 90s or 5m; for no limit, remove the key');
}

function addPassedAnnotations(keys: SiteKeys, settings: Settings): void {
  for (const [written, value] of keys.mapping('annotations', '{ limit-rps: 10 }')) {
    const name = written.includes('/') ? written : nginx(written);
    const place = ['annotations', written];
    // The gateway reads the earlier name of an allowlist only if it has no other.
    const rival = settings.get(name.replace('/whitelist-', '/allowlist-'));
    const isKnown = name.startsWith(nginxAnnotationPrefix) || ownAnnotations.includes(name) || othersAnnotation.test(name);

    if (rival !== undefined) keys.refuse(place, `is also set by ${rival.place.join('.')}; remove one of them`);
    else if (name === siteCompression.annotation) keys.refuse(place, 'has a key of its own; use compression');
    else if (!isKnown)
      keys.refuse(place, 'is no annotation of the gateway, of cert-manager or of ExternalDNS; correct or remove it');
    else settings.set(name, { value, place });
  }
}

/** Replaces a service's name in the login's URL by one that the gateway resolves, which runs outside the project's networks. */
function resolveLogin(
  { facts, report }: Context,
  members: readonly Member[],
  keys: SiteKeys,
  settings: Settings,
): Login | undefined {
  const setting = settings.get(nginx('auth-url'));
  const [, scheme, host = '', stated, rest] =
    /^(https?):\/\/([\w.-]+)(?::(\d+))?([/?].*)?$/.exec(setting?.value.trim() ?? '') ?? [];
  if (setting === undefined || scheme === undefined) return undefined;

  const { place } = setting;
  const isNamed = (one: Member) =>
    [...namesOf(one, members), `${one.label}.${facts.namespace}.svc`].includes(
      host.toLowerCase().replace(/\.cluster\.local$/, ''),
    );
  const member = members.find((one) => !one.isJob && isNamed(one));
  if (member === undefined && host.includes('.')) return undefined;
  if (member === undefined)
    return keys.refuse(place, `names ${host}, which is no running service of the project; name one, or a full host name`);

  const port = Number(stated ?? (scheme === 'https' ? 443 : 80));
  const declared = [...portsInFile(member), ...portsOfImage(member)];
  if (!declared.some((one) => one.port === port && one.protocol === 'TCP')) {
    const text = `checks logins at port ${port}, which it does not declare; correct the URL, or add "expose: [${port}]"`;
    report.add({ kind: member.image === undefined ? 'image' : 'refusal', path: member.path, text });
  }
  settings.set(nginx('auth-url'), { value: `${scheme}://${member.label}.${facts.namespace}.svc:${port}${rest ?? ''}`, place });
  return { member, port };
}
