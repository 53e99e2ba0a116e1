import { createPublicKey, verify } from 'node:crypto';

const sequence = 0x30;
const objectIdentifier = 0x06;
const bitString = 0x03;
const bmpString = 0x1e;
/** The ASN.1 tags of UTF8String, NumericString, PrintableString, T61String and IA5String. */
const asciiCompatibleStrings: ReadonlySet<number> = new Set([0x0c, 0x12, 0x13, 0x14, 0x16]);
/** The OID 2.5.4.10 (organizationName), DER-encoded in hex. */
const organizationName = '55040a';
/** The OID 2.5.4.3 (commonName), DER-encoded in hex. */
const commonName = '550403';

/** The digest of each signature algorithm, by OID. RSA-PSS, rare in CSRs, is not supported. */
const signatureDigests: ReadonlyMap<string, string | null> = new Map([
  ['2a864886f70d01010b', 'sha256'], // sha256WithRSAEncryption
  ['2a864886f70d01010c', 'sha384'],
  ['2a864886f70d01010d', 'sha512'],
  ['2a8648ce3d040302', 'sha256'], // ecdsa-with-SHA256
  ['2a8648ce3d040303', 'sha384'],
  ['2a8648ce3d040304', 'sha512'],
  ['2b6570', null], // Ed25519 takes no separate digest
]);

interface Element {
  readonly tag: number;
  /** The full encoding, including tag and length. */
  readonly whole: Buffer;
  readonly content: Buffer;
}

/** A parsed PKCS #10 certificate request. */
export interface Pkcs10 {
  /** The subject's organizations, which Kubernetes treats as groups. */
  readonly organizations: readonly string[];
  /** The subject's common names; a well-formed request has one. */
  readonly commonNames: readonly string[];
  /** Verifies the signature, which proves possession of the key. Returns the error, if any. */
  signatureProblem(): string | undefined;
}

/**
 * @param pem a PKCS #10 request (RFC 2986)
 * @throws RangeError if it cannot be parsed
 */
export function parsePkcs10(pem: string): Pkcs10 {
  const body = /-----BEGIN CERTIFICATE REQUEST-----([^-]+)-----END CERTIFICATE REQUEST-----/.exec(pem)?.[1];
  if (body === undefined) throw new RangeError('PEM block type must be CERTIFICATE REQUEST');
  const [request, ...trailing] = elements(Buffer.from(body, 'base64'));
  if (trailing.length > 0) throw new RangeError('asn1: syntax error: trailing data');
  const [info, algorithm, signature] = elements(contentOf(request, sequence));
  const [, subject, publicKey] = elements(contentOf(info, sequence)); // skips the version field
  if (info === undefined || publicKey === undefined) throw new RangeError('asn1: syntax error: sequence truncated');
  const organizations = attributesOf(contentOf(subject, sequence), organizationName);
  const [identifier] = elements(contentOf(algorithm, sequence));
  const digest = signatureDigests.get(contentOf(identifier, objectIdentifier).toString('hex'));
  const signed = contentOf(signature, bitString).subarray(1); // skips the unused-bits byte, which is 0
  return {
    organizations,
    commonNames: attributesOf(contentOf(subject, sequence), commonName),
    signatureProblem() {
      if (digest === undefined) return 'x509: cannot verify signature: algorithm unimplemented';
      return verifies(digest, info.whole, publicKey.whole, signed) ? undefined : 'x509: signature verification failure';
    },
  };
}

function verifies(digest: string | null, data: Buffer, publicKey: Buffer, signature: Buffer): boolean {
  try {
    return verify(digest, data, createPublicKey({ key: publicKey, format: 'der', type: 'spki' }), signature);
  } catch {
    return false; // the key is malformed or does not match the algorithm
  }
}

function attributesOf(subject: Buffer, identifier: string): readonly string[] {
  return elements(subject)
    .flatMap((set) => elements(set.content))
    .flatMap((attribute) => {
      const [type, value] = elements(attribute.content);
      return identifierOf(type) === identifier && value !== undefined ? [textOf(value)] : [];
    });
}

/** Returns an OID in hex. Padding is rejected, because a signer may normalize it away. */
function identifierOf(element: Element | undefined): string {
  const bytes = contentOf(element, objectIdentifier);
  const isPadded = bytes.some((byte, i) => byte === 0x80 && (bytes[i - 1] ?? 0) < 0x80);
  if (isPadded) throw new RangeError('asn1: syntax error: object identifier is not minimally encoded');
  return bytes.toString('hex');
}

/**
 * Decodes the value of a subject attribute. Unknown ASN.1 string types are rejected, because the TLS library
 * might decode them to a different user or group.
 */
function textOf({ tag, content }: Element): string {
  if (asciiCompatibleStrings.has(tag)) return content.toString('utf8');
  if (tag === bmpString && content.length % 2 === 0) return Buffer.from(content).swap16().toString('utf16le');
  throw new RangeError('x509: unsupported string type in the subject; use UTF8String');
}

function contentOf(element: Element | undefined, tag: number): Buffer {
  if (element?.tag !== tag) throw new RangeError("asn1: structure error: tags don't match");
  return element.content;
}

/**
 * Splits bytes into consecutive DER elements.
 * @throws RangeError if an element is truncated
 */
function elements(bytes: Buffer): readonly Element[] {
  const truncated = 'asn1: syntax error: data truncated';
  const found: Element[] = [];
  for (let at = 0; at < bytes.length; ) {
    const tag = bytes[at];
    const first = bytes[at + 1];
    if (tag === undefined || first === undefined) throw new RangeError(truncated);
    const lengthBytes = first < 0x80 ? 0 : first & 0x7f;
    const start = at + 2 + lengthBytes;
    if (first === 0x80 || lengthBytes > 4 || start > bytes.length) throw new RangeError(truncated);
    const length = lengthBytes === 0 ? first : bytes.readUIntBE(at + 2, lengthBytes);
    if (start + length > bytes.length) throw new RangeError(truncated);
    found.push({ tag, whole: bytes.subarray(at, start + length), content: bytes.subarray(start, start + length) });
    at = start + length;
  }
  return found;
}
