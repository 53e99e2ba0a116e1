import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ConfigError } from '@flotilla/base';
import { certificateNames, ensureEncryptionKey, keyFileNames, kubeconfigNames, writePrivate } from '@flotilla/cluster';
import { pathExists } from '@flotilla/system';

/** File contents by name. */
export type Keys = Readonly<Record<string, string>>;

export const encryptionConfigName = keyFileNames.encryptionConfig;

const pairOf = (name: string) => [`${name}.key`, `${name}.crt`];
/** The key pairs that a backup must contain, because kubeconfigs and service account tokens depend on them. */
const requiredPairs = [pairOf(certificateNames.ca), ['sa.key', 'sa.pub']];
/**
 * The store and front proxy CAs are backed up only if present. A restored cluster can generate new ones, and
 * Docker Compose control planes lack their keys.
 */
const optionalPairs = [pairOf(certificateNames.storeCa), pairOf(certificateNames.frontProxyCa)];
const optionalFiles = [keyFileNames.virtualIp, keyFileNames.rotation, keyFileNames.crossCertificate(certificateNames.ca)];

/** Reads the keys from which all other credentials can be issued again. */
export function readKeys(pki: string, encryptionConfig: string | undefined): Keys {
  const has = (name: string) => pathExists(join(pki, name));
  const missing = requiredPairs.flat().find((name) => !has(name));
  if (missing !== undefined)
    throw new ConfigError(`${join(pki, missing)} does not exist; run the backup on the first control plane`);
  const names = [...requiredPairs, ...optionalPairs.filter((pair) => pair.every(has)), optionalFiles.filter(has)].flat();
  return {
    ...Object.fromEntries(names.map((name) => [name, readFileSync(join(pki, name), 'utf8')])),
    ...(encryptionConfig !== undefined && { [encryptionConfigName]: readFileSync(encryptionConfig, 'utf8') }),
  };
}

/**
 * Writes a backup's key pairs into the `pki` directory, and keeps those that exist, such as the CA of
 * existing store hosts.
 * @throws ConfigError before any write, if the directory has the keys of another cluster
 */
export function writeKeys(pki: string, keys: Keys): void {
  for (const [name = ''] of requiredPairs) {
    const path = join(pki, name);
    if (pathExists(path) && readFileSync(path, 'utf8') !== keys[name])
      throw new ConfigError(`${path} belongs to another cluster; restore into an empty directory`);
  }
  // Write nothing if credentials were already issued from these keys, as on a Docker Compose host, where they are read-only.
  if ([kubeconfigNames.admin, 'sa.key'].every((name) => pathExists(join(pki, name)))) return;
  for (const files of [...requiredPairs, ...optionalPairs, ...optionalFiles.map((name) => [name]), [encryptionConfigName]]) {
    if (pathExists(join(pki, files.at(-1) ?? ''))) continue;
    for (const name of files) if (keys[name] !== undefined) writePrivate(join(pki, name), keys[name]);
  }
  // A backup of an earlier release may have none. The supervisor encrypts its Secrets after the import.
  ensureEncryptionKey(pki);
}
