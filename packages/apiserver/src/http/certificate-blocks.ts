const block = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** Returns the PEM certificates in a bundle, ignoring any text around them. */
export function certificateBlocks(pem: string): readonly string[] {
  return pem.match(block) ?? [];
}
