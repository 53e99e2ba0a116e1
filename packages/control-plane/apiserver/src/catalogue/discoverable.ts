import type { Definition, GroupVersion, GroupVersionKind } from '@flotilla/api';

/**
 * The discovery information of one resource. Satisfied by a Definition and by the reviews, which
 * are never stored.
 */
export type DiscoverableResource = Pick<
  Definition,
  'group' | 'version' | 'kind' | 'plural' | 'singular' | 'shortNames' | 'categories' | 'namespaced' | 'verbs' | 'subresources'
> & {
  /** The storage version's kind. Absent if the resource is not stored, or not as a served kind. */
  readonly stored?: GroupVersionKind | undefined;
  /**
   * The group and version of the returned kind, if they differ from the resource's own, as they can for an
   * extension API server.
   */
  readonly responseVersion?: GroupVersion | undefined;
  /** Whether a CustomResourceDefinition defines the resource. */
  readonly isCustom?: boolean | undefined;
};
