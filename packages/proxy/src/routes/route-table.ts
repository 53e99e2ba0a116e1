import { isIPv6 } from 'node:net';
import type { Ipv4Range, Logger } from '@flotilla/base';
import type { RunCommand } from '../command.js';
import { overlayTunnel, routeProtocol } from '../limits.js';
import { firstAddress } from '../plan/ip-address.js';
import type { PodRoute } from '../plan/plan-routes.js';

const tag = ['proto', String(routeProtocol)];

/** The kernel's routes that carry our tag; all others are out of reach. */
export class RouteTable {
  readonly #run: (args: readonly string[]) => Promise<string>;
  readonly #log: Logger;

  constructor(run: RunCommand, log: Logger) {
    this.#run = (args) => run('ip', args);
    this.#log = log;
  }

  /**
   * Makes exactly these pod routes exist. Those already there are not touched.
   * @throws CommandError after everything else was tried
   */
  async sync(wanted: readonly PodRoute[]): Promise<void> {
    const present = new Map((await this.#list()).map((route) => [route.destination, route]));
    const failures: unknown[] = [];
    const attempt = async (change: string, route: PodRoute, args: readonly string[]) => {
      try {
        await this.#run([family(route.destination), 'route', ...args, ...tag]);
        this.#log.info({ ...route }, change);
      } catch (error) {
        if (isForeign(error)) this.#log.debug({ ...route }, 'skipping a route: another program has one to the same destination');
        else failures.push(error);
      }
    };
    const destinations = new Set(wanted.map(({ destination }) => destination));
    for (const route of present.values()) {
      if (!destinations.has(route.destination))
        await attempt('route removed', route, ['del', route.destination, ...wayOf(route)]);
    }
    for (const route of wanted) {
      const old = present.get(route.destination);
      if (old?.via === route.via && old.tunnel === route.tunnel) continue;
      // `replace` would also take over a route that is not ours.
      const verb = old === undefined ? 'add' : 'replace';
      await attempt('route set', route, [verb, route.destination, ...wayOf(route)]);
    }
    if (failures.length > 0) throw failures[0];
  }

  /** Makes every address of a range local to this host, so that a process may listen on it. Idempotent. */
  async makeLocal(range: string): Promise<void> {
    await this.#run([family(range), 'route', 'replace', 'local', range, 'dev', 'lo', ...tag]);
  }

  /**
   * Lets the kernel translate the addresses of a range: none of them may be the host's own, as `makeLocal` makes them, and what the host itself
   * sends there needs a route, if only a default one, to get as far as translation. Idempotent.
   */
  async makeTranslatable(range: Ipv4Range): Promise<void> {
    const local = ['local', range.text, 'dev', 'lo', ...tag];
    const listed = await this.#run(['-j', '-4', 'route', 'show', 'table', 'local', ...tag]);
    if (listed.includes(range.text)) await this.#run(['-4', 'route', 'del', ...local]);
    try {
      await this.#run(['-4', 'route', 'get', firstAddress(range)]);
    } catch {
      await this.#run(['-4', 'route', 'replace', range.text, 'dev', 'lo', ...tag]);
    }
  }

  /** Removes all that carries our tag: `--cleanup`. */
  async removeAll(): Promise<void> {
    for (const version of ['-4', '-6']) {
      for (const table of ['main', 'local']) {
        const flushed = this.#run([version, 'route', 'flush', 'table', table, ...tag]);
        await (version === '-4' ? flushed : flushed.catch(() => undefined));
      }
    }
  }

  async #list(): Promise<readonly PodRoute[]> {
    const show = (version: string) => this.#run(['-j', version, 'route', 'show', ...tag]);
    // A kernel without IPv6 has no such routes.
    const texts = await Promise.all([show('-4'), show('-6').catch(() => '')]);
    return texts.flatMap(parseRoutes);
  }
}

/** Who is behind the tunnel cannot be seen from here: the kernel has to take our word. */
function wayOf({ via, tunnel }: PodRoute): readonly string[] {
  return ['via', via, ...(tunnel === true ? ['dev', overlayTunnel, 'onlink'] : [])];
}

function isForeign(error: unknown): boolean {
  return error instanceof Error && error.message.includes('File exists');
}

function family(destination: string): string {
  return isIPv6(destination.split('/')[0] ?? '') ? '-6' : '-4';
}

/** Reads `ip -j route show`; a single host is printed without its prefix length. */
export function parseRoutes(text: string): readonly PodRoute[] {
  if (text.trim() === '') return [];
  const rows = JSON.parse(text) as readonly { dst?: string; gateway?: string; dev?: string }[]; // iproute2's own format
  return rows.flatMap(({ dst, gateway, dev }) => {
    if (dst === undefined || gateway === undefined) return [];
    const destination = dst.includes('/') ? dst : `${dst}/${isIPv6(dst) ? 128 : 32}`;
    return [{ destination, via: gateway, ...(dev === overlayTunnel && { tunnel: true }) }];
  });
}
