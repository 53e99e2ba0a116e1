import { defaultStateDir } from '@flotilla/cluster';
import { ConfigError } from '@flotilla/process';

function isClusterName(name: string): boolean {
  return /^[a-z0-9]([-a-z0-9]{0,38}[a-z0-9])?$/.test(name);
}

/**
 * The state directory of `--name NAME`: beside the default one, so that wiping either leaves the
 * other.
 * @throws ConfigError
 */
export function namedStateDir(name: string): string {
  if (!isClusterName(name))
    throw new ConfigError(`--name: want up to 40 lower-case letters, digits and "-", not ${JSON.stringify(name)}`);
  return `${defaultStateDir}-${name}`;
}

/**
 * Adds the flag that selects a cluster to the commands that a message suggests. Without it, a hint such as
 * "flotilla down --wipe" would act on the default cluster.
 */
export function withSelectedCluster(message: string, flag: string): string {
  return message.replace(
    /(?<!created by )"flotilla (up|down|status|certs rotate-ca|secrets-encrypt enable)( --wipe| --force| --finish)?(?=")/g,
    (hint) => `${hint}${flag}`,
  );
}
