import type { ResourceNames } from '@flotilla/api';

export interface InformerOptions {
  readonly namespace?: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
  /**
   * The `resourceVersion` of the first list. '0' (default) allows a stale read from the API
   * server's watch cache. '' requires a consistent read, for callers that act on the absence of an
   * object.
   */
  readonly initialResourceVersion?: '0' | '';
  /** If true, only each object's type and metadata are cached, without annotations and managed fields. */
  readonly metadataOnly?: boolean;
  /** With `metadataOnly`: the one annotation that is cached too. */
  readonly keptAnnotation?: string;
  /** Called when a list or watch fails, before it is retried. A shared informer calls only that of its first user. */
  readonly onError?: (error: unknown) => void;
}

/** Equal for informers that cache the same objects. It also names their checkpoint files. */
export function selectionKey({ group, version, plural }: ResourceNames, options: InformerOptions): string {
  const { namespace, labelSelector, fieldSelector, metadataOnly = false, keptAnnotation } = options;
  return JSON.stringify([
    group,
    version,
    plural,
    namespace,
    labelSelector,
    fieldSelector,
    metadataOnly && (keptAnnotation ?? true),
  ]);
}
