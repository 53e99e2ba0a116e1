import { hasReason, ignoreNotFound, releaseRecordLabel, resourceTypes, type Secret } from '@flotilla/api';
import { ConfigError, errorMessage } from '@flotilla/base';
import { isTransientError } from '@flotilla/client';
import type { Application } from './application.ts';
import { textAt } from './objects.ts';
import { expiredRecords, type ReleaseRecord, type Result } from './record.ts';
import { ignoreForbidden, outlasting, type Session } from './session.ts';
import {
  checkReadable,
  decodeRecord,
  encodeRecord,
  numberOf,
  type PartName,
  partsOf,
  recordName,
  resultAnnotation,
} from './stored-record.ts';
import { createSigningKey, readSigningKey } from './trust.ts';

type Reader = Pick<Session, 'client' | 'signal'>;

/** @returns the Secrets of all records in a namespace, or of one application's; undefined if the user may not list them */
async function listHeads({ client, signal }: Reader, namespace: string, name?: string): Promise<readonly Secret[] | undefined> {
  const labelSelector = name === undefined ? releaseRecordLabel : `${releaseRecordLabel}=${name}`;
  return (await client.resource(resourceTypes.secrets).list({ namespace, labelSelector, signal }).catch(ignoreForbidden))?.items;
}

/** @returns undefined if the user may not list the records */
export async function listApplications(reader: Reader, namespace: string): Promise<readonly Application[] | undefined> {
  const names = (await listHeads(reader, namespace))?.flatMap(({ metadata }) => metadata.labels?.[releaseRecordLabel] || []);
  return names && [...new Set(names)].sort().map((name) => ({ namespace, name }));
}

/** The records of one application. The caller holds the namespace's lock while it writes. */
export class History {
  readonly application: Application;
  /** False if the user may not list the records. There are then none, and nothing is stored. */
  readonly isReadable: boolean;
  /** One for each record that cannot be read. */
  readonly warnings: string[] = [];
  #records: readonly ReleaseRecord[] = [];
  /** By number, including those that cannot be read. */
  readonly #heads = new Map<number, Secret>();
  readonly #signed = new Set<number>();
  #key: string | undefined;

  private constructor(application: Application, isReadable: boolean, key: string | undefined) {
    this.application = application;
    this.isReadable = isReadable;
    this.#key = key;
  }

  static async open(reader: Reader, application: Application): Promise<History> {
    const [heads, key] = await Promise.all([listHeads(reader, application.namespace, application.name), readSigningKey(reader)]);
    return History.#decode(reader, application, heads, key);
  }

