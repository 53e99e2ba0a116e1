import type { Ingress, KubernetesObject, Persisted, Service } from '@flotilla/api';
import { sleep, urlHost } from '@flotilla/base';
import type { Finding } from '@flotilla/why';
import { fieldAt, isEntrance, isWorkload, kindOf, listAt, type Named, nameIn, textAt } from '../objects.js';
import type { Step } from '../plan/step.js';
import { ignoreForbidden, inBatches, type Live, outlasting, readLive, type Session } from '../session.js';
import { findingsOf, NotReadyError } from '../wait/problems.js';
import {
  type Entrance,
  ingressAddresses,
  routeAddresses,
  type SiteAddress,
  serviceAddresses,
  withResolutionNote,
} from './addresses.js';
import { awaitEndpoints } from './endpoints.js';
import { entranceOf } from './entrance.js';
import { visit } from './visit.js';

const gateways = { group: 'gateway.networking.k8s.io', version: 'v1', kind: 'Gateway', plural: 'gateways', namespaced: true };
const pollMs = 300;
/** How long a new Ingress, Gateway or LoadBalancer may take to get its address. */
const addressWaitMs = 10_000;
/** How long a program without a readiness probe may take to listen. */
const listenWaitMs = 30_000;
/** How long a site that answered before may give server errors, as one does that listens before it has warmed up. */
const errorWaitMs = 15_000;
/** How long the gateway may take to learn of a new site's pods. */
const newSiteWaitMs = 2_000;
/** One good answer is not enough, because the gateway learns a moment later than we do that the earlier pods have ended. */
const answersNeeded = 4;
const visitIntervalMs = 100;
/** How many paths of one host are visited. */
const pathsMax = 5;

/** Mistakes with which no request reaches a pod. */
const brokenReasons: readonly string[] = [
  'MissingService',
  'MissingServicePort',
  'SelectorMismatch',
  'MissingIngressClass',
  'MissingGateway',
  'MissingGatewayClass',
  'RouteClosed',
];
const closedReasons: readonly string[] = ['WrongTargetPort', 'ListensOnLoopback'];

export interface Site {
  readonly urls: readonly string[];
  /** What does not stop the release, such as a certificate that has not been issued. */
  readonly warnings: readonly string[];
  readonly unchecked: readonly string[];
}

interface Found {
  readonly entry: Step;
  readonly addresses: readonly SiteAddress[];
  readonly warnings: readonly string[];
}

/** A port that refuses connections, unlike one that could not be tested. Only the evidence tells them apart. */
function isClosedPort({ reason, isNormal, evidence }: Finding): boolean {
  return closedReasons.includes(reason) && !(isNormal === true && evidence.some((line) => line.includes('could not be tested')));
}

function isEntry(named: Named, object: KubernetesObject): boolean {
  if (kindOf(named) === 'Service') return ['NodePort', 'LoadBalancer'].includes(textAt(object, 'spec', 'type') ?? '');
  return isEntrance(named);
}

/** The pages to visit: each URL, or those of an Ingress's paths. */
function pagesOf(entry: KubernetesObject, addresses: readonly SiteAddress[]): readonly SiteAddress[] {
  return addresses
    .filter(({ url }) => /^https?:/.test(url))
    .flatMap((site) => {
      const host = urlHost(new URL(site.url));
      const rules = listAt(entry, 'spec', 'rules').filter((rule) => [undefined, host].includes(textAt(rule, 'host')));
      const paths = rules.flatMap((rule) => listAt(rule, 'http', 'paths')).map((path) => textAt(path, 'path') ?? '/');
      // A regular expression names no page.
      const plain = paths.filter((path) => /^\/[\w./~-]*$/.test(path)).slice(0, pathsMax);
      return plain.length === 0 ? site : plain.map((path) => ({ ...site, url: `${site.url}${path.slice(1)}` }));
    });
}

/** The URLs of these objects that answer without a server error. */
export async function answeringUrls(session: Session, objects: readonly Live[]): Promise<readonly string[]> {
  const entries = objects.filter((object) => isEntry(object, object.live));
  if (entries.length === 0) return [];

  const entrance = await entranceOf(session);
  const pages = await Promise.all(
    entries.map(async (entry) => pagesOf(entry.live, (await addressesOf(session, entry, entry.live, entrance)) ?? [])),
  );
  const answering = await inBatches(pages.flat(), async (page) => {
    const answer = await visit(page, session.signal);
    return typeof answer === 'number' && answer < 500 ? [page.url] : [];
  });
  return [...new Set(answering.flat())];
}

/**
 * Waits until the release's Ingresses, routes and published Services lead to its pods, and visits them.
 * @param answered the URLs that answered before the release. If it is undefined, nothing has changed.
 * @throws NotReadyError if one of them does not lead to a pod, or gives a server error after it has answered
 */
export async function awaitSite(
  session: Session,
  steps: readonly Step[],
  answered: readonly string[] | undefined,
): Promise<Site> {
  const entries = steps.filter((step) => isEntry(step, step.object));
  if (answered !== undefined) await awaitEndpoints(session, steps);
  if (entries.length === 0) return { urls: [], warnings: [], unchecked: [] };

  const entrance = await outlasting(session, () => entranceOf(session));
  const found: Found[] = [];
  for (const entry of entries) found.push(await outlasting(session, () => awaitEntry(session, entry, entrance)));

  // A site without pods answers with an error, as its files have asked.
  const isStopped = (step: Step) => isWorkload(step) && fieldAt(step.result ?? step.object, 'spec', 'replicas') === 0;
  const expected = steps.some(isStopped) ? [] : answered;
  const pages = found.flatMap(({ entry, addresses }) => pagesOf(entry.object, addresses).map((page) => ({ entry, page })));
  const verdicts = await inBatches(pages, ({ entry, page }) => judgePage(session, entry, page, expected));

  const note = entrance.kind === 'compose' ? " (with Compose's default ports)" : '';
  const distinct = (lines: readonly (string | undefined)[]) => [...new Set(lines.filter((line) => line !== undefined))];
  return {
    urls: distinct(
      found.flatMap(({ addresses }) => addresses).map((address) => `${withResolutionNote(address, entrance)}${note}`),
    ),
    warnings: distinct([...found.flatMap(({ warnings }) => warnings), ...verdicts.map(({ warning }) => warning)]),
    unchecked: distinct(verdicts.map(({ unchecked }) => unchecked)),
  };
}

