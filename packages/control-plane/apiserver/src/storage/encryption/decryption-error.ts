import { StoreError } from '@flotilla/store-client';

/** A stored value that none of the configured providers can decrypt. */
export class DecryptionError extends StoreError {
  constructor(key: string, reason: string) {
    super('unclassified', `unable to transform key ${JSON.stringify(key)}: ${reason}`);
  }
}
