import { readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { isLocalName, shellQuote } from '@flotilla/cluster';
import { pathExists, runProgramSync } from '@flotilla/system';

export const hostsFile = '/etc/hosts';
const marker = '# flotilla API endpoint';

export interface HostsEntry {
  readonly address: string;
  readonly domain: string;
}

export function hostsEntryLine({ address, domain }: HostsEntry): string {
  return `${address} ${domain} ${marker}`;
}

/** @param hosts the contents of /etc/hosts */
export function findHostsEntry(hosts: string): HostsEntry | undefined {
  for (const line of markedLines(hosts)) {
    const [address = '', domain] = fieldsOf(line);
    if (isIP(address) !== 0 && domain !== undefined) return { address, domain };
  }
  return undefined;
}

/** Whether the machine's owner has commented the entry out. */
export function isEntryDisabled(hosts: string): boolean {
  return markedLines(hosts).some((line) => /^\s*#.+#/.test(line));
}

export function listsName(hosts: string, name: string): boolean {
  return hosts.split('\n').some((line) => fieldsOf(line.toLowerCase()).includes(name.toLowerCase()));
}

function markedLines(hosts: string): readonly string[] {
  return hosts.split('\n').filter((line) => line.endsWith(marker));
}

function fieldsOf(line: string): readonly string[] {
  return line.replace(/#.*/, '').trim().split(/\s+/);
}

/** A shell script that points the endpoint's domain at an address. It writes in place, because /etc/hosts may be a bind mount. */
export function hostsEntryScript(domain: string, address: string): string {
  const line = shellQuote(hostsEntryLine({ address, domain }));
  // Without -a, grep omits the lines that are not valid in the locale's encoding.
  const read = `kept=$(grep -avF '${marker}' ${hostsFile})`;
  const print = `printf '%s\\n' "$kept" ${line}`;
  // Like `editEntry`, it truncates last, so that a failed write cannot leave the file empty.
  return `grep -qxF ${line} ${hostsFile} || { ${read}; ${print} 1<>${hostsFile} && truncate -s "$(${print} | wc -c)" ${hostsFile}; }`;
}

/** Runs `hostsEntryScript` on this machine. */
export function writeHostsEntry(domain: string, address: string): void {
  runProgramSync(['sh', '-c', hostsEntryScript(domain, address)]);
}

/**
 * Replaces a URL's hostname with its address if it is the domain of Flotilla's entry, which no machine outside the cluster resolves.
 * @param hosts the contents of /etc/hosts
 */
export function withoutLocalDomain(url: string, hosts: string = readHosts()): string {
  const { address, domain } = findHostsEntry(hosts) ?? {};
  const parsed = new URL(url);
  if (address === undefined || parsed.hostname !== domain?.toLowerCase()) return url;
  return `${parsed.protocol}//${address}:${parsed.port || 443}`;
}

/**
 * Warns of a new endpoint that may resolve only on this machine. The others add Flotilla's own entry for a name below `.local` themselves.
 * @param hosts the contents of /etc/hosts
 */
export function localNameWarnings(name: string, hosts: string = readHosts()): readonly string[] {
  const isAddedEverywhere = isLocalName(name) && findHostsEntry(hosts)?.domain === name;
  if (isIP(name) !== 0 || !listsName(hosts, name) || isAddedEverywhere) return [];
  return [`this machine finds ${name} in ${hostsFile}; unless DNS has that name too, add it to that file on every other machine`];
}

/** Undoes `hostsEntryScript`. */
export function removeHostsEntry(path: string = hostsFile): void {
  editEntry(() => [], path);
}

export function moveHostsEntry(from: string, to: string): void {
  editEntry((line) => [line.startsWith(`${from} `) ? line.replace(from, to) : line]);
}

function readHosts(path = hostsFile): string {
  // Latin-1 preserves the bytes of the other lines, whatever their encoding.
  return pathExists(path) ? readFileSync(path, 'latin1') : '';
}

function editEntry(edit: (line: string) => readonly string[], path = hostsFile): void {
  const text = readHosts(path);
  const kept = text.split('\n').flatMap((line) => (line.endsWith(marker) ? edit(line) : line));
  if (kept.join('\n') === text) return;
  // Overwrite /etc/hosts in place, then truncate it. That needs no free space, so a full disk cannot leave the file empty.
  const bytes = Buffer.from(kept.join('\n'), 'latin1');
  writeFileSync(path, bytes, { flag: 'r+' });
  truncateSync(path, bytes.length);
}
