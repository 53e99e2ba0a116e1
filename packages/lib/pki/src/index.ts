export {
  CertificateAuthority,
  type CertificateRequest,
  createSigningKey,
  type KeyPair,
  type Period,
  type SigningPolicy,
  uidOf,
} from './authority.js';
export { createSigningRequest, type SigningRequestWithKey } from './generate-signing-request.js';
export { type Pkcs10, parsePkcs10 } from './pkcs10.js';
export { renewalInfoId } from './renewal-info-id.js';
export { SigningRequest } from './signing-request.js';
