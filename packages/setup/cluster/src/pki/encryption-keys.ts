import { randomBytes } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';

export interface EncryptionKey {
  /** Random, so that the keys of different clusters can be merged. */
  readonly name: string;
  readonly secret: string;
}

/** The keys that encrypt Secrets at rest. None is ever dropped, because a snapshot may need it. */
export interface EncryptionKeys {
  readonly keys: readonly EncryptionKey[];
  /** The name of the key that encrypts. Without one, Secrets are written unencrypted. */
  readonly active?: string | undefined;
}

export function createEncryptionKey(): EncryptionKey {
  return { name: `flotilla-${randomBytes(8).toString('hex')}`, secret: randomBytes(32).toString('base64') };
}

/**
 * An EncryptionConfiguration, as JSON so that API servers need no YAML parser. It uses secretbox, whose nonces are long
 * enough for any number of writes. Unencrypted values stay readable, for snapshots from before the first key.
 */
export function encryptionConfigText({ keys, active }: EncryptionKeys): string {
  // The first key of the first provider encrypts.
  const ordered = [...keys.filter(({ name }) => name === active), ...keys.filter(({ name }) => name !== active)];
  const secretbox = keys.length === 0 ? [] : [{ secretbox: { keys: ordered.map(({ name, secret }) => ({ name, secret })) } }];
  const providers = active === undefined ? [{ identity: {} }, ...secretbox] : [...secretbox, { identity: {} }];
  const resources = [{ resources: ['secrets'], providers }];
  return `${JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources }, null, 2)}\n`;
}

/** @returns undefined unless `encryptionConfigText` could have written the text */
export function parseEncryptionKeys(text: string): EncryptionKeys | undefined {
  try {
    const document = JSON.parse(text);
    const [first, second] = document.resources[0].providers;
    const parsed: EncryptionKeys = {
      keys: (first.secretbox ?? second?.secretbox)?.keys ?? [],
      active: first.secretbox?.keys[0].name,
    };

    const isValid = parsed.keys.every(
      ({ name, secret }) => name.match(/^flotilla-[0-9a-f]{16}$/) && secret.match(/^[A-Za-z0-9+/]{43}=$/),
    );
    return isValid && isDeepStrictEqual(JSON.parse(encryptionConfigText(parsed)), document) ? parsed : undefined;
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof TypeError) return undefined;
    throw error;
  }
}
