import type { Command, Option } from 'commander';

const classified = 'CLASSIFIED';
/** Flags whose value is a credential itself, unlike `--token-auth-file`, which names a file. */
const secretName = /(^|-)(token|password|secret|header)$/;

/** Returns the effective values of a daemon's implemented flags, without credentials, by name. */
export function flagValues(command: Command): Readonly<Record<string, string>> {
  const options = command.options.filter((option) => !option.hidden);
  options.sort((a, b) => (a.name() < b.name() ? -1 : 1));
  return Object.fromEntries(
    options.map((option) => [option.name(), shownValue(option, command.getOptionValue(option.attributeName()))]),
  );
}

function shownValue(option: Option, value: unknown): string {
  if (secretName.test(option.name())) return classified;
  if (typeof value === 'number' && option.flags.endsWith('<duration>')) return `${value / 1_000}s`;
  return textOf(value);
}

function textOf(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(textOf).join(',')}]`;
  if (typeof value === 'object' && value !== null) {
    const entries = value instanceof Map ? [...value] : Object.entries(value);
    return entries.map(([key, item]) => `${key}=${textOf(item)}`).join(',');
  }
  // Redact the user info and the query of URLs, because either may contain credentials.
  return String(value ?? '')
    .replace(/:\/\/[^/\s]*@/g, `://${classified}@`)
    .replace(/(:\/\/[^?\s]*\?)\S+/g, `$1${classified}`);
}
