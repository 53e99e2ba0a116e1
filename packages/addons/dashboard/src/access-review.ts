import { statusErrors } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';

/** A permission, as the spec of a SelfSubjectAccessReview. */
export interface Permission {
  readonly spec: object;
  /** The error message for users who lack it. */
  readonly denial: string;
}

/** @throws StatusError Unauthorized for an unknown token */
export async function isAllowed(spec: Permission['spec'], client: ApiClient): Promise<boolean> {
  const review = await client.request<{ readonly status: { readonly allowed: boolean } }>({
    method: 'POST',
    path: '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews',
    body: { apiVersion: 'authorization.k8s.io/v1', kind: 'SelfSubjectAccessReview', spec },
  });
  return review.status.allowed;
}

/** @throws StatusError Forbidden, or Unauthorized for an unknown token */
export async function requirePermission({ spec, denial }: Permission, client: ApiClient): Promise<void> {
  if (!(await isAllowed(spec, client))) throw statusErrors.forbidden(undefined, '', denial);
}
