/**
 * New pods may rely on a protection that their Ingress gains, and earlier pods on one that it loses. So the first is written before
 * the new pods start, and the second when the earlier pods are gone.
 */

import { equalJson, type KubernetesObject } from '@flotilla/api';
import { annotationOf, kindOf, recordAt } from '@flotilla/records';
import type { Step } from './step.ts';

const protectingAnnotation =
  /^nginx\.ingress\.kubernetes\.io\/(auth-secret|auth-url|auth-tls-secret|(?:allow|white|deny)list-source-range)$/;

function protectionsOf(ingress: unknown): ReadonlySet<string> {
  const annotations = Object.entries(recordAt(ingress, 'metadata', 'annotations')).filter(([, value]) => value !== '');
  return new Set(annotations.flatMap(([key]) => protectingAnnotation.exec(key)?.[1]?.replace('white', 'allow') ?? []));
}

function updatesIngress(step: Step): boolean {
  return step.action === 'update' && kindOf(step) === 'Ingress.networking.k8s.io';
}

export function gainsProtection(step: Step): boolean {
  return updatesIngress(step) && !protectionsOf(step.result ?? step.object).isSubsetOf(protectionsOf(step.live));
}

/** The annotations that an Ingress loses without gaining another protection, such as `auth-secret`. */
export function lostProtections(step: Step): readonly string[] {
  if (!updatesIngress(step) || gainsProtection(step)) return [];
  return [...protectionsOf(step.live).difference(protectionsOf(step.result ?? step.object))];
}

export function losesProtection(step: Step): boolean {
  return lostProtections(step).length > 0;
}

/** The Service with which the gateway checks the logins of an Ingress, if its URL names one. */
export function loginServiceOf(
  ingress: KubernetesObject | undefined,
): { readonly name: string; readonly namespace: string; readonly port: number } | undefined {
  const url = URL.parse(annotationOf(ingress, 'nginx.ingress.kubernetes.io/auth-url') ?? '');
  const [name = '', namespace = '', zone] = url?.hostname.split('.') ?? [];
  if (url === null || zone !== 'svc') return undefined;
  return { name, namespace, port: Number(url.port) || (url.protocol === 'https:' ? 443 : 80) };
}

/** The new login Service of an Ingress that is already protected, and so can wait for it. */
export function awaitedLoginOf(step: Step, steps: readonly Step[]): Step | undefined {
  const login = updatesIngress(step) && protectionsOf(step.live).size > 0 ? loginServiceOf(step.object) : undefined;
  if (login === undefined || equalJson(login, loginServiceOf(step.live))) return undefined;
  return steps.find((one) => kindOf(one) === 'Service' && one.name === login.name && one.namespace === login.namespace);
}
