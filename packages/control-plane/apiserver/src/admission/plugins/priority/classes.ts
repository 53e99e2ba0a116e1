import { type PodSpec, type PriorityClass, resourceTypes, systemPriorityClasses } from '@flotilla/api';
import type { AdmissionReads } from '../../admission.js';
import { getObject, listCached } from '../typed-reads.js';

type PriorityFields = Pick<PodSpec, 'priorityClassName' | 'priority' | 'preemptionPolicy'>;

const withoutClass = { priority: 0, preemptionPolicy: 'PreemptLowerPriority' } as const;

/**
 * Returns the fields that a new pod gets from the class that it names, or else from the default class.
 * @returns undefined if the named class does not exist
 */
export async function fieldsOfClass(named: string | undefined, reads: AdmissionReads): Promise<PriorityFields | undefined> {
  const found = named ? await getObject(reads, resourceTypes.priorityClasses, '', named) : await defaultClass(reads);
  const priorityClassName = named || found?.metadata.name;
  if (priorityClassName === undefined) return withoutClass;

  // The system classes are usable even before the server has created their objects.
  const priority = found?.value ?? systemPriorityClasses.get(priorityClassName);
  if (priority === undefined) return undefined;
  return { priorityClassName, priority, preemptionPolicy: found?.preemptionPolicy ?? withoutClass.preemptionPolicy };
}

/** If a race has left several default classes, the one with the lowest value counts. */
export async function defaultClass(reads: AdmissionReads): Promise<PriorityClass | undefined> {
  const classes = await listCached(reads, resourceTypes.priorityClasses);
  const [lowest] = classes.filter(({ globalDefault }) => globalDefault).sort((a, b) => a.value - b.value);
  return lowest;
}
