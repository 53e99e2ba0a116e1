/** Finds the hosts of a release that another namespace owns and does not share. The gateway would not serve them. */

import {
  addressOfHost,
  gatewayControllerName,
  gatewaySharing,
  type Ingress,
  ignoreNotFound,
  ingressClassOf,
  type KubernetesObject,
  type Persisted,
  resourceTypes,
} from '@flotilla/api';
import {
  assignHostCommand,
  HostnameOwners,
  type HostnameRecords,
  hostnamesConfigMap,
  ingressHostClaims,
  parseHostnameRecords,
} from '@flotilla/controller-kit';
import {
  annotationOf,
  fieldAt,
  findSame,
  ignoreForbidden,
  kindOf,
  listAt,
  listLive,
  nameIn,
  readLive,
  type Session,
  textAt,
} from '@flotilla/records';
import type { Finding } from '@flotilla/why';
import { findingsOf } from '../wait/problems.ts';
import type { Checks } from './dry-run.ts';
import type { Step } from './step.ts';

export const gatewayApi = { group: 'gateway.networking.k8s.io', version: 'v1', namespaced: true };
export const gateways = { ...gatewayApi, kind: 'Gateway', plural: 'gateways' };

const isIngress = (step: Step): boolean => kindOf(step) === 'Ingress.networking.k8s.io';

/** The hosts of an Ingress, a route, a Gateway or a ListenerSet. */
function hostsOf(object: KubernetesObject): readonly string[] {
  return [
    ...listAt(object, 'spec', 'rules').flatMap((rule) => textAt(rule, 'host') || []),
    ...listAt(object, 'spec', 'listeners').flatMap((listener) => textAt(listener, 'hostname') || []),
    ...listAt(object, 'spec', 'hostnames').map(String),
  ];
}

/** A way back is left out, because a host that was lost meanwhile must not block it. */
export function namesHosts(step: Step): boolean {
  return (isIngress(step) || step.type.group === gatewayApi.group) && !step.isSnapshot && hostsOf(step.object).length > 0;
}

/** What the gateway has reported about the hosts that a step wants. A user of one namespace has no other source. */
export async function reportedRefusals(session: Session, step: Step, live: Persisted): Promise<readonly Finding[]> {
  const wanted = { ...live, spec: fieldAt(step.result ?? step.object, 'spec') };
  return (await findingsOf(session, step.type, wanted)).filter(({ reason }) => reason === 'HostNotOwned');
}

/**
 * Refuses only what is certain. The check of the site finds the rest.
 * @returns the problems
 */
export async function checkHosts(session: Session, steps: readonly Step[]): Promise<readonly string[]> {
  const users = steps.filter(namesHosts);
  if (users.length === 0) return [];

  const stored = await readLive(session, { type: resourceTypes.configMaps, ...hostnamesConfigMap }).catch(ignoreForbidden);
  // The cast is safe, because a ConfigMap's data is text.
  const records = stored && parseHostnameRecords(fieldAt(stored, 'data') as Record<string, string> | undefined);
  const problems = users.map(async (step) => {
    if (records !== undefined && isIngress(step)) return recordedProblems(session, step, steps, records);
    // The release may be the one that brings the owner's consent.
    if (step.live === undefined || users.some(({ namespace }) => namespace !== step.namespace)) return [];
    const refusals = await reportedRefusals(session, step, step.live);
    return refusals.map(({ evidence }) => `${nameIn(session.home, step)}: ${evidence.join('; ')}`);
  });
  return (await Promise.all(problems)).flat();
}

