import { duplicate, type FieldError, tooMany } from '../../errors/field-error.js';
import { repeated } from '../../validation/repeated.js';

/** Validates each item and the list's length. The length error does not print the list. */
export function validateItems<T>(
  items: readonly T[],
  field: string,
  max: number,
  validate: (item: T, at: string) => readonly FieldError[],
): FieldError[] {
  return [
    ...items.flatMap((item, index) => validate(item, `${field}[${index}]`)),
    ...(items.length > max ? [tooMany(field, items.length, max)] : []),
  ];
}

/** Describes the key by which duplicate items are detected. */
interface Identity<T> {
  /** The key's path suffix, such as `.name`. Empty when the item itself is the key. */
  readonly member: string;
  of(item: T): string;
}

export const itself: Identity<string> = { member: '', of: (item) => item };

export function byName<T extends { readonly name?: string }>(): Identity<T> {
  return { member: '.name', of: ({ name = '' }) => name };
}

/** Like `validateItems`, but also rejects duplicates. */
export function validateSet<T>(
  items: readonly T[],
  field: string,
  max: number,
  identity: Identity<T>,
  validate: (item: T, at: string) => readonly FieldError[],
): FieldError[] {
  const keys = items.map((item) => identity.of(item));
  return [
    ...validateItems(items, field, max, validate),
    ...[...repeated(keys)].map((index) => duplicate(`${field}[${index}]${identity.member}`, keys[index])),
  ];
}
