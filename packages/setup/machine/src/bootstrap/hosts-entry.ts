import { existsSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';

const file = '/etc/hosts';
const marker = '# flotilla API endpoint';

/** A shell script that points the endpoint's domain at an address. It writes in place, because /etc/hosts may be a bind mount. */
export function hostsEntryScript(domain: string, address: string): string {
  const line = `${address} ${domain} ${marker}`;
  return `grep -qxF '${line}' ${file} || { kept=$(grep -vF '${marker}' ${file}); printf '%s\\n' "$kept" '${line}' >${file}; }`;
}

/** Undoes `hostsEntryScript`. */
export function removeHostsEntry(): void {
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
  const kept = lines.filter((line) => !line.endsWith(marker));
  if (kept.length === lines.length) return;
  // Overwrite /etc/hosts in place, then truncate it. That needs no free space, so a full disk cannot leave the file empty.
  const bytes = Buffer.from(kept.join('\n'));
  writeFileSync(file, bytes, { flag: 'r+' });
  truncateSync(file, bytes.length);
}
