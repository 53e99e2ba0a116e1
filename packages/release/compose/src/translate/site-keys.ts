import { resolve } from 'node:path';
import { isRecord } from '@flotilla/api';
import { recordAt } from '@flotilla/records';
import { smallFilesOf } from './host-entries.ts';
import type { Context, Member, SiteKey } from './member.ts';

/**
 * Reads the options of a service's sites from its `x-flotilla`. An empty value is refused, because it is usually a variable that
 * is not set, and no refusal quotes a value, because it may be a password or a key.
 */
export class SiteKeys {
  readonly #context: Context;
  readonly #member: Member;
  readonly #values: Readonly<Record<string, unknown>>;

  constructor(context: Context, member: Member) {
    this.#context = context;
    this.#member = member;
    this.#values = recordAt(member.service, 'x-flotilla');
  }

  has(key: SiteKey | 'site'): boolean {
    return Object.hasOwn(this.#values, key);
  }

  /** @param place a key, or that and one of its own keys */
  refuse(place: SiteKey | readonly string[], text: string): undefined {
    return this.#context.report.refuse([...this.#member.path, 'x-flotilla', ...[place].flat()], text);
  }

  text(key: SiteKey): string | undefined {
    return this.has(key) ? this.#textOf(this.#values[key], [key]) : undefined;
  }

  /** A value or a list of values, joined by commas. */
  list(key: SiteKey): string | undefined {
    const value = this.#values[key];
    if (!Array.isArray(value)) return this.text(key);
    const items = (value.length === 0 ? [''] : value).map((item) => this.#textOf(item, [key]));
    return items.includes(undefined) ? undefined : items.join(',');
  }

  /** @param needsText refuses a number, which YAML may have changed, as it turns 007 into 7 */
  mapping(key: SiteKey, example: string, needsText = false): readonly (readonly [string, string])[] {
    const value = this.#values[key];
    if (!this.has(key)) return [];
    if (!isRecord(value) || Object.keys(value).length === 0)
      return this.refuse(key, `must be a mapping such as ${example}`) ?? [];

    return Object.entries(value).flatMap(([name, item]) => {
      if (needsText && typeof item === 'number') return this.refuse([key, name], 'is a number; put it in quotes') ?? [];
      const text = this.#textOf(item, [key, name]);
      return text === undefined ? [] : [[name, text] as const];
    });
  }

  /** The text of the file that a key names. */
  file(key: SiteKey): string | undefined {
    const { directory, readHostPath } = this.#context.facts;
    const path = this.text(key);
    if (path === undefined) return undefined;

    const found = readHostPath(resolve(directory, path));
    const [text] = found.kind === 'file' ? smallFilesOf(found) : [];
    return text ?? this.refuse(key, `names no readable file of at most 256 KiB; a relative path starts at ${directory}`);
  }

  #textOf(value: unknown, place: readonly string[]): string | undefined {
    if (value !== null && typeof value === 'object') return this.refuse(place, 'must be a single value');
    const text = String(value ?? '');
    return text.trim() === '' ? this.refuse(place, 'has an empty value; set it or its variable, or remove the key') : text;
  }
}