  /** @returns the histories of a namespace's applications, from one list; undefined if the user may not list the records */
  static async openAll(reader: Reader, namespace: string): Promise<readonly History[] | undefined> {
    const [heads, key] = await Promise.all([listHeads(reader, namespace), readSigningKey(reader)]);
    if (heads === undefined) return undefined;
    const byName = Map.groupBy(heads, ({ metadata }) => metadata.labels?.[releaseRecordLabel] ?? '');
    const names = [...byName.keys()].filter((name) => name !== '').sort();
    return Promise.all(names.map((name) => History.#decode(reader, { namespace, name }, byName.get(name), key)));
  }

  static async #decode(
    { client, signal }: Reader,
    application: Application,
    heads: readonly Secret[] | undefined,
    key: string | undefined,
  ): Promise<History> {
    const history = new History(application, heads !== undefined, key);
    const readPart = ({ name, namespace }: PartName) =>
      client.resource(resourceTypes.secrets).get(name, { namespace, signal }).catch(ignoreNotFound).catch(ignoreForbidden);

    for (const head of heads ?? []) {
      const number = numberOf(application, head);
      if (number === undefined) continue;
      history.#heads.set(number, head);
      try {
        const { record, isSigned } = await decodeRecord(application, head, key, readPart);
        history.add(record);
        if (isSigned) history.#signed.add(number);
      } catch (error) {
        if (isTransientError(error) || signal.aborted) throw error;
        history.warnings.push(`the record of release ${number} is skipped, because it cannot be read (${errorMessage(error)})`);
      }
    }
    return history;
  }

  /** Oldest first. */
  get records(): readonly ReleaseRecord[] {
    return this.#records;
  }

  get newest(): ReleaseRecord | undefined {
    return this.#records.at(-1);
  }

  get nextNumber(): number {
    return Math.max(0, ...this.#heads.keys(), this.newest?.number ?? 0) + 1;
  }

  isSigned({ number }: ReleaseRecord): boolean {
    return this.#signed.has(number);
  }

  /** Adds or replaces a record in memory only, as a plan needs. `store` then stores it. */
  add(record: ReleaseRecord): void {
    const others = this.#records.filter(({ number }) => number !== record.number);
    this.#records = [...others, record].sort((a, b) => a.number - b.number);
  }

  /** In memory only, as `add` is. */
  withdraw(records: readonly ReleaseRecord[]): void {
    for (const record of records) this.add({ ...record, result: 'withdrawn' });
  }

  /** @throws ConfigError if this record, or another that is not stored yet, could not be read back */
  async refuseUnreadable(own: ReleaseRecord): Promise<void> {
    if (!this.isReadable) return;
    try {
      for (const record of [...this.#records.filter(({ number }) => !this.#heads.has(number)), own])
        await checkReadable(this.application, record);
    } catch (error) {
      throw new ConfigError(
        `nothing was changed, because the record of this release could not be read back, so there would be no way back: ${errorMessage(error)}. ` +
          'Apply such objects with "flotilla apply", or split the files into several applications',
      );
    }
  }

  /**
   * Stores what has changed in memory: new records, and the results of others.
   * @param own a record of this command, whose content is stored again
   * @returns the reason, if the user may not do that
   */
  async store(session: Session, own?: ReleaseRecord): Promise<string | undefined> {
    if (own !== undefined) this.add(own);
    if (!this.isReadable) return `you may not list Secrets in namespace ${this.application.namespace}`;

    try {
      for (const record of this.#records) {
        const head = this.#heads.get(record.number);
        if (head === undefined || record === own) await outlasting(session, () => this.#write(session, record));
        else if (textAt(head, 'metadata', 'annotations', resultAnnotation) !== record.result)
          await outlasting(session, () => this.#writeResult(session, record.number, record.result));
      }
      await this.delete(
        session,
        expiredRecords(this.#records).map(({ number }) => number),
      );
      return undefined;
    } catch (error) {
      // The namespace may be one that the release has yet to create.
      if (!hasReason(error, 'Forbidden', 'NotFound')) throw error;
      return error.message;
    }
  }

  /** As `store`, but it returns every error as the reason, because a missing record is no reason to undo what works. */
  tryToStore(session: Session, own?: ReleaseRecord): Promise<string | undefined> {
    return this.store(session, own).catch((error: unknown) => {
      if (session.signal.aborted || error instanceof TypeError) throw error;
      return errorMessage(error);
    });
  }

  /** Deletes these records, or else all. */
  async delete(session: Session, numbers: readonly number[] = [...this.#heads.keys()]): Promise<void> {
    for (const number of numbers) {
      const head = this.#heads.get(number);
      const place = { namespace: this.application.namespace, name: recordName(this.application, number) };
      if (head !== undefined) await deleteSecrets(session, [...partsOf(this.application, head), place]);
      this.#heads.delete(number);
    }
    this.#records = this.#records.filter(({ number }) => !numbers.includes(number));
  }

  async #write(session: Session, record: ReleaseRecord): Promise<void> {
    const { client, signal } = session;
    const secrets = client.resource(resourceTypes.secrets);
    await checkReadable(this.application, record);
    this.#key ??= await createSigningKey(session);
    const { head, parts } = encodeRecord(this.application, record, this.#key);

    for (const part of parts) {
      await secrets.create(part, { signal }).catch((error: unknown) => {
        // A Secret whose part cannot be stored in its own namespace stays withheld.
        const isElsewhere = part.metadata.namespace !== this.application.namespace;
        const isHarmless = hasReason(error, 'AlreadyExists') || (isElsewhere && hasReason(error, 'NotFound', 'Forbidden'));
        if (!isHarmless) throw error;
      });
    }

    const earlier = this.#heads.get(record.number);
    const create = () =>
      secrets.create(head, { signal }).catch((error: unknown) => {
        // The response to an earlier attempt was lost.
        if (!hasReason(error, 'AlreadyExists')) throw error;
        return secrets.update(head, { signal });
      });
    this.#heads.set(record.number, await (earlier === undefined ? create() : secrets.update(head, { signal })));

    const isCurrent = ({ name }: PartName) => parts.some(({ metadata }) => metadata.name === name);
    if (earlier !== undefined)
      await deleteSecrets(
        session,
        partsOf(this.application, earlier).filter((part) => !isCurrent(part)),
      );
  }

  async #writeResult({ client, signal }: Session, number: number, result: Result): Promise<void> {
    const patch = { metadata: { annotations: { [resultAnnotation]: result } } };
    const options = { type: 'merge', namespace: this.application.namespace, signal } as const;
    this.#heads.set(
      number,
      await client.resource(resourceTypes.secrets).patch(recordName(this.application, number), patch, options),
    );
  }
}

async function deleteSecrets(session: Session, places: readonly PartName[]): Promise<void> {
  const { client, signal } = session;
  for (const { name, namespace } of places) {
    const request = () => client.resource(resourceTypes.secrets).delete(name, { namespace, signal });
    await outlasting(session, request).catch(ignoreNotFound).catch(ignoreForbidden);
  }
}
