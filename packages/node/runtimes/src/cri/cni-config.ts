import { existsSync } from 'node:fs';
import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { familyOf, ignoreCodes, type Logger, splitCidrs } from '@flotilla/base';
import { enableIpv6Forwarding, writeFileAtomic } from '@flotilla/system';

/**
 * The name of Flotilla's CNI configuration. Runtimes use the first file in sort order, so it sorts after
 * those of network add-ons and before Podman's `87-podman-bridge.conflist`.
 */
const fileName = '80-flotilla.conflist';
const ownPattern = /^\d+-flotilla\.conflist$/;
/**
 * Matches the CNI configurations of single-host tools. They do not count as a network add-on, because pods in
 * them cannot reach other nodes.
 */
const singleHostPattern = /podman|nerdctl/;

export interface CniConfigOptions {
  readonly podCidr: string;
  readonly confDir: string;
  readonly binDirs: readonly string[];
  /** The data directory of the host-local IPAM plugin. */
  readonly leasesDir: string;
  /** Default: that of the plugin. */
  readonly mtu?: number | undefined;
  readonly log: Logger;
}

/** Whether pods need the kubelet's own configuration, because no network add-on is installed. */
export async function isOwnCniConfig(confDir: string): Promise<boolean> {
  const [first = ''] = await configsIn(confDir);
  return ownPattern.test(first) || singleHostPattern.test(first);
}

/**
 * Writes a CNI configuration unless a network add-on has one: a veth pair per pod, with addresses
 * from the node's pod CIDR. `flotilla proxy` handles routing between nodes and egress.
 * @returns whether the file was changed
 */
export async function writeCniConfig({ podCidr, confDir, binDirs, leasesDir, mtu, log }: CniConfigOptions): Promise<boolean> {
  const foreign = await addOnConfig(confDir);
  if (foreign !== undefined) {
    log.info({ file: join(confDir, foreign) }, 'using the existing CNI configuration');
    return false;
  }
  const missing = missingPlugins(binDirs);
  if (missing.length > 0) {
    log.warn({ missing, binDirs }, 'pods have no network: the CNI plugins are missing; install them on this node');
    return false;
  }
  // The ptp plugin would enable it too, but at the cost of the host's default route.
  if (podCidr.includes(':')) enableIpv6Forwarding();
  const hasPortMap = binDirs.some((dir) => existsSync(join(dir, 'portmap')));
  const text = `${JSON.stringify(conflist(podCidr, leasesDir, hasPortMap, mtu), null, 2)}\n`;
  const path = join(confDir, fileName);
  if ((await readFile(path, 'utf8').catch(ignoreCodes('ENOENT'))) === text) return false;
  writeFileAtomic(path, text, { mode: 0o644, directoryMode: 0o755 });
  for (const name of await configsIn(confDir)) {
    if (name !== fileName && ownPattern.test(name)) await rm(join(confDir, name));
    else if (name < fileName)
      log.warn({ file: join(confDir, name) }, "this CNI file takes precedence over the cluster's; rename or remove it");
  }
  log.info({ file: path, podCIDR: podCidr }, 'wrote the CNI configuration');
  return true;
}

/** @returns why Flotilla's CNI configuration cannot be written and what to do, or undefined if it can or is not needed */
export async function explainMissingPlugins(confDir: string, binDirs: readonly string[]): Promise<string | undefined> {
  const missing = missingPlugins(binDirs);
  if (missing.length === 0 || (await addOnConfig(confDir)) !== undefined) return undefined;
  return `CNI plugins are missing from ${binDirs.join(' and ')}: ${missing.join(', ')}; install them (Debian's package is containernetworking-plugins)`;
}

/** Removes Flotilla's CNI configuration if it was written by the kubelet that uses `leasesDir`. */
export async function removeCniConfig(confDir: string, leasesDir: string): Promise<void> {
  for (const name of (await configsIn(confDir)).filter((one) => ownPattern.test(one))) {
    if ((await readFile(join(confDir, name), 'utf8')).includes(JSON.stringify(leasesDir))) await rm(join(confDir, name));
  }
}

function missingPlugins(binDirs: readonly string[]): readonly string[] {
  return ['ptp', 'host-local'].filter((plugin) => !binDirs.some((dir) => existsSync(join(dir, plugin))));
}

/** @returns the name of a network add-on's configuration file, if there is one */
export async function addOnConfig(confDir: string): Promise<string | undefined> {
  return (await configsIn(confDir)).find((name) => !ownPattern.test(name) && !singleHostPattern.test(name));
}

/** Lists the CNI configuration files in sorted order. Runtimes use the first. */
async function configsIn(confDir: string): Promise<readonly string[]> {
  const files = (await readdir(confDir).catch(ignoreCodes('ENOENT', 'ENOTDIR', 'EACCES'))) ?? [];
  return files.filter((name) => /\.(conf|conflist|json)$/.test(name)).sort();
}

function conflist(podCidr: string, dataDir: string, hasPortMap: boolean, mtu: number | undefined): object {
  const cidrs = splitCidrs(podCidr);
  const routes = cidrs.map((cidr) => ({ dst: familyOf(cidr) === 'IPv6' ? '::/0' : '0.0.0.0/0' }));
  const ipam = { type: 'host-local', dataDir, ranges: cidrs.map((subnet) => [{ subnet }]), routes };
  return {
    cniVersion: '0.4.0',
    name: 'flotilla',
    plugins: [
      { type: 'ptp', ipMasq: false, mtu, ipam },
      ...(hasPortMap ? [{ type: 'portmap', capabilities: { portMappings: true } }] : []),
    ],
  };
}
