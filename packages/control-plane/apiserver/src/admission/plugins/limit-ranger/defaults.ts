import type { Amounts, Container, Draft, LimitRange, Pod } from '@flotilla/api';

const annotation = 'kubernetes.io/limit-ranger';
const nouns = [
  ['requests', 'request'],
  ['limits', 'limit'],
] as const;

type Defaults = Readonly<Record<'requests' | 'limits', Amounts>>;

/**
 * Fills in the containers' missing requests and limits from the LimitRange's defaults, and lists
 * them in a pod annotation.
 */
export function applyLimitDefaults(pod: Draft<Pod>, range: LimitRange): void {
  const items = (range.spec?.limits ?? []).filter(({ type }) => type === 'Container');
  const defaults: Defaults = {
    requests: Object.assign({}, ...items.map((item) => item.defaultRequest)),
    limits: Object.assign({}, ...items.map((item) => item.default)),
  };

  const { containers = [], initContainers = [] } = pod.spec ?? {};
  const filled = [
    ...containers.flatMap((container) => fillIn(container, 'container', defaults)),
    ...initContainers.flatMap((container) => fillIn(container, 'init container', defaults)),
  ];
  if (filled.length === 0) return;

  pod.metadata ??= {};
  pod.metadata.annotations = { ...pod.metadata.annotations, [annotation]: `LimitRanger plugin set: ${filled.join('; ')}` };
}

/** @returns what was filled in, such as `cpu, memory request for container web` */
function fillIn(container: Draft<Container>, kind: string, defaults: Defaults): readonly string[] {
  container.resources ??= {};
  const { resources } = container;
  const filled: string[] = [];
  for (const [field, noun] of nouns) {
    const own = resources[field] ?? {};
    const missing = Object.keys(defaults[field]).filter((name) => !Object.hasOwn(own, name));
    if (missing.length === 0) continue;
    resources[field] = { ...defaults[field], ...own };
    filled.push(`${missing.sort().join(', ')} ${noun} for ${kind} ${container.name ?? ''}`);
  }
  return filled;
}
