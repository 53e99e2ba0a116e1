import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger } from '@flotilla/base';

/** Read last: the configuration of another network that is installed later counts first. */
const fileName = '99-flotilla.conflist';

export interface CniConfigOptions {
  readonly podCidr: string;
  readonly confDir: string;
  readonly binDirs: readonly string[];
  /** Where the addresses in use are written down. */
  readonly leasesDir: string;
  readonly log: Logger;
}

/** Whether pods get their network from a file that this kubelet, or an earlier one, has written. */
export async function isOwnCniConfig(confDir: string): Promise<boolean> {
  return (await configsIn(confDir))[0] === fileName;
}

/**
 * Gives pods a network where nobody else does: a link of its own for each pod, with addresses of the node's range. The way between nodes, and
 * out of the cluster, is `flotilla proxy`'s.
 */
export async function writeCniConfig({ podCidr, confDir, binDirs, leasesDir, log }: CniConfigOptions): Promise<void> {
  const foreign = (await configsIn(confDir)).find((name) => name !== fileName);
  if (foreign !== undefined) {
    log.info({ file: join(confDir, foreign) }, 'pods get their network from the configuration that is there');
    return;
  }
  const missing = ['ptp', 'host-local'].filter((plugin) => !binDirs.some((dir) => existsSync(join(dir, plugin))));
  if (missing.length > 0) {
    log.warn({ missing, binDirs }, 'pods get no network: CNI plugins are not installed');
    return;
  }
  const hasPortMap = binDirs.some((dir) => existsSync(join(dir, 'portmap')));
  const text = `${JSON.stringify(conflist(podCidr, leasesDir, hasPortMap), null, 2)}\n`;
  const path = join(confDir, fileName);
  if ((await readFile(path, 'utf8').catch(() => '')) === text) return;
  await mkdir(confDir, { recursive: true, mode: 0o755 });
  await writeFile(`${path}.new`, text);
  await rename(`${path}.new`, path); // the runtime reads it as soon as it is there
  log.info({ file: path, podCIDR: podCidr }, 'network configuration for pods written');
}

/** In the order in which runtimes look at them: the first counts. */
async function configsIn(confDir: string): Promise<readonly string[]> {
  const files = await readdir(confDir).catch(() => []);
  return files.filter((name) => /\.(conf|conflist|json)$/.test(name)).sort();
}

function conflist(podCidr: string, dataDir: string, hasPortMap: boolean): object {
  const everywhere = podCidr.includes(':') ? '::/0' : '0.0.0.0/0';
  const ipam = { type: 'host-local', dataDir, ranges: [[{ subnet: podCidr }]], routes: [{ dst: everywhere }] };
  return {
    cniVersion: '0.4.0',
    name: 'flotilla',
    plugins: [
      { type: 'ptp', ipMasq: false, ipam },
      ...(hasPortMap ? [{ type: 'portmap', capabilities: { portMappings: true } }] : []),
    ],
  };
}
