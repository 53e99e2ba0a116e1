import { composeNames, type Ingress, type Persisted, type Service } from '@flotilla/api';
import { inBatches, sleep } from '@flotilla/base';
import {
  fieldAt,
  findSame,
  ignoreForbidden,
  kindOf,
  type Live,
  listAt,
  type Named,
  nameIn,
  outlasting,
  readLive,
  type Session,
  textAt,
} from '@flotilla/records';
import type { Finding } from '@flotilla/why';
import { isEntry, surroundingsOf, type Version, workloadsBehind } from '../plan/entries.ts';
import { gateways, namesHosts, reportedRefusals } from '../plan/foreign-hosts.ts';
import type { Step } from '../plan/step.ts';
import { findingsOf, NotReadyError } from '../wait/problems.ts';
import { type Entrance, ingressAddresses, routeAddresses, type SiteAddress, serviceAddresses } from './addresses.ts';
import { awaitEndpoints } from './endpoints.ts';
import { entranceOf } from './entrance.ts';
import { awaitFirstAnswer, hasOwnHealthCheck, isGood, judgePage, pagesOf } from './judge-page.ts';
import { olderGatewayWarnings, withRequirement } from './requirements.ts';
import { visit } from './visit.ts';

const pollMs = 300;
/** How long a new Ingress, Gateway or LoadBalancer may take to get its address. */
const addressWaitMs = 10_000;
/** How long a program without a readiness probe may take to listen. */
const listenWaitMs = 30_000;
/** How long a release waits for a port that need not open. */
const optionalListenWaitMs = 5_000;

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

