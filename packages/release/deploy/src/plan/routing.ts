import { resourceTypes } from '@flotilla/api';
import {
  fieldAt,
  findSame,
  ignoreForbidden,
  isCustom,
  kindOf,
  listAt,
  listLive,
  lookUp,
  nameIn,
  recordAt,
  selectsPodsOf,
  textAt,
} from '@flotilla/records';
import type { Checks } from './dry-run.ts';
import { checkHosts, takenAddressWarnings } from './foreign-hosts.ts';
import type { Step } from './step.ts';

/**
 * Finds the Services and Ingresses that would lead nowhere, or get no requests. Applying one would take a running site down.
 * @returns the problems
 */
export async function checkRouting(checks: Checks, steps: readonly Step[]): Promise<readonly string[]> {
  const ofHosts = await checkHosts(checks.session, steps);
  checks.warnings.push(...(await takenAddressWarnings(checks, steps)));
  // An operator creates pods and Services that the release does not show.
  if (steps.some(isCustom)) return ofHosts;

  const checked = steps.filter(({ action }) => action !== 'keep');
  const ingresses = checked.filter((step) => kindOf(step) === 'Ingress.networking.k8s.io');
  const problems = await Promise.all([
    ...checked.filter((step) => kindOf(step) === 'Service').map((step) => selectorProblems(checks, step, steps)),
    ...ingresses.flatMap((step) => [backendProblems(checks, step, steps), classProblems(checks, step, steps)]),
  ]);
  return [...ofHosts, ...problems.flat()];
}

async function selectorProblems(
  { session, warnings }: Checks,
  service: Step,
  steps: readonly Step[],
): Promise<readonly string[]> {
  const selectorOf = (object: unknown) =>
    Object.fromEntries(Object.entries(recordAt(object, 'spec', 'selector')).map(([key, value]) => [key, String(value)]));
  const selectsOwnPods = (selector: Readonly<Record<string, string>>) =>
    steps.some((step) => step.namespace === service.namespace && selectsPodsOf({ spec: { selector } }, step, step.object));

  const selector = selectorOf(service.result ?? service.object);
  const labelSelector = Object.entries(selector)
    .map((pair) => pair.join('='))
    .join(',');
  if (labelSelector === '' || service.result === undefined || selectsOwnPods(selector)) return [];

  const options = { namespace: service.namespace, labelSelector, limit: 1, signal: session.signal };
  const pods = await session.client.resource(resourceTypes.pods).list(options).catch(ignoreForbidden);
  if (pods === undefined || pods.items.length > 0) return [];

  const text = `${nameIn(session.home, service)} selects ${labelSelector}, which no pod of the release or of the cluster has`;
  const earlier = selectorOf(service.live);
  const breaksWorkingSelector = Object.keys(earlier).length > 0 && selectsOwnPods(earlier);
  if (breaksWorkingSelector) return [text];

  warnings.push(text);
  return [];
}

/** An Ingress with a class that no controller has is not served at all. */
async function classProblems({ session }: Checks, ingress: Step, steps: readonly Step[]): Promise<readonly string[]> {
  const name = textAt(ingress.object, 'spec', 'ingressClassName');
  const named = { type: resourceTypes.ingressClasses, name: name ?? '', namespace: undefined };
  if (!name || findSame(steps, named) !== undefined) return [];

  const classes = await listLive(session, resourceTypes.ingressClasses, undefined);
  if (classes === undefined || findSame(classes, named) !== undefined) return [];
  const existing = classes.map((other) => other.name).join(', ') || 'none';
  return [
    `${nameIn(session.home, ingress)} needs the IngressClass ${name}, but the cluster has ${existing}; change or remove ingressClassName`,
  ];
}

async function backendProblems({ session }: Checks, ingress: Step, steps: readonly Step[]): Promise<readonly string[]> {
  const paths = listAt(ingress.object, 'spec', 'rules').flatMap((rule) => listAt(rule, 'http', 'paths'));
  const backends = [fieldAt(ingress.object, 'spec', 'defaultBackend'), ...paths.map((path) => fieldAt(path, 'backend'))];

  const problems: string[] = [];
  for (const backend of backends) {
    const name = textAt(backend, 'service', 'name');
    if (!name) continue;

    const named = { type: resourceTypes.services, name, namespace: ingress.namespace };
    const own = findSame(steps, named);
    const service = own?.object ?? (await lookUp(session, named));
    if (service === 'hidden') continue;

    const isExternalName = textAt(service, 'spec', 'type') === 'ExternalName';
    const isHeadless = textAt(service, 'spec', 'clusterIP') === 'None';
    if (isExternalName || isHeadless) continue;

    const port = fieldAt(backend, 'service', 'port', 'number') ?? fieldAt(backend, 'service', 'port', 'name');
    const hasPort = listAt(service, 'spec', 'ports').some((entry) =>
      [fieldAt(entry, 'port'), fieldAt(entry, 'name')].includes(port),
    );
    const subject = `${nameIn(session.home, ingress)} leads to ${nameIn(session.home, named)}`;
    if (service === undefined) problems.push(`${subject}, which is neither in the release nor in the cluster`);
    else if (!hasPort) problems.push(`${subject}, which has no port ${port}; use the Service's port, not the container's`);
  }
  return problems;
}
