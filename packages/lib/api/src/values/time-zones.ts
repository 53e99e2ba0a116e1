const threeLetterIanaZones = new Set('CET EET EST GMT HST MET MST PRC ROC ROK UCT UTC WET'.split(' '));

/** Recognizes the abbreviations and withdrawn names that `Intl` knows, but the IANA database does not. */
export function isNonIanaZone(zone: string): boolean {
  if (zone.length === 3) return !threeLetterIanaZones.has(zone.toUpperCase());
  return /^(SystemV\/|US\/Pacific-New$|Canada\/East-Saskatchewan$)/i.test(zone);
}

/** Recognizes a zone in the wrong case, such as `europe/berlin`. `Intl` ignores the case, and Go does not. */
export function isMiscasedZone(zone: string): boolean {
  try {
    const { timeZone } = new Intl.DateTimeFormat('en', { timeZone: zone }).resolvedOptions();
    // `Intl` resolves an alias to another name, so only the capitals of an alias can be checked.
    return timeZone.toLowerCase() === zone.toLowerCase() ? timeZone !== zone : /(^|\/)[a-z]|^[A-Z]{4,}\//.test(zone);
  } catch {
    // `Intl` throws for a zone that it does not know in any case.
    return false;
  }
}
