import type { Amounts, Container, Draft, LimitRange, Pod } from '@flotilla/api';

const annotation = 'kubernetes.io/limit-ranger';

/** The fields of a container's `resources`, each with the field of a LimitRange item that has its defaults. */
const defaultedFields = [
  { field: 'requests', source: 'defaultRequest', noun: 'request' },
  { field: 'limits', source: 'default', noun: 'limit' },
] as const;

/** A container's requests or limits that lack a resource for which the LimitRange has a default. */
interface Gap {
  readonly container: Draft<Container>;
  readonly field: 'requests' | 'limits';
  readonly defaults: Amounts;
  /** Such as `cpu, memory request for container web`. */
  readonly description: string;
}

/**
 * Fills in the containers' missing requests and limits from the LimitRange's defaults, and lists
 * them in a pod annotation.
 */
export function applyLimitDefaults(pod: Draft<Pod>, range: LimitRange): void {
  const { containers = [], initContainers = [] } = pod.spec ?? {};
  for (const container of [...containers, ...initContainers]) container.resources ??= {};

  const gaps = [...findGaps(containers, 'container', range), ...findGaps(initContainers, 'init container', range)];
  if (gaps.length === 0) return;

  for (const { container, field, defaults } of gaps) {
    container.resources = { ...container.resources, [field]: { ...defaults, ...container.resources?.[field] } };
  }

  const summary = gaps.map(({ description }) => description).join('; ');
  pod.metadata ??= {};
  pod.metadata.annotations = { ...pod.metadata.annotations, [annotation]: `LimitRanger plugin set: ${summary}` };
}

/** If several items of the LimitRange have a default for one resource, the last one counts. */
function* findGaps(containers: readonly Draft<Container>[], title: string, range: LimitRange): Iterable<Gap> {
  const items = (range.spec?.limits ?? []).filter(({ type }) => type === 'Container');
  const offers = defaultedFields.map(({ field, source, noun }) => {
    const defaults: Amounts = Object.assign({}, ...items.map((item) => item[source]));
    return { field, noun, defaults, names: Object.keys(defaults).sort() };
  });

  for (const container of containers) {
    for (const { field, noun, defaults, names } of offers) {
      const missing = names.filter((name) => !Object.hasOwn(container.resources?.[field] ?? {}, name));
      if (missing.length === 0) continue;
      yield { container, field, defaults, description: `${missing.join(', ')} ${noun} for ${title} ${container.name ?? ''}` };
    }
  }
}
