// Kept for programs that were written against earlier releases.

export {
  /** @deprecated Use `CertificateAuthority`. */
  CertificateAuthority as Authority,
} from './authority.js';
export {
  /** @deprecated Use `createSigningRequest`. */
  createSigningRequest as askForCertificate,
  /** @deprecated Use `SigningRequestWithKey`. */
  type SigningRequestWithKey as Asked,
} from './generate-signing-request.js';
