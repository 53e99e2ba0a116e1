import { type Draft, type Pod, type PodSpec, type PriorityClass, systemPriorityClasses } from '@flotilla/api';
import type { AdmissionPlugin, AdmissionReads } from '../../admission.js';
import { admissionDenied } from '../rejection.js';

const priorityClasses = { group: 'scheduling.k8s.io', plural: 'priorityclasses' } as const;

/** The PriorityClass fields that are copied to pods. */
type Class = Pick<PriorityClass, 'value' | 'preemptionPolicy'>;

/** Resolves a pod's priority class to the number that the scheduler compares. */
export function priority(): AdmissionPlugin {
  return {
    name: 'Priority',
    handles({ operation, definition, subresource }) {
      if (subresource !== '' || operation === 'CONNECT' || operation === 'DELETE') return false;
      return definition.storagePath === 'priorityclasses' || definition.storagePath === 'pods';
    },

    /**
     * Rejects a second global default. This is best effort:
     * concurrent requests may each create one.
     */
    async validate(request, reads) {
      if (request.definition.storagePath !== 'priorityclasses') return;
      const wanted = request.object as Draft<PriorityClass>; // The cast is safe, because the request is for a PriorityClass.
      if (wanted.globalDefault !== true) return;
      const { className } = await defaultClass(reads);
      if (className === '' || className === wanted.metadata?.name) return;
      throw admissionDenied(request, `PriorityClass ${className} is already marked as default. Only one default can exist`);
    },

    async mutate(request, reads) {
      const { object, old, definition } = request;
      if (definition.storagePath !== 'pods') return;
      const pod = object as Draft<Pod>; // The cast is safe, because the request is for a pod.
      pod.spec ??= {};
      const { spec } = pod;
      if (old !== undefined) return keepPriority(spec, (old as Pod).spec);
      const refuse = (why: string) => admissionDenied(request, why);
      const named = spec.priorityClassName ?? '';
      const found = named === '' ? await defaultClass(reads) : await classOf(named, reads);
      if (found === undefined) throw refuse(`no PriorityClass with name ${named} was found`);
      const { className, value, preemptionPolicy = 'PreemptLowerPriority' } = found;
      if (spec.priority !== undefined && spec.priority !== value) {
        const computed = `priority admission controller computed ${value} from the given PriorityClass name`;
        throw refuse(`the integer value of priority (${spec.priority}) must not be provided in pod spec; ${computed}`);
      }
      if (spec.preemptionPolicy !== undefined && spec.preemptionPolicy !== preemptionPolicy) {
        const computed = `priority admission controller computed ${preemptionPolicy} from the given PriorityClass name`;
        throw refuse(
          `the string value of PreemptionPolicy (${spec.preemptionPolicy}) must not be provided in pod spec; ${computed}`,
        );
      }
      if (className !== '') spec.priorityClassName = className;
      spec.priority = value;
      spec.preemptionPolicy = preemptionPolicy;
    },
  };
}

/** Keeps the system classes from being deleted. Always enabled. */
export function systemPriorityClassProtection(): AdmissionPlugin {
  return {
    name: 'SystemPriorityClassProtection',
    handles: ({ operation, definition, name }) =>
      operation === 'DELETE' && definition.storagePath === 'priorityclasses' && systemPriorityClasses.has(name),
    validate(request) {
      throw admissionDenied(request, 'this is a system priority class and cannot be deleted');
    },
  };
}

/** Keeps the stored priority and preemption policy when an update omits them. */
function keepPriority(spec: Draft<PodSpec>, { priority, preemptionPolicy }: PodSpec): void {
  spec.priority ??= priority;
  spec.preemptionPolicy ??= preemptionPolicy;
}

type Resolved = Class & { readonly className: string };

async function classOf(className: string, reads: AdmissionReads): Promise<Resolved | undefined> {
  const cached = (await reads.cached(priorityClasses)).get('', className);
  // The cast is safe, because the object was read from `priorityclasses`.
  const found = (cached ?? (await reads.live(priorityClasses, '', className))) as PriorityClass | undefined;
  // System priority classes resolve even before their objects have been bootstrapped.
  const { value = systemPriorityClasses.get(className), preemptionPolicy } = found ?? {};
  return value === undefined ? undefined : { className, value, ...(preemptionPolicy === undefined ? {} : { preemptionPolicy }) };
}

/**
 * Returns the global default class, the lowest if there are several. Without one, priority is 0.
 */
async function defaultClass(reads: AdmissionReads): Promise<Resolved> {
  let lowest: Resolved = { className: '', value: 0 };
  for (const object of (await reads.cached(priorityClasses)).list()) {
    // The cast is safe, because the object was read from `priorityclasses`.
    const { metadata, value, globalDefault, preemptionPolicy } = object as PriorityClass;
    if (globalDefault !== true || (lowest.className !== '' && value >= lowest.value)) continue;
    lowest = { className: metadata.name ?? '', value, ...(preemptionPolicy === undefined ? {} : { preemptionPolicy }) };
  }
  return lowest;
}
