/** Extracts the bytes of an assembly listing whose lines have the form `hex bytes | mnemonic`. */
export function machineCode(listing: string): Buffer {
  const lines = listing.split('\n').filter((line) => line.includes('|'));
  return Buffer.from(lines.map((line) => line.slice(0, line.indexOf('|')).replaceAll(' ', '')).join(''), 'hex');
}