interface Page {
  readonly entry: Version;
  readonly page: SiteAddress;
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

async function pagesAt(session: Session, entries: readonly Live[], entrance: Entrance): Promise<readonly Page[]> {
  const pages = await inBatches(entries, async (entry) => {
    const addresses = (await addressesOf(session, entry, entry.live, entrance)) ?? [];
    return pagesOf(entry.live, addresses).map((page) => ({ entry: { ...entry, object: entry.live }, page }));
  });
  return pages.flat();
}

/** The URLs that lead to these objects, and answer without a server error. */
export async function answeringUrls(session: Session, objects: readonly Live[]): Promise<readonly string[]> {
  const versions = objects.map((object) => ({ ...object, object: object.live }));
  const entries = [...versions.filter(isEntry), ...(await surroundingsOf(session, versions)).entries];
  if (entries.length === 0) return [];

  const pages = await pagesAt(session, entries, await entranceOf(session));
  const answering = await inBatches(pages, async ({ page }) => (isGood(await visit(page, session.signal)) ? [page.url] : []));
  return [...new Set(answering.flat())];
}

/**
 * Waits until the release's Ingresses, routes and published Services lead to its pods. Then it visits them, and the others
 * that lead to its pods.
 * @param answered the URLs that answered before the release. If it is undefined, nothing has changed.
 * @param isFirst whether this is the application's first release
 * @throws NotReadyError if one of them does not lead to a pod, is refused its host, or does not answer as it should
 */
export async function awaitSite(
  session: Session,
  steps: readonly Step[],
  answered: readonly string[] | undefined,
  isFirst = false,
): Promise<Site> {
  const own = steps.filter(isEntry);
  const outside = await outlasting(session, () => surroundingsOf(session, answered === undefined ? [] : steps));
  const objects = [...steps, ...outside.services];
  if (answered !== undefined)
    await awaitEndpoints(
      session,
      objects.filter((object) => kindOf(object) === 'Service' && workloadsBehind(object, objects).length > 0),
    );
  const hidden =
    outside.isHidden && own.length === 0
      ? ['whether a site of these pods still answers, because you may not list Services and Ingresses']
      : [];
  if (own.length + outside.entries.length === 0) {
    await refuseForeignHosts(session, steps);
    return { urls: [], warnings: [], unchecked: hidden };
  }

  const entrance = await outlasting(session, () => entranceOf(session));
  const found: Found[] = [];
  for (const entry of own)
    found.push(await outlasting(session, () => awaitEntry(session, entry, entrance, answered !== undefined)));
  // Before the visits, because the owner's site would answer them.
  await refuseForeignHosts(session, steps);

  const pages = [
    ...found.flatMap(({ entry, addresses }) => pagesOf(entry.object, addresses).map((page) => ({ entry, page }))),
    ...(await outlasting(session, () => pagesAt(session, outside.entries, entrance))),
  ];
  const judged = await inBatches(pages, async ({ entry, page }) => {
    // A site without pods answers with an error, as its files have asked.
    const workloads = workloadsBehind(entry, objects);
    const hasNoPods = (object: unknown) => fieldAt(object, 'spec', 'replicas') === 0;
    const stopped = workloads.filter(({ object }) => hasNoPods(object));
    const stopsNow = stopped.some(
      (workload) => findSame(steps, workload)?.live !== undefined && !hasNoPods(findSame(steps, workload)?.live),
    );
    const isStopped = stopsNow || (stopped.length > 0 && stopped.length === workloads.length);
    const mayErr = isStopped || workloads.length === 0 || workloads.some(({ object }) => hasOwnHealthCheck(object));
    return { entry, page, mayErr, verdict: await judgePage(session, entry, page, isStopped ? undefined : answered) };
  });

  const sites = Map.groupBy(judged, ({ page }) => new URL(page.url).origin);
  const ofSites = await inBatches([...sites.values()], async (site) => {
    const isUnproven = site.every(({ mayErr, verdict }) => verdict.isServerError === true && !mayErr);
    if (!isFirst || answered === undefined || !isUnproven) return site.map(({ verdict }) => verdict);
    await awaitFirstAnswer(session, site);
    return inBatches(site, ({ entry, page }) => judgePage(session, entry, page, answered));
  });
  const verdicts = ofSites.flat();

  const urls = await inBatches(
    found.flatMap(({ addresses }) => addresses),
    (address) => withRequirement(address, entrance),
  );
  const note = entrance.kind === 'compose' ? " (with Compose's default ports)" : '';
  const distinct = (lines: readonly (string | undefined)[]) => [...new Set(lines.filter((line) => line !== undefined))];
  return {
    urls: distinct(urls.map((url) => `${url}${note}`)),
    warnings: distinct([
      ...own.flatMap(({ object }) => olderGatewayWarnings(object, entrance)),
      ...found.flatMap(({ warnings }) => warnings),
      ...verdicts.map(({ warning }) => warning),
    ]),
    unchecked: distinct([...hidden, ...verdicts.map(({ unchecked }) => unchecked)]),
  };
}

async function refuseForeignHosts(session: Session, steps: readonly Step[]): Promise<void> {
  for (const step of steps.filter(namesHosts)) {
    const live = await outlasting(session, () => readLive(session, step));
    const findings = live === undefined ? [] : await outlasting(session, () => reportedRefusals(session, step, live));
    if (findings.length > 0)
      throw new NotReadyError(`${nameIn(session.home, step)} has a host of another namespace`, { subject: step, findings });
  }
}

async function awaitEntry(session: Session, entry: Step, entrance: Entrance, hasChanged: boolean): Promise<Found> {
  const { clock } = session.client;
  const name = nameIn(session.home, entry);
  const startMs = clock.monotonicMs();
  const hasLasted = (limitMs: number) => clock.monotonicMs() - startMs >= Math.min(limitMs, session.timeoutMs);
  const fail = (findings: readonly Finding[]) =>
    new NotReadyError(`${name} does not lead to a pod`, { subject: entry, findings });
  // Manifests list the ports of features that are turned off, so one closed port of several is only worth a warning.
  const needsPort = listAt(entry.object, 'spec', 'ports').length <= 1;
  // Docker publishes a port whether or not it is open, and Gitea, for example, opens one only after its web installer.
  const isOfCompose = textAt(entry.object, 'spec', 'selector', composeNames.serviceLabel) !== undefined;
  const mayOpenLater = (finding: Finding) => isOfCompose && finding.reason === 'WrongTargetPort' && isClosedPort(finding);

  let isAnnounced = false;
  for (; ; await sleep(clock, pollMs, session.signal)) {
    const live = await readLive(session, entry);
    if (live === undefined) throw new NotReadyError(`${name} was deleted during the release`, { subject: entry, findings: [] });

    const findings = await findingsOf(session, entry.type, live);
    const [later, others] = [findings.filter(mayOpenLater), findings.filter((finding) => !mayOpenLater(finding))];
    const problems = others.filter(({ isNormal }) => isNormal !== true);
    const broken = problems.filter(({ reason }) => brokenReasons.includes(reason));
    if (broken.length > 0) throw fail(broken);

    const closed = needsPort ? others.filter(isClosedPort) : [];
    if (closed.length > 0) {
      const mayBeHealthy = closed.some(({ isNormal }) => isNormal);
      if (hasLasted(mayBeHealthy ? 2 * listenWaitMs : listenWaitMs)) throw fail(closed);
      if (!isAnnounced) session.print(`${name}: waiting for the pods to listen`);
      isAnnounced = true;
      continue;
    }
    if (later.length > 0 && hasChanged && !hasLasted(optionalListenWaitMs)) continue;

    const urls = await addressesOf(session, entry, live, entrance);
    if (urls === undefined && entry.action !== 'keep' && !hasLasted(addressWaitMs)) continue;

    const whyCommand = session.command('why', '-n', entry.namespace ?? '', `${entry.type.kind.toLowerCase()}/${entry.name}`);
    const causes = problems.slice(0, 1).map(({ cause }) => session.redactor.message(cause));
    if (urls === undefined && causes.length === 0) causes.push(`${name} has no address yet`);
    const warnings = [
      ...causes.map((cause) => `${cause}. See: ${whyCommand}`),
      ...later.map(({ cause }) => `${cause} yet. The port is published, and works once the service opens it`),
    ];
    return { entry, addresses: urls ?? [], warnings };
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
