import type { Ingress, Persisted, Service } from '@flotilla/api';
import { sleep } from '@flotilla/base';
import type { Finding } from '@flotilla/why';
import { kindOf, listAt, nameIn, textAt } from '../objects.js';
import type { Step } from '../plan/step.js';
import { ignoreForbidden, readLive, type Session } from '../session.js';
import { findingsOf, NotReadyError } from '../wait/problems.js';
import { type Entrance, ingressAddresses, routeAddresses, serviceAddresses } from './addresses.js';
import { entranceOf } from './entrance.js';

const gateways = { group: 'gateway.networking.k8s.io', version: 'v1', kind: 'Gateway', plural: 'gateways', namespaced: true };
const pollMs = 300;
/** How long a new Ingress, Gateway or LoadBalancer may take to get its address. */
const addressWaitMs = 10_000;
/** How long a program without a readiness probe may take to listen. */
const listenWaitMs = 30_000;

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

interface Site {
  readonly urls: readonly string[];
  /** What does not stop the release, such as a certificate that has not been issued. */
  readonly warnings: readonly string[];
}

/** A port that refuses connections, unlike one that could not be tested. Only the evidence tells them apart. */
function isClosedPort({ reason, isNormal, evidence }: Finding): boolean {
  return closedReasons.includes(reason) && !(isNormal === true && evidence.some((line) => line.includes('could not be tested')));
}

function isEntry(step: Step): boolean {
  if (kindOf(step) === 'Service') return ['NodePort', 'LoadBalancer'].includes(textAt(step.object, 'spec', 'type') ?? '');
  return ['Ingress.networking.k8s.io', `HTTPRoute.${gateways.group}`].includes(kindOf(step));
}

/**
 * Waits until the release's Ingresses, routes and published Services lead to its pods.
 * @throws NotReadyError if one of them does not
 */
export async function awaitSite(session: Session, steps: readonly Step[]): Promise<Site> {
  const entries = steps.filter(isEntry);
  if (entries.length === 0) return { urls: [], warnings: [] };

  const entrance = await entranceOf(session);
  const sites: Site[] = [];
  for (const entry of entries) sites.push(await awaitEntry(session, entry, entrance));

  const note = entrance.kind === 'compose' ? " (with Compose's default ports)" : '';
  const urls = new Set(sites.flatMap((site) => site.urls).map((url) => `${url}${note}`));
  return { urls: [...urls], warnings: [...new Set(sites.flatMap((site) => site.warnings))] };
}

async function awaitEntry(session: Session, entry: Step, entrance: Entrance): Promise<Site> {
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
    if (live === undefined) return { urls: [], warnings: [`${name} was deleted during the release`] };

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
    return { urls: urls ?? [], warnings: causes.map((cause) => `${cause}. See: ${whyCommand}`) };
  }
}

async function addressesOf(
  session: Session,
  entry: Step,
  live: Persisted,
  entrance: Entrance,
): Promise<readonly string[] | undefined> {
  // The casts are safe, because the kind is checked.
  if (entry.type.kind === 'Service') return serviceAddresses(live as Persisted<Service>, entrance);
  if (entry.type.kind === 'Ingress') return ingressAddresses(live as Persisted<Ingress>, entrance);

  const parents = listAt(live, 'spec', 'parentRefs').filter((parent) => (textAt(parent, 'kind') ?? 'Gateway') === 'Gateway');
  const urls: string[] = [];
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
