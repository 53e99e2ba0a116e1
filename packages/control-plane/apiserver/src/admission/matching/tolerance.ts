import type { Tolerates } from '@flotilla/cel';
import { keepsLegacy, legacyAnnotation, legacyWarning, lenientCel } from '../../legacy-behaviors.js';
import type { AdmissionAttributes, AdmissionReads } from '../admission.js';

/** Decides whether a request's expressions may differ from Kubernetes, and warns when one does. */
export async function celTolerance({ notes }: AdmissionAttributes, reads: AdmissionReads): Promise<Tolerates> {
  if (!(await keepsLegacy(reads, lenientCel))) return () => false;
  let hasWarned = false;
  return (difference) => {
    if (!hasWarned) {
      notes?.warn(`an admission expression is not portable: ${difference}; ${legacyWarning(lenientCel)}`);
      notes?.annotate(legacyAnnotation(lenientCel), 'true');
    }
    hasWarned = true;
    return true;
  };
}
