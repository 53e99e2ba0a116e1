import type { NamespaceCondition } from '@flotilla/api';

/** The result of one pass of deleting a namespace's contents. */
export interface ContentDeletionReport {
  /** The group versions whose discovery failed, with the errors. */
  readonly undiscovered: ReadonlyMap<string, Error>;
  /** The errors from deleting resources. */
  readonly failures: readonly Error[];
  /** The number of remaining objects, by `RESOURCE.GROUP`. */
  readonly remaining: ReadonlyMap<string, number>;
  /** How many objects wait for each finalizer. */
  readonly finalizers: ReadonlyMap<string, number>;
}

interface ReasonAndMessage {
  readonly reason: string;
  readonly message: string;
}

const okConditions = {
  NamespaceDeletionDiscoveryFailure: { reason: 'ResourcesDiscovered', message: 'All resources successfully discovered' },
  NamespaceDeletionGroupVersionParsingFailure: {
    reason: 'ParsedGroupVersions',
    message: 'All legacy kube types successfully parsed',
  },
  NamespaceDeletionContentFailure: {
    reason: 'ContentDeleted',
    message: 'All content successfully deleted, may be waiting on finalization',
  },
  NamespaceContentRemaining: { reason: 'ContentRemoved', message: 'All content successfully removed' },
  NamespaceFinalizersRemaining: {
    reason: 'ContentHasNoFinalizers',
    message: 'All content-preserving finalizers finished',
  },
} as const;

/**
 * The conditions of a terminating namespace, with Kubernetes' messages. `lastTransitionTime`
 * changes only with the status.
 */
export function conditionsAfter(
  before: readonly NamespaceCondition[],
  report: ContentDeletionReport,
  now: string,
): readonly NamespaceCondition[] {
  const trouble = failureConditionsOf(report);
  const ours = Object.entries(okConditions).map(([type, good]) => {
    const bad = trouble[type as keyof typeof okConditions]; // The cast is safe, because `type` is a key of `okConditions`.
    const condition = { type, status: bad === undefined ? 'False' : 'True', ...(bad ?? good) };
    const old = before.find((one) => one.type === type);
    const same = old?.status === condition.status && old.reason === condition.reason && old.message === condition.message;
    const since = old?.status === condition.status ? old.lastTransitionTime : undefined;
    return same ? old : { ...condition, lastTransitionTime: since ?? now };
  });
  const existing = before.map((old) => ours.find(({ type }) => type === old.type) ?? old);
  return [...existing, ...ours.filter((condition) => !existing.includes(condition))];
}

function failureConditionsOf(report: ContentDeletionReport): Partial<Record<keyof typeof okConditions, ReasonAndMessage>> {
  const { undiscovered, failures, remaining, finalizers } = report;
  return {
    ...(undiscovered.size > 0 && {
      NamespaceDeletionDiscoveryFailure: { reason: 'DiscoveryFailed', message: undiscoveredText(undiscovered) },
    }),
    ...(failures.length > 0 && {
      NamespaceDeletionContentFailure: {
        reason: 'ContentDeletionFailed',
        message: `Failed to delete all resource types, ${failures.length} remaining: ${joined(failures.map(({ message }) => message))}`,
      },
    }),
    ...(remaining.size > 0 && {
      NamespaceContentRemaining: {
        reason: 'SomeResourcesRemain',
        message: `Some resources are remaining: ${counts(remaining, 'has')}`,
      },
    }),
    ...(finalizers.size > 0 && {
      NamespaceFinalizersRemaining: {
        reason: 'SomeFinalizersRemain',
        message: `Some content in the namespace has finalizers remaining: ${counts(finalizers, 'in')}`,
      },
    }),
  };
}

function undiscoveredText(undiscovered: ContentDeletionReport['undiscovered']): string {
  const failed = [...undiscovered].map(([version, error]) => `${version}: ${error.message}`);
  return `Discovery failed for some groups, ${failed.length} failing: unable to retrieve the complete list of server APIs: ${joined(failed)}`;
}

function counts(amounts: ReadonlyMap<string, number>, preposition: string): string {
  return joined([...amounts].map(([name, count]) => `${name} ${preposition} ${count} resource instances`));
}

function joined(texts: readonly string[]): string {
  return [...texts].sort().join(', ');
}
