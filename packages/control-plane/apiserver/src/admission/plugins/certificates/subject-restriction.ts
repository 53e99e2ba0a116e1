import { resourceTypes } from '@flotilla/api';
import { systemMasters } from '../../../requests/user-info.js';
import type { AdmissionPlugin } from '../../admission.js';
import { forKind } from '../for-kind.js';
import { refused } from '../rejection.js';
import { parsePkcs10 } from './pkcs10.js';

const apiServerClient = 'kubernetes.io/kube-apiserver-client';

/**
 * Rejects CSRs for API server client certificates in `system:masters`, which bypasses
 * authorization.
 */
export function certificateSubjectRestriction(): AdmissionPlugin {
  return forKind(resourceTypes.certificateSigningRequests, {
    name: 'CertificateSubjectRestriction',
    on: ['CREATE'],
    validate(request) {
      const { object } = request;
      if (object.spec.signerName !== apiServerClient) return;
      const { request: pem } = object.spec;
      // Parsing cannot throw: CertificateSignedRequest has already parsed this CSR.
      const { organizations } = parsePkcs10(Buffer.from(pem, 'base64').toString('latin1'));
      if (!organizations.includes(systemMasters)) return;
      throw refused(request, `use of ${apiServerClient} signer with ${systemMasters} group is not allowed`);
    },
  });
}
