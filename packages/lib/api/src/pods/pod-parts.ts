import type { PartUpdate } from '../definition.js';
import { type FieldError, forbidden, invalid } from '../errors/field-error.js';
import { unifiedDiff } from '../errors/unified-diff.js';
import type { Container, Pod, PodSpec, ResourceRequirements } from '../generated/types.js';
import { cloneJson, equalIgnoringEmptyLists } from '../json.js';
import type { Draft } from '../objects.js';
import { withPodDefaults } from './default-pod-spec.js';
import { dropDisabledFields } from './drop-disabled.js';
import { isMirror } from './mirror.js';
import { qosClassOf } from './pod-strategy.js';
import { validatePod } from './validate-pod.js';

const resizable = ['cpu', 'memory'];

/**
 * The `/ephemeralcontainers` subresource. Ephemeral containers can be added, but not changed or
 * removed.
 */
export const ephemeralContainers: PartUpdate<Pod> = {
  merge(old, { spec = {} }) {
    dropDisabledFields(spec);
    return { ...old, spec: { ...old.spec, ephemeralContainers: spec.ephemeralContainers } };
  },

  validate(pod, old) {
    if (isMirror(old)) return [forbidden('', 'static pods do not support ephemeral containers')];
    const wanted = new Map((pod.spec?.ephemeralContainers ?? []).map((container) => [container.name, container]));
    const errors = (withPodDefaults(old.spec).ephemeralContainers ?? []).flatMap((before) => {
      const now = wanted.get(before.name);
      const who = `existing ephemeral containers ${JSON.stringify(before.name)}`;
      if (now === undefined) return [forbidden('spec.ephemeralContainers', `${who} may not be removed\n`)];
      if (equalIgnoringEmptyLists(now, before)) return [];
      return [forbidden('spec.ephemeralContainers', `${who} may not be changed\n${unifiedDiff(before, now)}`)];
    });
    return [...validatePod(pod), ...errors];
  },
};

/** The `/resize` subresource, which changes the CPU and memory of a pod and its containers in place. */
export const resize: PartUpdate<Pod> = {
  merge: (old, { spec = {} }) => ({
    ...old,
    spec: {
      ...old.spec,
      resources: spec.resources,
      containers: resized(spec.containers, old.spec?.containers),
      ...(old.spec?.initContainers === undefined && spec.initContainers === undefined
        ? {}
        : { initContainers: resized(spec.initContainers, old.spec?.initContainers) }),
    },
  }),

  validate(pod, old) {
    if (isMirror(old)) return [forbidden('', 'static pods cannot be resized')];
    if (old.spec.os?.name === 'windows') return [forbidden('', 'windows pods cannot be resized')];
    const spec = pod.spec ?? {};
    const errors = [
      ...validatePod(pod),
      ...validateResizable(spec, old),
      ...validatePodLevel(spec.resources, old.spec.resources),
    ];
    const moved = [
      ...validateOrder(spec.containers, old.spec.containers, 'containers'),
      ...validateOrder(spec.initContainers, old.spec.initContainers, 'initContainers'),
    ];
    if (moved.length > 0) return [...errors, ...moved];
    return [...errors, ...validateRemovals(spec, old.spec), ...validateContainers(spec, old.spec)];
  },
};

/** Rejects a resize if it changes the QoS class or if the pod's node does not support resizing. */
function validateResizable(spec: Draft<PodSpec>, { spec: before, status }: Pod): FieldError[] {
  const quality = status?.qosClass ?? qosClassOf(cloneJson(before));
  const running = (status?.containerStatuses ?? []).find(({ state }) => state?.running !== undefined);
  const deaf = running !== undefined && running.resources === undefined;
  return [
    ...(quality === qosClassOf(spec) ? [] : [invalid('spec', quality, 'Pod QOS Class may not change as a result of resizing')]),
    ...(deaf ? [forbidden('spec', 'Pod running on node without support for resize')] : []),
  ];
}

type Containers = Draft<Container>[] | undefined;

/**
 * Copies resources and resizePolicy into the old containers. If the containers' names or order
 * differ, returns the request's containers, which validation then rejects.
 */
function resized(now: Containers = [], before: Containers = []): Draft<Container>[] {
  const same = now.length === before.length && now.every(({ name }, index) => name === before[index]?.name);
  if (!same) return now;
  return before.map((container, index) => {
    const { resources, resizePolicy } = now[index] ?? {};
    const { resizePolicy: _, ...rest } = container;
    return { ...rest, resources, ...(resizePolicy === undefined ? {} : { resizePolicy }) };
  });
}

