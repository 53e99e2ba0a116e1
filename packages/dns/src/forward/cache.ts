import type { Clock } from '@flotilla/base';
import { cachedAnswersMax, cacheTtlMinSeconds } from '../limits.js';
import type { Answer } from '../wire/answer.js';
import { type Question, type ResourceRecord, rcode, recordType } from '../wire/message.js';
import { lowerCase } from '../wire/name.js';
import type { Query } from '../wire/query.js';

interface Entry {
  readonly answer: Answer;
  readonly question: Question;
  readonly ttlSeconds: number;
  readonly storedAtMs: number;
}

/** Denials are answers too: that there is no such name, or that a server failed. */
export const cacheKinds = ['denial', 'success'] as const;
export type CacheKind = (typeof cacheKinds)[number];

/** Answers of upstream servers. What they say is kept for as long as they say, within limits; failures for a moment. */
export class AnswerCache {
  readonly #clock: Clock;
  readonly #ttlMaxSeconds: number;
  readonly #entries: Readonly<Record<CacheKind, Map<string, Entry>>> = { success: new Map(), denial: new Map() };
  #lookups = 0;
  readonly #hits = { success: 0, denial: 0 };

  /** @param ttlMaxSeconds 0: nothing is kept */
  constructor(ttlMaxSeconds: number, clock: Clock) {
    this.#ttlMaxSeconds = ttlMaxSeconds;
    this.#clock = clock;
  }

  /** How often an answer was looked for. */
  get lookups(): number {
    return this.#lookups;
  }

  /** How often there was one. */
  hits(kind: CacheKind): number {
    return this.#hits[kind];
  }

  size(kind: CacheKind): number {
    return this.#entries[kind].size;
  }

  /** Records come with the time that is left to them, and under the name as it was asked for. */
  get(query: Query, scope = ''): Answer | undefined {
    this.#lookups++;
    const key = keyOf(query, scope);
    for (const kind of cacheKinds) {
      const entry = this.#entries[kind].get(key);
      if (entry === undefined) continue;
      const ttl = entry.ttlSeconds - Math.floor((this.#clock.monotonicMs() - entry.storedAtMs) / 1_000);
      if (ttl > 0) {
        this.#hits[kind]++;
        return withTtl(entry.answer, ttl, entry.question, query.question);
      }
      this.#entries[kind].delete(key);
    }
    return undefined;
  }

  /** @returns the answer to pass on, to be kept for as long as it is kept here */
  add(query: Query, answer: Answer, scope = ''): Answer {
    if (this.#ttlMaxSeconds === 0) return answer;
    const kind = kindOf(answer);
    const ttlSeconds = this.#ttlOf(answer);
    const { question } = query;
    if (kind !== undefined) {
      const entries = this.#entries[kind];
      const key = keyOf(query, scope);
      this.#entries.success.delete(key);
      this.#entries.denial.delete(key);
      const [oldest] = entries.keys();
      if (entries.size >= cachedAnswersMax && oldest !== undefined) entries.delete(oldest);
      entries.set(key, { answer, question, ttlSeconds, storedAtMs: this.#clock.monotonicMs() });
    }
    return withTtl(answer, ttlSeconds, question, question);
  }

  #ttlOf({ rcode: code, answers, authorities, additionals }: Answer): number {
    const records = [...answers, ...authorities, ...additionals];
    const failed = code !== rcode.noError && code !== rcode.nameError;
    const least = failed || records.length === 0 ? 0 : Math.min(...records.map(({ ttl }) => ttl));
    return Math.min(Math.max(least, cacheTtlMinSeconds), this.#ttlMaxSeconds);
  }
}

function keyOf({ question, dnssecOk, checkingDisabled }: Query, scope: string): string {
  return `${scope} ${question.type} ${dnssecOk ? 1 : 0}${checkingDisabled ? 1 : 0} ${lowerCase(question.name)}`;
}

/** @returns undefined for what is not to be remembered: half answers, and denials without the record that says for how long */
function kindOf({ rcode: code, answers, authorities, truncated }: Answer): CacheKind | undefined {
  if (truncated) return undefined;
  const denied = authorities.some(({ type }) => type === recordType.soa);
  if (code === rcode.noError) return answers.length > 0 ? 'success' : denied ? 'denial' : undefined;
  if (code === rcode.nameError) return denied ? 'denial' : undefined;
  return code === rcode.serverFailure || code === rcode.notImplemented ? 'denial' : undefined;
}

function withTtl(answer: Answer, ttl: number, asked: Question, asking: Question): Answer {
  const change = ({ name, type, class: recordClass, data }: ResourceRecord): ResourceRecord => {
    return { name: name === asked.name ? asking.name : name, type, class: recordClass, ttl, data };
  };
  return {
    ...answer,
    answers: answer.answers.map(change),
    authorities: answer.authorities.map(change),
    additionals: answer.additionals.map(change),
  };
}
