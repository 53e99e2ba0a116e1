import type { Logger } from '@flotilla/base';
import { type AlarmType, encodeCommand, type MvccStore } from '@flotilla/mvcc';
import type { Member } from './member.js';
import { formatId } from './node/ids.js';

/** Raises alarms, and takes down those whose cause is known to be gone. Else that is the operator's business. */
export class Alarms {
  readonly #member: Member<MvccStore>;
  readonly #log: Logger;
  readonly #underWay = new Map<string, Promise<void>>();

  constructor(member: Member<MvccStore>, log: Logger) {
    this.#member = member;
    this.#log = log;
  }

  /**
   * Has the alarm go up on every member; one that is up, or on its way up, is not raised again.
   * @param memberId whose alarm it is; this member's, if nobody says otherwise
   * @param advice for the operator, told in the log
   * Resolves when it is up here, or could not be raised: whoever noticed will notice again. Never rejects.
   */
  raise(type: AlarmType, memberId: bigint = this.#member.id, advice = ''): Promise<void> {
    if (this.isUp(type, memberId)) return Promise.resolve();
    const name = `${type} ${memberId}`;
    const underWay = this.#underWay.get(name) ?? this.#propose(type, memberId, advice).finally(() => this.#underWay.delete(name));
    this.#underWay.set(name, underWay);
    return underWay;
  }

  isUp(type: AlarmType, memberId: bigint = this.#member.id): boolean {
    return this.#member.store.alarms().some((alarm) => alarm.memberId === memberId && alarm.type === type);
  }

  /** Takes this member's alarm down on every member. @returns whether it is known to be down. Never rejects. */
  async lower(type: AlarmType): Promise<boolean> {
    const memberId = this.#member.id;
    try {
      await this.#member.linearizable(); // it may be up already, and this member not know it yet
      if (!this.isUp(type)) return true;
      await this.#member.propose(encodeCommand({ alarm: { action: 'deactivate', memberId, type } }));
      this.#log.info({ alarm: type, member: formatId(memberId) }, 'disarmed alarm');
      return !this.isUp(type);
    } catch (error) {
      this.#log.warn({ err: error, alarm: type, member: formatId(memberId) }, 'failed to disarm alarm');
      return false;
    }
  }

  async #propose(type: AlarmType, memberId: bigint, advice: string): Promise<void> {
    try {
      await this.#member.propose(encodeCommand({ alarm: { action: 'activate', memberId, type } }));
      this.#log.warn({ alarm: type, member: formatId(memberId) }, advice === '' ? 'raised alarm' : `raised alarm: ${advice}`);
    } catch (error) {
      this.#log.warn({ err: error, alarm: type, member: formatId(memberId) }, 'failed to raise alarm');
    }
  }
}