/** Like a name, an address comes before the rules without a host. But with those, another namespace may have meant to serve it. */
export async function takenAddressWarnings({ session, hidden }: Checks, steps: readonly Step[]): Promise<readonly string[]> {
  const taken = steps.filter(namesHosts).flatMap((step) => {
    const added = new Set(hostsOf(step.object)).difference(new Set(step.live ? hostsOf(step.live) : []));
    return [...added].flatMap((host) => (addressOfHost(host) === undefined ? [] : { step, host }));
  });
  if (taken.length === 0) return [];

  const ingresses = await listLive(session, resourceTypes.ingresses, undefined);
  if (ingresses === undefined) hidden.push('the Ingresses of other namespaces that may serve the same IP address');

  const warnings: string[] = [];
  for (const other of ingresses ?? []) {
    // The cast is safe, because the object was read from the resource of Ingresses.
    const ingress = other.live as Persisted<Ingress>;
    if (!ingressHostClaims(ingress).some(({ host }) => host === '') || !(await isServedByGateway(session, ingress))) continue;

    for (const { step, host } of taken.filter((one) => one.step.namespace !== other.namespace))
      warnings.push(
        `${nameIn(session.home, step)} takes the requests for ${addressOfHost(host)} from ingress/${other.name} of namespace ${other.namespace}, ` +
          `which serves every host without an owner. If you withdraw the site, give them back: ${assignHostCommand(host, other.namespace ?? '')}`,
      );
  }
  return warnings;
}

async function recordedProblems(
  session: Session,
  step: Step,
  steps: readonly Step[],
  records: HostnameRecords,
): Promise<readonly string[]> {
  const { namespace = '' } = step;
  // The cast is safe, because the kind was checked.
  const ingress = (step.result ?? step.object) as Persisted<Ingress>;
  const owners = new HostnameOwners(records);

  const problems: string[] = [];
  for (const { host, use } of ingressHostClaims(ingress)) {
    const { holder = namespace } = owners.of(host);
    if (use !== 'rules' || holder === namespace || !(await isServedByGateway(session, ingress))) continue;
    if (await mayShare(session, { host, holder, guest: namespace }, steps, records)) continue;

    problems.push(
      `${nameIn(session.home, step)} has the host ${addressOfHost(host) ?? host}, which belongs to namespace ${holder}. Use another host, or release into that ` +
        `namespace with -n ${holder}. To share the host, add ${namespace} to the annotation ${gatewaySharing.shareHosts} of an Ingress ` +
        `for it there. To move it here: ${assignHostCommand(host, namespace)}`,
    );
  }
  return problems;
}

async function isServedByGateway(session: Session, ingress: Ingress): Promise<boolean> {
  const classes = (await listLive(session, resourceTypes.ingressClasses, undefined)) ?? [];
  // In a namespace that is yet to be created, no dry run has filled in the default class.
  const wanted = ingressClassOf(ingress);
  const own = classes.filter(({ name, live }) =>
    wanted === '' ? annotationOf(live, 'ingressclass.kubernetes.io/is-default-class') === 'true' : name === wanted,
  );
  return own.length > 0 && own.every(({ live }) => textAt(live, 'spec', 'controller') === gatewayControllerName);
}

/** @returns false only if the holder certainly does not consent, even after this release */
async function mayShare(
  session: Session,
  { host, holder, guest }: Readonly<Record<'host' | 'holder' | 'guest', string>>,
  steps: readonly Step[],
  records: HostnameRecords,
): Promise<boolean> {
  const [ingresses, ownGateways] = await Promise.all([
    listLive(session, resourceTypes.ingresses, holder),
    listLive(session, gateways, holder).catch((error: unknown) => ignoreNotFound(error) ?? []),
  ]);
  if (ingresses === undefined || ownGateways === undefined) return true;

  const objects = [
    ...[...ingresses, ...ownGateways].flatMap((one) => (findSame(steps, one) ? [] : { ...one, object: one.live })),
    ...steps.filter(({ namespace }) => namespace === holder).map((step) => ({ ...step, object: step.result ?? step.object })),
  ];
  const ofKind = (kind: string) => objects.filter(({ type }) => type.kind === kind).map(({ object }) => object);
  const admitsOthers = (gateway: KubernetesObject) =>
    fieldAt(gateway, 'spec', 'allowedListeners') !== undefined ||
    listAt(gateway, 'spec', 'listeners').some((one) => (textAt(one, 'allowedRoutes', 'namespaces', 'from') ?? 'Same') !== 'Same');
  if (ofKind('Gateway').some(admitsOthers)) return true;

  const owners = new HostnameOwners(records);
  // The cast is safe, because the kind was checked.
  const claims = ofKind('Ingress').flatMap((object) => ingressHostClaims(object as Persisted<Ingress>));
  owners.update(
    [],
    claims.map((claim) => ({ ...claim, namespace: holder })),
  );
  return owners.of(host).sharesWith(guest);
}
