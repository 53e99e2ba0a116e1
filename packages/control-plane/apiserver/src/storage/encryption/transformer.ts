/**
 * Encrypts and decrypts the values of one resource. Providers that support it also authenticate the
 * storage key, so that a value cannot be moved to another key.
 */
export interface Transformer {
  /** Encrypts with the first provider. */
  toStorage(value: Uint8Array, key: Uint8Array): Uint8Array;
  /**
   * Decrypts a stored value.
   * @throws Error if no provider can read the value, or it has been tampered with
   */
  fromStorage(stored: Uint8Array, key: Uint8Array): Decrypted;
  /**
   * For KMS: resolves once `toStorage` has a key.
   * @throws Error if the KMS plugin fails and no recently confirmed key exists
   */
  ready(): Promise<void>;
  /**
   * For KMS: fetches the key that `fromStorage` needs for this value. Also resolves if that fails.
   */
  fetchKey(stored: Uint8Array): Promise<void>;
}

interface Decrypted {
  readonly value: Uint8Array;
  /** Whether the value was written with an old key or provider and should be rewritten. */
  readonly stale: boolean;
}

/** An encryption provider. Its first key encrypts, and all its keys decrypt. */
export interface Provider {
  /** The prefix of the provider's stored values, before the key name. Empty for the identity provider. */
  readonly prefix: string;
  readonly keys: readonly ProviderKey[];
}

export interface ProviderKey {
  readonly name: string;
  seal(value: Uint8Array, key: Uint8Array): Uint8Array;
  /**
   * Decrypts a value that is stored under the storage key `key`.
   * @throws Error if the value is malformed or fails authentication
   */
  open(sealed: Uint8Array, key: Uint8Array): Uint8Array;
  /** Implements `Transformer.ready` for a KMS plugin. Absent for local keys. */
  ready?(): Promise<void>;
  fetchKey?(sealed: Uint8Array): Promise<void>;
  /** Whether a value that this key decrypts should still be rewritten, as after a KMS rotation. */
  isStale?(sealed: Uint8Array): boolean;
}

const anyEncryption = Buffer.from('k8s:enc:');

export function isEncrypted(stored: Uint8Array): boolean {
  return anyEncryption.equals(stored.subarray(0, anyEncryption.length));
}

/** Combines the providers of a resource. The first one encrypts, and all of them decrypt. */
export function transformerOf(providers: readonly Provider[]): Transformer {
  const [writer] = providers;
  const identity = providers.find(({ prefix }) => prefix === '');
  const readers = providers.flatMap(({ prefix, keys }) =>
    keys.map((cipher) => ({ cipher, prefix: Buffer.from(`${prefix}${cipher.name}:`) })),
  );

  return {
    toStorage(value, key) {
      const [first] = writer?.keys ?? [];
      if (writer === undefined || first === undefined) return value;
      return Buffer.concat([Buffer.from(`${writer.prefix}${first.name}:`), first.seal(value, key)]);
    },

    fromStorage(stored, key) {
      const bytes = Buffer.from(stored.buffer, stored.byteOffset, stored.byteLength);
      if (identity !== undefined && !isEncrypted(stored)) return { value: stored, stale: identity !== writer };
      let failure: unknown;
      // During a rotation, providers may share a type and keys may share a name, so try every match.
      for (const { cipher, prefix } of readers) {
        if (!startsWith(bytes, prefix)) continue;
        const sealed = bytes.subarray(prefix.length);
        try {
          return { value: cipher.open(sealed, key), stale: cipher !== writer?.keys[0] || cipher.isStale?.(sealed) === true };
        } catch (error) {
          failure = error;
        }
      }
      throw (
        failure ??
        new Error('no matching prefix found; add the provider and key that wrote the value to --encryption-provider-config')
      );
    },

    async ready() {
      await writer?.keys[0]?.ready?.();
    },

    async fetchKey(stored) {
      const bytes = Buffer.from(stored.buffer, stored.byteOffset, stored.byteLength);
      for (const { cipher, prefix } of readers) {
        // Ignore errors here. `fromStorage` reports a malformed value later, and its caller adds the storage key to the error.
        if (startsWith(bytes, prefix)) await cipher.fetchKey?.(bytes.subarray(prefix.length)).catch(() => {});
      }
    },
  };
}

function startsWith(bytes: Buffer, prefix: Buffer): boolean {
  return bytes.length >= prefix.length && bytes.subarray(0, prefix.length).equals(prefix);
}
