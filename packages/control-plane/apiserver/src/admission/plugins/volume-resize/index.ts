import { compareQuantities, type PersistentVolumeClaim, resourceTypes, storageClassOf } from '@flotilla/api';
import type { AdmissionPlugin, AdmissionReads } from '../../admission.js';
import { forKind } from '../for-kind.js';
import { admissionDenied } from '../rejection.js';
import { getObject } from '../typed-reads.js';

/** Allows expanding a PVC only if it is bound and its StorageClass sets `allowVolumeExpansion`. */
export function persistentVolumeClaimResize(): AdmissionPlugin {
  return forKind(resourceTypes.persistentVolumeClaims, {
    name: 'PersistentVolumeClaimResize',
    on: ['UPDATE'],

    async validate(request, reads) {
      const { object: claim, old } = request;
      const size = ({ spec }: typeof claim) => spec?.resources?.requests?.['storage'] ?? '0';
      if (compareQuantities(size(claim), size(old)) <= 0) return;
      if (old.status?.phase !== 'Bound') throw admissionDenied(request, 'Only bound persistent volume claims can be expanded');
      if (await allowsExpansion(claim, old, reads)) return;
      throw admissionDenied(
        request,
        'only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize',
      );
    },
  });
}

async function allowsExpansion(
  claim: PersistentVolumeClaim,
  old: PersistentVolumeClaim,
  reads: AdmissionReads,
): Promise<boolean> {
  const name = storageClassOf(claim);
  const before = storageClassOf(old);
  if (name === '' || before === '') return false;
  const found = await getObject(reads, resourceTypes.storageClasses, '', name);
  return found?.allowVolumeExpansion === true;
}
