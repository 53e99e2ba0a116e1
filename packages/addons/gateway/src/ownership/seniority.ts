import { compareText, SetMap } from '@flotilla/base';
import { type HostClaim, namesMatching, withRecordedAge } from '@flotilla/controller-kit';

/** A claim to a hostname, a certificate or a path. */
export type RankedClaim = Pick<HostClaim, 'uid' | 'namespace' | 'host' | 'age'> & { readonly use: string };

/** The data of `claimsConfigMap`. Each change replaces `data`. */
export interface AgeRecords {
  readonly data: Readonly<Record<string, string>>;
  /** @param lines '' deletes the object's record */
  set(uid: string, lines: string): void;
}

const keyOf = ({ uid, host, use }: RankedClaim) => `${uid}\t${host}\t${use}`;
const timeOf = (age: string) => age.slice(0, age.indexOf(' '));

/**
 * Keeps claims in the order in which they were made. Creation times alone cannot: an old object may be edited to name another
 * namespace's host, and two objects may be created in the same second. Only such claims get a record.
 */
export class ClaimAges {
  readonly #records: AgeRecords;
  readonly #byHost = new SetMap<string, RankedClaim>();

  constructor(records: AgeRecords) {
    this.#records = records;
  }

  /** @param causeOf why an object has new claims; `listed` if their order was not observed */
  update(
    removed: readonly RankedClaim[],
    added: readonly RankedClaim[],
    causeOf: (uid: string) => 'listed' | 'created' | 'edited',
  ): void {
    const [before, after] = [new Set(removed.map(keyOf)), new Set(added.map(keyOf))];
    for (const claim of removed) {
      this.#byHost.delete(claim.host, claim);
      if (!after.has(keyOf(claim))) this.#record(claim, undefined);
    }
    const fresh: RankedClaim[] = [];
    for (const claim of added) {
      if (before.has(keyOf(claim)) || causeOf(claim.uid) === 'listed') this.#byHost.add(claim.host, claim);
      else fresh.push(claim);
    }
    for (const claim of fresh.sort((a, b) => compareText(this.#ageOf(a), this.#ageOf(b)))) {
      this.#rankLast(claim, causeOf(claim.uid) === 'edited');
      this.#byHost.add(claim.host, claim);
    }
  }

  #ageOf(claim: RankedClaim): string {
    return withRecordedAge(claim, this.#records.data).age;
  }

  #rankLast(claim: RankedClaim, isEdit: boolean): void {
    let last = '';
    for (const host of this.#overlapping(claim.host)) {
      for (const rival of this.#byHost.get(host)) {
        if (rival.namespace === claim.namespace) continue;
        const age = this.#ageOf(rival);
        // A new object keeps its creation time even if its watch was slower than its rival's.
        if (age > last && (isEdit || timeOf(age) === timeOf(claim.age))) last = age;
      }
    }
    if (last < this.#ageOf(claim)) return;
    // A tilde sorts after every namespace.
    const turn = Number(/ ~(\d+)/.exec(last)?.[1] ?? 0) + 1;
    this.#record(claim, `${timeOf(last)} ~${String(turn).padStart(9, '0')} ${claim.age}`);
  }

  #overlapping(host: string): readonly string[] {
    if (host === '') return [''];
    const narrower = host.startsWith('*') ? [...this.#byHost.keys()].filter((other) => other.endsWith(host.slice(1))) : [];
    return [...namesMatching(host), ...narrower].filter(Boolean);
  }

  #record({ uid, host, use }: RankedClaim, age: string | undefined): void {
    const start = `${host}\t${use}\t`;
    const before = this.#records.data[uid] ?? '';
    const others = before.split('\n').filter((line) => line !== '' && !line.startsWith(start));
    const lines = (age === undefined ? others : [...others, `${start}${age}`]).join('\n');
    if (lines !== before) this.#records.set(uid, lines);
  }
}
