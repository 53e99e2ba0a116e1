import type { Persisted, PodSpec, ResourceNames } from '@flotilla/api';
import { admittedPodSpec } from '@flotilla/client/testing';
import type { View } from '../view.ts';

const now = '2026-01-01T10:00:00Z';
export const ago = (seconds: number) => new Date(Date.parse(now) - seconds * 1_000).toISOString();

export function make(kind: string, name: string, rest: object = {}, metadata: object = {}): Persisted {
  const namespace = ['Node', 'Namespace', 'IngressClass'].includes(kind) ? {} : { namespace: 'default' };
  return {
    apiVersion: 'v1',
    kind,
    metadata: { name, uid: name, resourceVersion: '1', creationTimestamp: ago(600), ...namespace, ...metadata },
    ...rest,
    ...(kind === 'Pod' && { spec: admittedSpecOf(rest) }),
  } as Persisted;
}

function admittedSpecOf({ spec }: { readonly spec?: Partial<PodSpec> }): PodSpec {
  return admittedPodSpec({ containers: [], ...spec });
}

/** Every namespace has it, and every pod's token volume needs it. */
const rootCa = make('ConfigMap', 'kube-root-ca.crt', { data: { 'ca.crt': 'certificate' } });

export function viewOf(objects: readonly Persisted[], overrides: Partial<View> = {}): View {
  const list = ({ kind }: ResourceNames) => [...objects, rootCa].filter((one) => one.kind === kind);
  const get = (type: ResourceNames, _: string, name: string) => list(type).find(({ metadata }) => metadata.name === name) ?? null;
  return {
    nowMs: Date.parse(now),
    list,
    get,
    log: () => [],
    listens: () => undefined,
    disk: () => undefined,
    ...overrides,
  } as View;
}

export const ready = (status: string) => ({ conditions: [{ type: 'Ready', status }] });
