/** Finds the proxy that a project brings along, from what its files say, and tells the owner the two ways to release it. */

import { portKey } from '@flotilla/client';
import { listAt } from '@flotilla/records';
import { smallFilesOf } from './host-entries.ts';
import { type Context, type Member, ownValue } from './member.ts';
import { namesOf } from './network.ts';
import type { Exposure } from './publish.ts';
import { findLive } from './running.ts';

interface Upstream {
  readonly member: Member;
  readonly port: string | undefined;
  readonly host?: string | undefined;
}

/** A service that has port 80 or 443 of its machine under Docker, and passes requests on to other services. */
export interface OwnProxy {
  readonly member: Member;
  readonly upstreams: readonly Upstream[];
  /** Whether it finds them by their labels, through the Docker socket. */
  readonly needsDocker: boolean;
  /** A directive of its configuration that can turn a visitor away. */
  readonly protection: string | undefined;
}

/** How Caddy, nginx, Apache, HAProxy and Traefik's files name the target of a request. The target is in the rest of the line. */
const passingDirective = /(?:^|[\s{])(?:reverse_proxy|--to|proxy_pass|ProxyPass|server|url)[\s:=]([^\n;{]*)/g;
const protectingDirective =
  /\b(?:basic_?auth|forward_?auth|auth_basic|auth_request|AuthType|http_auth|ip(?:allow|white)list|deny\s+all|Require\s+ip)\b|(?<![{.\w])(?:remote|client)_ip\s+\w/i;
/** A proxy may mount a whole site too. */
const mountedEntriesMax = 100;

export function ownProxies(context: Context, members: readonly Member[]): readonly OwnProxy[] {
  return members.flatMap((member) => {
    if (webPortsOf(member).length === 0) return [];

    const others = members.filter((other) => other !== member && !other.isJob);
    const configuration = configurationOf(context, member).replaceAll(/(?<=^|\s)#.*/gm, '');
    const named = others.flatMap((other) => upstreamIn(configuration, other, members) ?? []);
    const hasSocket = member.service.volumes?.some(({ source }) => source?.endsWith('docker.sock')) === true;
    const labeled = hasSocket ? others.flatMap((other) => labeledUpstream(other) ?? []) : [];
    const upstreams = labeled.length > 0 ? labeled : named;
    const protection = named.length > 0 ? protectingDirective.exec(configuration)?.[0].replace(/(?<=_ip)\s.*/s, '') : undefined;
    return upstreams.length === 0 ? [] : { member, upstreams, needsDocker: labeled.length > 0, protection };
  });
}

/** The container's ports that the file publishes as 80 and 443. */
function webPortsOf({ service }: Member, outer = ['80', '443']): readonly number[] {
  return [
    ...new Set((service.ports ?? []).filter(({ published = '' }) => outer.includes(published)).map(({ target }) => target)),
  ];
}

function configurationOf({ project, facts }: Context, { service }: Member): string {
  const configs = (service.configs ?? []).flatMap(({ source }) => ownValue(project.configs ?? {}, source) ?? []);
  const binds = (service.volumes ?? []).filter(({ type }) => type === 'bind');
  // Other paths may be those of the system, or large.
  const paths = [...binds.map(({ source }) => source), ...configs.map(({ file }) => file)].filter(
    (path): path is string => path?.startsWith(`${facts.directory}/`) === true,
  );
  const mounted = paths.map(facts.readHostPath).filter(({ entries }) => entries.length <= mountedEntriesMax);
  const texts = mounted.flatMap(smallFilesOf);
  return [service.command?.join(' '), ...configs.map(({ content }) => content), ...texts].join('\n');
}

function upstreamIn(configuration: string, member: Member, members: readonly Member[]): Upstream | undefined {
  const names = namesOf(member, members);
  for (const [, targets = ''] of configuration.matchAll(passingDirective))
    for (const word of targets.split(/[\s"']+/)) {
      const [, name = '', port] = /^(?:\w+:\/\/)?([\w.-]+)(?::(\d+))?(?:\/|$)/.exec(word) ?? [];
      if (names.includes(name.toLowerCase())) return { member, port };
    }
  return undefined;
}

/** The labels of Traefik and caddy-docker-proxy, and the variables of nginx-proxy. */
function labeledUpstream(member: Member): Upstream | undefined {
  const { labels, deploy, environment } = member.service;
  const lines = Object.entries({ ...labels, ...deploy?.labels, ...environment }).map(([key, value]) => `${key}=${value}`);
  const find = (pattern: RegExp) => lines.map((line) => pattern.exec(line)?.[1]).find((text) => text !== undefined);
  const host = find(/^(?:traefik\..*\.rule=.*?Host[(:]\W?|caddy(?:_\d+)?=(?:https?:\/\/)?|VIRTUAL_HOST=)([a-z\d*][\w.-]*)/i);
  const port = find(/^(?:traefik\.(?:http\..*\.server\.)?port=|caddy.*upstreams (?:https? )?|VIRTUAL_PORT=)(\d+)/i);
  return host === undefined ? undefined : { member, port, host };
}

export function adviseOnProxies(context: Context, proxies: readonly OwnProxy[], all: readonly Exposure[]): void {
  const { report } = context;
  for (const { member, upstreams, needsDocker, protection } of proxies) {
    const { name, path, sites, published } = member;
    const missing = upstreams.filter((one) => one.member.sites.length === 0);
    const flags = missing.map(
      ({ member: other, port, host = 'HOST' }) => `--site ${other.name}${port ? `:${port}` : ''}=${host}`,
    );
    const names = upstreams.map((one) => one.member.name).join(', ');
    // Many protections cannot be seen from here, and none once the proxy is in a profile.
    const move = `first move any password, login or allowlist of ${name}${protection ? `, such as its ${protection},` : ''} to x-flotilla`;
    const replace = `${move}. Then put ${name} into a profile${flags.length > 0 ? `, and pass ${flags.join(' ')}` : ''}`;

    if (needsDocker) {
      report.refuse(path, `is the proxy of ${names}, and needs Docker to find them. The gateway takes its place: ${replace}`);
      continue;
    }
    // One that speaks only HTTP works as a site, and one that is published has its visitors.
    if (webPortsOf(member, ['443']).length === 0 || published.length > 0) continue;

    const loop = sites.length > 0 ? ` As a site it gets plain HTTP, so a redirect to HTTPS never ends.` : '';
    const publish = webPortsOf(member).map((port) => `--publish ${name}:${port}`);
    const keep = [...(sites.length > 0 ? [`--site ${name}=`] : []), ...publish].join(' ');
    const freeing = context.facts.gatewayPorts?.length === 0 ? '' : `, and ${freeingAdvice}`;
    report.note(
      `Own proxy: ${name} serves HTTPS for ${names}.${loop}\n  To let the gateway do that, ${replace}.\n  To keep it, pass ${keep}${freeing}`,
    );
  }
  for (const exposure of all) warnOfHeldPorts(context, exposure);
}

const freeingAdvice = `on a control plane run "flotilla change settings --set 'disabledAddons=[gateway]'", which ends all other sites of the cluster`;

function warnOfHeldPorts({ facts, report }: Context, { member, published }: Exposure): void {
  const isServed = listAt(findLive(facts, 'Service', `${member.label}-public`), 'status', 'loadBalancer', 'ingress').length > 0;
  const gatewayPorts = facts.gatewayPorts ?? (isServed ? [] : ['80/TCP', '443/TCP']);
  const held = published.filter(({ outside, protocol }) => gatewayPorts.includes(portKey({ port: outside, protocol })));
  if (held.length === 0) return;

  const ports = held.map(({ outside }) => outside).join(' and ');
  const verb = facts.gatewayPorts === undefined ? 'usually has' : 'has';
  report.note(
    `Warning: the gateway ${verb} port ${ports} of the machines, so ${member.name} gets no visitors there. To free them, ${freeingAdvice}`,
  );
}
