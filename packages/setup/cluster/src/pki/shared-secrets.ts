import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathExists } from '@flotilla/system';
import type { StateDir } from '../state-dir.js';
import { keyFileNames } from '../topology/credential-names.js';
import { createEncryptionKey, encryptionConfigText } from './encryption-keys.js';
import { writePrivate } from './write-private.js';

/**
 * Creates the encryption configuration and the virtual IP's secret, if they are missing. A cluster is new until it has a
 * service account key, and a new one gets random secrets. An existing cluster gets no encryption, and its service account key
 * as the virtual IP's secret: earlier releases use these values, and all its control planes derive the same ones.
 */
export function ensureSharedSecrets(pki: string): void {
  const signingKey = join(pki, 'sa.key');
  const isNew = !pathExists(signingKey);
  const keys = isNew ? [createEncryptionKey()] : [];
  const files = {
    [keyFileNames.encryptionConfig]: encryptionConfigText({ keys, active: keys[0]?.name }),
    [keyFileNames.virtualIp]: isNew ? randomBytes(32).toString('hex') : readFileSync(signingKey, 'utf8'),
  };
  for (const [name, text] of Object.entries(files)) if (!pathExists(join(pki, name))) writePrivate(join(pki, name), text);
}

/**
 * `ensureSharedSecrets`, with a spare copy of the encryption keys beside `pki/`. Deleting that directory is a way to
 * replace all credentials, and must not lose the Secrets.
 */
export function ensureStateSecrets({ root, pki }: StateDir): void {
  const inUse = join(pki, keyFileNames.encryptionConfig);
  const spare = join(root, `${keyFileNames.encryptionConfig}.spare`);
  const saved = pathExists(spare) ? readFileSync(spare, 'utf8') : undefined;
  if (saved !== undefined && !pathExists(inUse)) writePrivate(inUse, saved);

  ensureSharedSecrets(pki);
  const text = readFileSync(inUse, 'utf8');
  if (text !== saved) writePrivate(spare, text);
}
