/** Decides from its answers whether a site works. */

import { hostOfAddress, type KubernetesObject } from '@flotilla/api';
import { sleep, urlHost } from '@flotilla/base';
import { fieldAt, isEntrance, listAt, type Named, type Session, textAt } from '@flotilla/records';
import { hasAddedProbe } from '../wait/added-probe.ts';
import { NotReadyError } from '../wait/problems.ts';
import type { SiteAddress } from './addresses.ts';
import { type Answer, visit } from './visit.ts';

/** How long a site that answered before may give server errors, as one does that listens before it has warmed up. */
const errorWaitMs = 15_000;
/** How long the gateway may take to learn of a new site's pods. */
const newSiteWaitMs = 2_000;
/** How long the site of a first release may give nothing but server errors. */
const firstAnswerWaitMs = 60_000;
const firstAnswerPollMs = 1_000;
/** One good answer is not enough, because the gateway learns a moment later than we do that the earlier pods have ended. */
const answersNeeded = 4;
const visitIntervalMs = 100;
const retryDelayMs = 300;
/** How many paths of one host are visited. */
const pathsMax = 5;

export interface Verdict {
  readonly warning?: string;
  readonly unchecked?: string;
  readonly isServerError?: boolean;
}

/** The pages to visit: each URL, or those of an Ingress's paths. */
export function pagesOf(entry: KubernetesObject, addresses: readonly SiteAddress[]): readonly SiteAddress[] {
  return addresses
    .filter(({ url }) => /^https?:/.test(url))
    .flatMap((site) => {
      const host = urlHost(new URL(site.url));
      const rules = listAt(entry, 'spec', 'rules').filter((rule) =>
        [undefined, hostOfAddress(host) ?? host].includes(textAt(rule, 'host')),
      );
      const paths = rules.flatMap((rule) => listAt(rule, 'http', 'paths')).map((path) => textAt(path, 'path') ?? '/');
      // A regular expression names no page.
      const plain = paths.filter((path) => /^\/[\w./~-]*$/.test(path)).slice(0, pathsMax);
      return plain.length === 0 ? site : plain.map((path) => ({ ...site, url: `${site.url}${path.slice(1)}` }));
    });
}

export function isGood({ status, loopsAt }: Answer): boolean {
  return status !== undefined && status < 500 && loopsAt === undefined;
}

/**
 * @param answered see `awaitSite`
 * @throws NotReadyError if the page redirects for ever, or if it answered before and now gives a server error or hangs
 */
export async function judgePage(
  session: Session,
  entry: Named,
  page: SiteAddress,
  answered: readonly string[] | undefined,
): Promise<Verdict> {
  const { clock } = session.client;
  const startMs = clock.monotonicMs();
  // A release may turn HTTPS on.
  const placeOf = (url: string) => url.replace(/^https?:\/\/(\[.*\]|[^:/]+)(:\d+)?/, isEntrance(entry) ? '$1' : '$1$2');
  const hasAnswered = answered?.some((url) => placeOf(url) === placeOf(page.url)) === true;
  const needed = answered === undefined ? 1 : answersNeeded;
  const patienceMs = ({ loopsAt }: Answer) => {
    if (answered === undefined) return 0;
    return hasAnswered || loopsAt !== undefined ? errorWaitMs : newSiteWaitMs;
  };

  for (let inARow = 0; ; await sleep(clock, inARow === 0 ? retryDelayMs : visitIntervalMs, session.signal)) {
    const answer = await visit(page, session.signal);
    session.signal.throwIfAborted();
    if (answer.status === undefined && !(answer.hangs && hasAnswered))
      return {
        unchecked: `whether ${page.url} answers, because this machine gets no response from ${page.address} (${answer.failure})`,
      };

    inARow = isGood(answer) ? inARow + 1 : 0;
    if (inARow >= needed) return {};
    if (inARow > 0 || clock.monotonicMs() - startMs < patienceMs(answer)) continue;

    if (answer.loopsAt !== undefined) {
      const advice =
        'A program behind a proxy does that if it insists on HTTPS, and does not trust the header X-Forwarded-Proto. If the program is itself a proxy, such as Caddy, publish the service behind it instead';
      const text = `${answer.loopsAt} redirects to itself, even with its cookies. ${advice}`;
      if (answered === undefined) return { warning: text };
      throw new NotReadyError(text, { subject: entry, findings: [] });
    }
    if (!hasAnswered) return { warning: `${page.url} answers with status ${answer.status}`, isServerError: true };
    const now = answer.hangs ? 'no response' : `status ${answer.status}`;
    throw new NotReadyError(`${page.url} answered before this release, and now gives ${now}`, { subject: entry, findings: [] });
  }
}

/** Whether the files, and not the release, have given a workload a probe. Its pods have passed that by now. */
export function hasOwnHealthCheck(workload: KubernetesObject): boolean {
  const probes = ['startupProbe', 'livenessProbe', ...(hasAddedProbe(workload) ? [] : ['readinessProbe'])];
  const containers = listAt(workload, 'spec', 'template', 'spec', 'containers');
  return containers.some((container) => probes.some((probe) => fieldAt(container, probe)));
}

/**
 * Waits until one page of a new site gives something else than a server error.
 * @throws NotReadyError
 */
export async function awaitFirstAnswer(
  session: Session,
  pages: readonly { readonly entry: Named; readonly page: SiteAddress }[],
): Promise<void> {
  const { clock } = session.client;
  const [first] = pages;
  if (first === undefined) return;
  session.print(`${first.page.url}: waiting for an answer that is no server error`);

  const waitMs = Math.min(firstAnswerWaitMs, session.timeoutMs);
  for (const startMs = clock.monotonicMs(); clock.monotonicMs() - startMs < waitMs;) {
    await sleep(clock, firstAnswerPollMs, session.signal);
    const answers = await Promise.all(pages.map(({ page }) => visit(page, session.signal)));
    if (answers.some(({ status }) => status !== undefined && status < 500)) return;
  }
  session.signal.throwIfAborted();

  const why = session.command('why', '-n', first.entry.namespace ?? '');
  throw new NotReadyError(
    `${first.page.url} has given only server errors for ${Math.round(waitMs / 1_000)}s. It keeps running, so read its log, or run: ${why}. ` +
      'If these errors are expected, give it a health check or a readinessProbe',
    { subject: first.entry, findings: [] },
  );
}