function validateOrder(now: Containers = [], before: readonly Container[] = [], name: string): FieldError[] {
  if (now.length !== before.length) return [forbidden(`spec.${name}`, `${name} may not be added or removed on resize`)];
  return before.flatMap((container, index) =>
    now[index]?.name === container.name
      ? []
      : [forbidden(`spec.${name}[${index}].name`, `${name} may not be renamed or reordered on resize`)],
  );
}

function validateRemovals(now: Draft<PodSpec>, before: PodSpec): FieldError[] {
  return (['initContainers', 'containers'] as const).flatMap((list) =>
    (before[list] ?? []).flatMap((container, index) =>
      validateRemoval(now[list]?.[index]?.resources, container.resources, `spec.${list}[${index}].resources`, 'resource'),
    ),
  );
}

function validatePodLevel(now: Draft<ResourceRequirements> | undefined, before: ResourceRequirements | undefined): FieldError[] {
  if (now === undefined)
    return before === undefined ? [] : [forbidden('spec.resources', 'pod-level resources cannot be removed')];
  const fixed = ({ limits, requests }: Draft<ResourceRequirements> | ResourceRequirements = {}) => [
    unresizable(limits),
    unresizable(requests),
  ];
  const isResize = equalIgnoringEmptyLists(fixed(now), fixed(before));
  return [
    ...validateRemoval(now, before, 'spec.resources', 'pod-level resource'),
    ...(isResize ? [] : [forbidden('spec', 'only cpu and memory resources are mutable at pod-level')]),
  ];
}

function validateContainers(now: Draft<PodSpec>, before: PodSpec): FieldError[] {
  const regular = before.containers.flatMap((container, index) =>
    resizesOnly(now.containers?.[index], container) ? [] : [forbidden('spec', 'only cpu and memory resources are mutable')],
  );
  const init = (before.initContainers ?? []).flatMap((container, index) => {
    const wanted = now.initContainers?.[index];
    const at = `spec.initContainers[${index}]`;
    if (!resizesOnly(wanted, container))
      return [forbidden(at, 'only cpu and memory resources for init or sidecar containers are mutable')];
    const needsRestart = container.resizePolicy?.some(({ restartPolicy }) => restartPolicy === 'RestartContainer') === true;
    if (container.restartPolicy === 'Always' || !needsRestart || equalIgnoringEmptyLists(wanted, container)) return [];
    return [forbidden(at, 'non-sidecar init containers with a resize policy of RestartContainer cannot be resized')];
  });
  return [...regular, ...init];
}

function validateRemoval(
  now: Draft<ResourceRequirements> = {},
  before: ResourceRequirements = {},
  at: string,
  subject: string,
): FieldError[] {
  return (['requests', 'limits'] as const).flatMap((name) => {
    const kept = Object.keys(before[name] ?? {}).every((resource) => Object.hasOwn(now[name] ?? {}, resource));
    return kept ? [] : [forbidden(`${at}.${name}`, `${subject} ${name} cannot be removed`)];
  });
}

/**
 * Whether only CPU and memory amounts changed. As in Kubernetes, a container that uses resource claims cannot
 * be resized. Resources added to a container that had no requests (or no limits) are checked in admission
 * instead, because upgraded clusters allow adding any resource there.
 */
function resizesOnly(now: Draft<Container> = {}, before: Container): boolean {
  const amounts = (kind: 'limits' | 'requests') => {
    const old = before.resources?.[kind];
    return old === undefined ? undefined : { ...unresizable(now.resources?.[kind]), ...only(old, resizable) };
  };
  const resources = { limits: amounts('limits'), requests: amounts('requests') };
  return equalIgnoringEmptyLists({ ...now, resources }, { ...before, resources: { ...before.resources } });
}

type Amounts = Readonly<Record<string, string | undefined>>;

function only(amounts: Amounts, names: readonly string[]): Amounts {
  return Object.fromEntries(Object.entries(amounts).filter(([name]) => names.includes(name)));
}

function unresizable(amounts: Amounts = {}): Amounts {
  return Object.fromEntries(Object.entries(amounts).filter(([name]) => !resizable.includes(name)));
}
