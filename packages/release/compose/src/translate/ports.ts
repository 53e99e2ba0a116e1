import { hostOfAddress } from '@flotilla/api';
import { healthcheckOf } from './health.ts';
import type { Context, Member } from './member.ts';

export interface Site {
  /** For an IP address, the name that stands for it. */
  readonly host: string;
  readonly path: string;
  readonly port: number;
}

export interface ContainerPort {
  readonly port: number;
  readonly protocol: 'TCP' | 'UDP' | 'SCTP';
}

export function protocolOf(text = 'tcp'): ContainerPort['protocol'] {
  return (['UDP', 'SCTP'] as const).find((protocol) => protocol === text.toUpperCase()) ?? 'TCP';
}

/** Reads such texts as `80` and `53/udp`. Of a range it takes the first port, because all ports are reachable anyway. */
function parsePorts(texts: readonly string[]): readonly ContainerPort[] {
  return texts.flatMap((text) => {
    const [, port, protocol] = /^(\d+)(?:-\d+)?(?:\/(\w+))?$/.exec(text) ?? [];
    return Number(port) > 0 ? { port: Number(port), protocol: protocolOf(protocol) } : [];
  });
}

export function portsInFile({ service: { ports = [], expose = [] } }: Member): readonly ContainerPort[] {
  return parsePorts([...ports.map(({ target, protocol = 'tcp' }) => `${target}/${protocol}`), ...expose]);
}

export function portsOfImage({ image }: Member): readonly ContainerPort[] {
  return parsePorts(image?.ports ?? []);
}

function tcpNumbers(ports: readonly ContainerPort[]): readonly number[] {
  return [...new Set(ports.filter(({ protocol }) => protocol === 'TCP').map(({ port }) => port))];
}

export function sitesOf({ report }: Context, member: Member): readonly Site[] {
  const { name, image } = member;
  const inFile = tcpNumbers(portsInFile(member));
  const known = inFile.length > 0 ? inFile : tcpNumbers(portsOfImage(member));
  // The gateway speaks HTTP to a pod.
  const candidates = known.includes(80) ? known.filter((port) => port !== 443) : known;

  return member.sites.flatMap((text) => {
    const [, stated, written = '', path = '/'] = /^(?:(\d+)=)?([^/]+)(\/.*)?$/.exec(text) ?? [];
    const host = hostOfAddress(written) ?? /^(?![\d.]+$)(?:\*\.)?[a-z0-9.-]+$/i.exec(written)?.[0];
    if (host === undefined) {
      const wanted = 'want one such as shop.example.com or 203.0.113.11, without a scheme or a port';
      return report.refuse(member.path, `the site ${text} is no host name or IP address; ${wanted}`) ?? [];
    }

    const port = stated === undefined && candidates.length === 1 ? candidates[0] : Number(stated);
    if (port) return { host: host.toLowerCase(), path, port };

    const found = candidates.length === 0 ? 'declares no port' : `has the ports ${candidates.join(', ')}`;
    const kind = known.length === 0 && image === undefined ? 'image' : 'consent';
    return report.add({ kind, path: member.path, text: `${found}; name the site's with --site ${name}:PORT=${text}` }) ?? [];
  });
}

function isNeeded({ project }: Context, { name }: Member): boolean {
  return Object.values(project.services).some((other) => Object.hasOwn(other.depends_on ?? {}, name));
}

/** A service that serves nobody gains nothing if its old and new containers overlap, and a scheduler would do its work twice. */
export function needsNoOverlap(context: Context, member: Member): boolean {
  if (member.isJob || member.service.deploy?.update_config?.order !== undefined) return false;
  const ports = [...portsInFile(member), ...portsOfImage(member), ...member.sites, ...member.published];
  return member.image !== undefined && ports.length === 0 && !isNeeded(context, member);
}

/**
 * The port on which a service without a health check must listen before it gets requests, so that a release fails none.
 * An image's port counts only if another service depends on this one, because a worker often has the image of a server.
 */
export function portToAwait(context: Context, member: Member, sites: readonly Site[]): number | undefined {
  const { service } = member;
  const declines = service.healthcheck?.disable === true || service.healthcheck?.test?.[0] === 'NONE';
  if (member.isJob || declines || healthcheckOf(member) !== undefined) return undefined;
  if (sites[0] !== undefined) return sites[0].port;

  const inFile = tcpNumbers(portsInFile(member));
  const runsImageCommand = !service.command && !service.entrypoint;
  const ports = inFile.length === 0 && isNeeded(context, member) && runsImageCommand ? tcpNumbers(portsOfImage(member)) : inFile;
  const [port] = ports;
  if (ports.length !== 1) return undefined;

  // A published port may open only later, as after a web installer. One that releases have waited for is known to open.
  const wasAwaited = context.running.some(({ label, awaitedPort }) => label === member.label && awaitedPort === port);
  return member.published.includes(String(port)) && !wasAwaited ? undefined : port;
}