async function judgePage(
  session: Session,
  entry: Step,
  page: SiteAddress,
  answered: readonly string[] | undefined,
): Promise<{ readonly warning?: string; readonly unchecked?: string }> {
  const { clock } = session.client;
  const startMs = clock.monotonicMs();
  // A release may turn HTTPS on.
  const placeOf = (url: string) => url.replace(/^https?:\/\/(\[.*\]|[^:/]+)(:\d+)?/, isEntrance(entry) ? '$1' : '$1$2');
  const hasAnswered = answered?.some((url) => placeOf(url) === placeOf(page.url)) === true;
  const waitMs = hasAnswered ? errorWaitMs : newSiteWaitMs;
  const patienceMs = answered === undefined ? 0 : waitMs;

  for (let inARow = 0; ; await sleep(clock, inARow === 0 ? pollMs : visitIntervalMs, session.signal)) {
    const answer = await visit(page, session.signal);
    session.signal.throwIfAborted();
    if (typeof answer === 'string')
      return { unchecked: `whether ${page.url} answers, because this machine gets no response from ${page.address} (${answer})` };

    inARow = answer < 500 ? inARow + 1 : 0;
    if (inARow >= (answered === undefined ? 1 : answersNeeded)) return {};
    if (inARow > 0 || clock.monotonicMs() - startMs < patienceMs) continue;

    if (!hasAnswered) return { warning: `${page.url} answers with status ${answer}` };
    throw new NotReadyError(`${page.url} answered before this release, and now gives status ${answer}`, {
      subject: entry,
      findings: [],
    });
  }
}

async function awaitEntry(session: Session, entry: Step, entrance: Entrance): Promise<Found> {
  const { clock } = session.client;
  const name = nameIn(session.home, entry);
  const startMs = clock.monotonicMs();
  const hasLasted = (limitMs: number) => clock.monotonicMs() - startMs >= Math.min(limitMs, session.timeoutMs);
  const fail = (findings: readonly Finding[]) =>
    new NotReadyError(`${name} does not lead to a pod`, { subject: entry, findings });
  // Manifests list the ports of features that are turned off, so one closed port of several is only worth a warning.
  const needsPort = listAt(entry.object, 'spec', 'ports').length <= 1;

  let isAnnounced = false;
  for (; ; await sleep(clock, pollMs, session.signal)) {
    const live = await readLive(session, entry);
    if (live === undefined) throw new NotReadyError(`${name} was deleted during the release`, { subject: entry, findings: [] });

    const findings = await findingsOf(session, entry.type, live);
    const problems = findings.filter(({ isNormal }) => isNormal !== true);
    const broken = problems.filter(({ reason }) => brokenReasons.includes(reason));
    if (broken.length > 0) throw fail(broken);

    const closed = needsPort ? findings.filter(isClosedPort) : [];
    if (closed.length > 0) {
      const mayBeHealthy = closed.some(({ isNormal }) => isNormal);
      if (hasLasted(mayBeHealthy ? 2 * listenWaitMs : listenWaitMs)) throw fail(closed);
      if (!isAnnounced) session.print(`${name}: waiting for the pods to listen`);
      isAnnounced = true;
      continue;
    }

    const urls = await addressesOf(session, entry, live, entrance);
    if (urls === undefined && entry.action !== 'keep' && !hasLasted(addressWaitMs)) continue;

    const whyCommand = session.command('why', '-n', entry.namespace ?? '', `${entry.type.kind.toLowerCase()}/${entry.name}`);
    const causes = problems.slice(0, 1).map(({ cause }) => session.redactor.message(cause));
    if (urls === undefined && causes.length === 0) causes.push(`${name} has no address yet`);
    return { entry, addresses: urls ?? [], warnings: causes.map((cause) => `${cause}. See: ${whyCommand}`) };
  }
}

async function addressesOf(
  session: Session,
  entry: Named,
  live: Persisted,
  entrance: Entrance,
): Promise<readonly SiteAddress[] | undefined> {
  // The casts are safe, because the kind is checked.
  if (entry.type.kind === 'Service') return serviceAddresses(live as Persisted<Service>, entrance);
  if (entry.type.kind === 'Ingress') return ingressAddresses(live as Persisted<Ingress>, entrance);

  const parents = listAt(live, 'spec', 'parentRefs').filter((parent) => (textAt(parent, 'kind') ?? 'Gateway') === 'Gateway');
  const urls: SiteAddress[] = [];
  for (const parent of parents) {
    const named = {
      type: gateways,
      name: textAt(parent, 'name') ?? '',
      namespace: textAt(parent, 'namespace') ?? entry.namespace,
    };
    const gateway = await readLive(session, named).catch(ignoreForbidden);
    const found = gateway === undefined ? [] : routeAddresses(live, parent, gateway, entrance);
    if (found === undefined) return undefined;
    urls.push(...found);
  }
  return urls;
}
