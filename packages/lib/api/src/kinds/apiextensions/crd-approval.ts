import { invalid, required } from '../../errors/field-error.js';
import type { CustomResourceDefinition } from '../../generated/types.js';
import type { Draft } from '../../objects.js';
import type { Rule } from '../../validation/rules.js';

/** A CRD in a `k8s.io` or `kubernetes.io` API group records the Kubernetes project's approval in this annotation. */
const approvalAnnotation = 'api-approved.kubernetes.io';
const proposal = 'see https://github.com/kubernetes/enhancements/pull/1111';

export interface Approval {
  readonly state: 'missing' | 'invalid' | 'approved' | 'bypassed';
  readonly reason: string;
}

export function isProtectedGroup(group: string): boolean {
  return /(^|\.)(k8s|kubernetes)\.io$/.test(group);
}

export function approvalOf(annotations: Readonly<Record<string, string | undefined>>): Approval {
  const value = annotations[approvalAnnotation] ?? '';
  const must = `protected groups must have approval annotation ${JSON.stringify(approvalAnnotation)}`;
  if (value === '') return { state: 'missing', reason: `${must}, ${proposal}` };
  if (value.startsWith('unapproved')) return { state: 'bypassed', reason: `not approved: ${JSON.stringify(value)}` };
  if (/^[a-z][a-z0-9+.-]*:\/\/[^/\s]+/i.test(value)) return { state: 'approved', reason: `approved in ${value}` };
  return {
    state: 'invalid',
    reason: `${must} with either a URL or a reason starting with "unapproved", ${proposal}`,
  };
}

/** An update may keep a missing or invalid approval. */
export const approval: Rule<Draft<CustomResourceDefinition>> = (crd, _path, update) => {
  if (!isProtectedGroup(crd?.spec?.group ?? '')) return [];
  const annotations = crd?.metadata?.annotations ?? {};
  const { state, reason } = approvalOf(annotations);
  if (update !== undefined && approvalOf(update.old?.metadata?.annotations ?? {}).state === state) return [];

  const field = `metadata.annotations[${approvalAnnotation}]`;
  if (state === 'missing') return [required(field, reason)];
  return state === 'invalid' ? [invalid(field, annotations[approvalAnnotation], reason)] : [];
};
