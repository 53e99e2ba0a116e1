import { type Ingress, ingressUrls, type Persisted } from '@flotilla/api';
import { kindOf } from '../objects.js';
import { readLive } from '../plan/dry-run.js';
import type { Step } from '../plan/step.js';
import type { Session } from '../session.js';

export async function siteUrls(session: Session, steps: readonly Step[]): Promise<readonly string[]> {
  const ingresses = steps.filter((step) => kindOf(step) === 'Ingress.networking.k8s.io');
  const stored = await Promise.all(ingresses.map((step) => readLive(session, step)));
  return stored.flatMap((ingress) => (ingress === undefined ? [] : ingressUrls(ingress as Persisted<Ingress>))); // the kind was checked
}
