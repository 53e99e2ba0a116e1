import { keepsLegacy, type LegacyBehavior, legacyAnnotation, legacyWarning } from '../legacy-behaviors.js';
import type { AdmissionAttributes, AdmissionReads } from './admission.js';

/**
 * Whether this cluster retains an earlier release's behavior that allows the request. If so, the client is
 * warned and the audit event is annotated.
 */
export async function allowsLegacy(
  { notes }: AdmissionAttributes,
  reads: AdmissionReads,
  behavior: LegacyBehavior,
): Promise<boolean> {
  if (!(await keepsLegacy(reads, behavior))) return false;
  notes?.warn(legacyWarning(behavior));
  notes?.annotate(legacyAnnotation(behavior), 'true');
  return true;
}
